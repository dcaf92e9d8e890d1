package io.incumbent.process;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** A simulated load balancer that polls the instances of a cluster for readiness. */
public final class ReadinessBalancer implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final InstanceCluster cluster;
    private final LeadershipClient client = new LeadershipClient(Duration.ofMillis(500));
    private volatile Optional<InstanceProcess> readyInstance = Optional.empty();
    private volatile boolean closed;

    public ReadinessBalancer(InstanceCluster cluster) {
        this.cluster = cluster;
        Thread.ofPlatform().name("balancer").start(this::pollReadiness);
    }

    /** Returns the instance that was ready at the last poll. */
    Optional<InstanceProcess> readyInstance() {
        return readyInstance;
    }

    /** Returns an instance that was not ready at the last poll. */
    Optional<InstanceProcess> standby() {
        var leader = readyInstance;
        return cluster.instances().stream()
                .filter(instance -> leader.filter(instance::equals).isEmpty())
                .findAny();
    }

    public Optional<InstanceProcess> randomInstance() {
        var all = cluster.instances();
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(all.get(ThreadLocalRandom.current().nextInt(all.size())));
    }

    private void pollReadiness() {
        while (!closed) {
            readyInstance = cluster.instances().stream()
                    .filter(instance -> client.ready(instance.managementPort()).orElse(false))
                    .findFirst();
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    @Override
    public void close() {
        closed = true;
        client.close();
    }
}
