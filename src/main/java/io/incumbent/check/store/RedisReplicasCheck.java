package io.incumbent.check.store;

import io.incumbent.check.Check;
import io.incumbent.check.Result;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.redis.LeaseInspection;
import io.incumbent.election.redis.RedisKeys;
import io.incumbent.election.redis.ReplicaCounter;
import io.incumbent.election.redis.client.RedisClient;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Checks whether the replicas of Redis would let the leader ride through a PostgreSQL outage.
 *
 * @param stored returns the number of replicas that the group has recorded, and blocks until that has been read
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
        // Pass the current and the recorded number of replicas to "replicas", as a running instance would.
        new ReplicaCounter(client.commands(), replicas, timing, ticker)
                .onReport(report)
                .join();
        replicas.onStored(stored.getAsInt());
        results.accept(evaluate());
    }

    private Result evaluate() {
        var obstacle = replicas.obstacle().orElse(null);
        if (obstacle != null) {
            return Result.warning(name(), "Ride-through is unavailable. " + obstacle.problem(), obstacle.fix());
        }
        var tooLow = replicas.settingTooLow().orElse(null);
        if (tooLow != null) {
            return Result.warning(name(), tooLow.problem(), tooLow.fix());
        }
        int expected = replicas.expected().orElseThrow();
        return Result.ok(
                name(),
                expected == 0
                        ? "No replica is known, so ride-through assumes that Redis cannot fail over."
                        : "All replicas that ride-through needs are online (%d).".formatted(expected));
    }
}
