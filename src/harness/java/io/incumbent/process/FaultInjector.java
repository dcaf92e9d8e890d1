package io.incumbent.process;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.awaitility.Awaitility;

/** Kills, freezes and reconfigures instances one at a time, and waits for a leader after each fault. */
public final class FaultInjector {

    /** A fault to inject into an instance. */
    public enum InstanceFault {
        KILL_LEADER,
        PAUSE_LEADER,
        KILL_STANDBY,
        PAUSE_STANDBY,
        /** Restarts one instance that keeps its lease in Redis so that it uses PostgreSQL. */
        SWITCH_TO_POSTGRESQL,
        /** Restarts one instance that was switched to PostgreSQL so that it uses Redis again. */
        SWITCH_TO_REDIS
    }

    /**
     * Records that a frozen leader was resumed.
     *
     * @param term the term that it held when it was frozen
     * @param resumedAt the {@link System#nanoTime} just before SIGCONT was sent
     * @param respondedAt when the process was first seen to respond again
     */
    public record Resumption(long term, long resumedAt, long respondedAt) {}

    private record Leader(InstanceProcess process, long term) {}

    private final InstanceCluster cluster;
    private final Consumer<InstanceProcess> onStart;
    private final Map<InstanceProcess, Map<String, String>> overrides = new HashMap<>();
    private final List<Resumption> resumptions = new ArrayList<>();
    private final List<InstanceProcess> killed = new ArrayList<>();

    /** Creates an injector that passes each instance that it starts to {@code onStart}. */
    public FaultInjector(InstanceCluster cluster, Consumer<InstanceProcess> onStart) {
        this.cluster = cluster;
        this.onStart = onStart;
    }

    public void inject(InstanceFault fault) throws IOException, InterruptedException {
        var leader = awaitLeader();
        var standby = cluster.others(leader.process()).getFirst();
        switch (fault) {
            case KILL_LEADER -> kill(leader.process());
            case PAUSE_LEADER -> pauseUntilReplaced(leader);
            case KILL_STANDBY -> kill(standby);
            case PAUSE_STANDBY ->
                Faults.during(
                        standby::pause, InstanceCluster.TTL.multipliedBy(4).dividedBy(3), standby::resume);
            case SWITCH_TO_POSTGRESQL -> switchInstance(leader, Map.of(InstanceCluster.LEASE_STORE, "postgresql"));
            case SWITCH_TO_REDIS -> switchInstance(leader, Map.of());
        }
    }

    /** Switches the leader last, so that a fault before that forces a failover from one lease store to the other. */
    private void switchInstance(Leader leader, Map<String, String> settings) throws IOException {
        var instance = cluster.instances().stream()
                .filter(candidate ->
                        !overrides.getOrDefault(candidate, Map.of()).equals(settings))
                .min(Comparator.comparing(leader.process()::equals))
                .orElseThrow();
        instance.stop();
        instance.awaitExit();
        cluster.kill(instance); // Only removes it from the cluster.
        start(settings);
        awaitAllResponding();
    }

    private void kill(InstanceProcess instance) throws IOException {
        killed.add(instance);
        cluster.kill(instance);
        awaitLeader();
        start(overrides.getOrDefault(instance, Map.of()));
    }

    private void start(Map<String, String> settings) throws IOException {
        var instance = cluster.start(settings);
        overrides.put(instance, settings);
        onStart.accept(instance);
    }

    /** Freezes the leader until another instance takes over, so that it resumes with a stale term. */
    private void pauseUntilReplaced(Leader leader) throws IOException {
        leader.process().pause();
        awaitLeader();
        long resumedAt = System.nanoTime();
        leader.process().resume();
        cluster.awaitView(leader.process());
        resumptions.add(new Resumption(leader.term(), resumedAt, System.nanoTime()));
    }

    /** Ignores a frozen instance. Unlike {@link InstanceCluster#awaitLeader}, it does not wait for the standbys. */
    private Leader awaitLeader() {
        return Awaitility.await("a leader")
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .pollInSameThread()
                .atMost(InstanceCluster.START_TIMEOUT)
                .until(
                        () -> cluster.instances().stream()
                                .flatMap(instance ->
                                        cluster.term(instance).map(term -> new Leader(instance, term)).stream())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Waits until every instance has opened its ports and can reach the database. */
    public void awaitAllResponding() {
        Awaitility.await("all instances to respond")
                .atMost(InstanceCluster.START_TIMEOUT)
                .pollInSameThread()
                .until(() -> cluster.instances().stream()
                        .allMatch(instance -> cluster.client().status(instance.httpPort(), "/signals?limit=1") == 200));
    }

    public List<InstanceProcess> killed() {
        return killed;
    }

    public List<Resumption> resumptions() {
        return resumptions;
    }
}
