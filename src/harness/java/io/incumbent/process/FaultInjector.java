package io.incumbent.process;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final RestartingCluster cluster;
    private final List<Resumption> resumptions = new ArrayList<>();
    private int kills;
    private int pauses;
    private int switches;

    public FaultInjector(RestartingCluster cluster) {
        this.cluster = cluster;
    }

    public void inject(InstanceFault fault) throws IOException {
        switch (fault) {
            case KILL_LEADER -> kill(awaitLeader(Optional.empty()));
            case PAUSE_LEADER -> pauseLeader();
            case KILL_STANDBY -> kill(cluster.standby().orElseThrow());
            case PAUSE_STANDBY -> pauseStandby();
            case SWITCH_TO_POSTGRESQL -> switchInstance(Map.of(InstanceCluster.LEASE_STORE, "postgresql"));
            case SWITCH_TO_REDIS -> switchInstance(Map.of());
        }
    }

    /** Switches the leader last, so that a fault before that forces a failover from one lease store to the other. */
    private void switchInstance(Map<String, String> settings) throws IOException {
        var leader = awaitLeader(Optional.empty());
        var instance = cluster.running().stream()
                .filter(candidate -> !cluster.overrides(candidate).equals(settings))
                .min(Comparator.comparing(leader::equals))
                .orElseThrow();
        cluster.stop(instance);
        switches++;
        cluster.addInstance(settings);
        cluster.awaitAllResponding();
    }

    private void kill(InstanceProcess instance) throws IOException {
        cluster.kill(instance);
        kills++;
        awaitLeader(Optional.of(instance));
        cluster.addInstance(cluster.overrides(instance));
    }

    /** Freezes the leader until another instance takes over, so that it resumes with a stale term. */
    private void pauseLeader() throws IOException {
        var leader = awaitLeaderAndTerm(Optional.empty());
        var process = leader.process();
        process.pause();
        pauses++;
        long resumedAt;
        try {
            awaitLeader(Optional.of(process));
        } finally {
            resumedAt = System.nanoTime();
            process.resume();
        }
        cluster.awaitResponse(process);
        resumptions.add(new Resumption(leader.term(), resumedAt, System.nanoTime()));
    }

    private void pauseStandby() throws IOException {
        var standby = cluster.standby().orElseThrow();
        standby.pause();
        pauses++;
        long resumeAt = System.nanoTime()
                + InstanceCluster.TTL.multipliedBy(4).dividedBy(3).toNanos();
        try {
            Awaitility.await("the standby to stay frozen for longer than the TTL")
                    .pollInSameThread()
                    .atMost(TIMEOUT)
                    .until(() -> System.nanoTime() > resumeAt);
        } finally {
            standby.resume();
        }
    }

    /**
     * Waits for a leader and returns it.
     *
     * @param excluded an instance to ignore even if it reports being the leader
     */
    InstanceProcess awaitLeader(Optional<InstanceProcess> excluded) {
        return awaitLeaderAndTerm(excluded).process();
    }

    private Leader awaitLeaderAndTerm(Optional<InstanceProcess> excluded) {
        return Awaitility.await("a leader")
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL)
                .pollInSameThread()
                .atMost(TIMEOUT)
                .until(
                        () -> cluster.running().stream()
                                .filter(instance ->
                                        excluded.filter(instance::equals).isEmpty())
                                .flatMap(instance ->
                                        cluster.term(instance).map(term -> new Leader(instance, term)).stream())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    public int kills() {
        return kills;
    }

    public int switches() {
        return switches;
    }

    public int pauses() {
        return pauses;
    }

    public List<Resumption> resumptions() {
        return resumptions;
    }
}
