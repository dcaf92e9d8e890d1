package io.incumbent.check;

import io.incumbent.election.protocol.Timing;
import io.incumbent.election.redis.LeaseInspection;
import io.incumbent.election.redis.RedisClient;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.election.replicas.ReplicaCounter;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Checks whether the replicas of Redis would let the leader ride through a PostgreSQL outage.
 *
 * @param stored waits for the number of replicas that the group has recorded
 */
record RedisReplicasCheck(
        RedisClient client, RedisKeys keys, RedisReplicas replicas, Timing timing, Ticker ticker, IntSupplier stored)
        implements Check {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    @Override
    public String name() {
        return "redis.replicas";
    }

    @Override
    public void run(Consumer<Result> results) {
        String report;
        try {
            report = new LeaseInspection(client.commands(), keys, CALL_TIMEOUT).replicationInfo();
        } catch (RuntimeException _) {
            results.accept(Result.skipped(name(), "Counting the replicas needs a connection that can run scripts."));
            return;
        }
        new ReplicaCounter(client.commands(), replicas, timing, ticker)
                .onReport(report)
                .join();
        int online = replicas.mostSeen();
        replicas.onStored(stored.getAsInt());
        results.accept(replicas.obstacle().map(this::unavailable).orElseGet(() -> compare(online)));
    }

    private Result unavailable(Diagnosis obstacle) {
        return Result.warning(name(), "Ride-through is unavailable. " + obstacle.problem(), obstacle.fix());
    }

    private Result compare(int online) {
        int expected = replicas.expected().orElseThrow();
        if (expected < online) {
            return Result.warning(
                    name(),
                    "%s is %d, but Redis has more replicas (%d).".formatted(RedisReplicas.SETTING, expected, online),
                    "Raise or remove the setting. Otherwise, a partition can cause two leaders.");
        }
        return Result.ok(
                name(),
                expected == 0
                        ? "No replica is known, so ride-through assumes that Redis cannot fail over."
                        : "All replicas that ride-through needs are online (%d).".formatted(expected));
    }
}
