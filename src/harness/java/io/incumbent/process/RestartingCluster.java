package io.incumbent.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

/** A cluster whose instances are killed and replaced, behind a simulated load balancer that polls for readiness. */
public final class RestartingCluster implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int AUDITED_TERMS = 20;

    private final InstanceCluster cluster;
    private final List<InstanceProcess> running = new CopyOnWriteArrayList<>();
    private final Map<InstanceProcess, Map<String, String>> overrides = new ConcurrentHashMap<>();
    private final LeaderAudit leaderAudit = new LeaderAudit();
    private final LeadershipClient client = new LeadershipClient(Duration.ofMillis(500));
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Thread balancer = Thread.ofPlatform().name("balancer").unstarted(this::pollReadiness);
    private volatile Optional<InstanceProcess> readyInstance = Optional.empty();

    private RestartingCluster(InstanceCluster cluster) {
        this.cluster = cluster;
    }

    public static RestartingCluster of(int size, Map<String, String> environment) throws IOException {
        var cluster = new RestartingCluster(InstanceCluster.of(environment));
        try {
            for (int i = 0; i < size; i++) {
                cluster.addInstance();
            }
            cluster.cluster.awaitLeader();
            cluster.balancer.start();
            return cluster;
        } catch (IOException | RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    public void addInstance() throws IOException {
        addInstance(Map.of());
    }

    void addInstance(Map<String, String> settings) throws IOException {
        var instance = cluster.start(settings);
        overrides.put(instance, settings);
        running.add(instance);
        leaderAudit.watch(instance);
    }

    /** Returns the instance's own startup settings, which supplement the cluster's settings. */
    Map<String, String> overrides(InstanceProcess instance) {
        return overrides.getOrDefault(instance, Map.of());
    }

    /** Shuts the instance down gracefully and waits until it has exited. */
    void stop(InstanceProcess instance) {
        instance.stop();
        Awaitility.await("the instance to exit")
                .atMost(InstanceCluster.START_TIMEOUT)
                .pollInSameThread()
                .until(() -> !instance.isAlive());
        running.remove(instance);
    }

    /** Returns the audit of all leaders so far, after adding the recorded history to it. */
    public LeaderAudit auditLeaders() {
        leaderAudit.checkHistory(Awaitility.await("the history")
                .atMost(InstanceCluster.START_TIMEOUT)
                .pollInSameThread()
                .until(
                        () -> cluster.client().history(running.getFirst().httpPort(), AUDITED_TERMS),
                        history -> !history.isEmpty()));
        return leaderAudit;
    }

    void kill(InstanceProcess instance) {
        running.remove(instance);
        instance.kill();
    }

    public void killAll() {
        running.forEach(this::kill);
    }

    List<InstanceProcess> running() {
        return running;
    }

    /** Returns the instance that was ready at the load balancer's last poll. */
    Optional<InstanceProcess> readyInstance() {
        return readyInstance;
    }

    public Optional<InstanceProcess> randomInstance() {
        var all = List.copyOf(running);
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(all.get(ThreadLocalRandom.current().nextInt(all.size())));
    }

    void awaitResponse(InstanceProcess instance) {
        cluster.awaitView(instance);
    }

    /** Waits until every running instance has opened its ports and can reach the database. */
    public void awaitAllResponding() {
        Awaitility.await("all instances to respond")
                .atMost(InstanceCluster.START_TIMEOUT)
                .pollInSameThread()
                .until(() -> running.stream()
                        .allMatch(instance -> cluster.client().status(instance.httpPort(), "/signals?limit=1") == 200));
    }

    /** Returns an instance that the load balancer does not consider the leader. */
    Optional<InstanceProcess> standby() {
        var leader = readyInstance;
        return running.stream()
                .filter(instance -> leader.filter(instance::equals).isEmpty())
                .findAny();
    }

    /** Returns the term of {@code instance} if it is currently the leader. */
    Optional<Long> term(InstanceProcess instance) {
        return client.leadership(instance.httpPort())
                .filter(LeadershipView::isLeader)
                .map(view -> view.term().orElseThrow());
    }

    public String logTails() {
        var tails = new StringBuilder();
        running.forEach(instance -> tails.append(instance.logTail(15)).append("\n--\n"));
        return tails.toString();
    }

    private void pollReadiness() {
        while (!closed.get()) {
            readyInstance = running.stream()
                    .filter(instance -> client.ready(instance.managementPort()).orElse(false))
                    .findFirst();
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    @Override
    public void close() throws IOException {
        closed.set(true);
        LockSupport.unpark(balancer);
        for (var instance : running) {
            instance.resume(); // A frozen process would keep its connections open.
        }
        leaderAudit.close();
        client.close();
        cluster.close();
    }
}
