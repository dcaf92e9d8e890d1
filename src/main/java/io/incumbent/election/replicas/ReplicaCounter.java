package io.incumbent.election.replicas;

import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.vertx.mutiny.redis.client.RedisAPI;
import java.util.concurrent.CompletableFuture;

/**
 * Counts the replicas of Redis. The lease scripts return {@code INFO replication} with their reply, so this normally
 * takes no request. WAIT is tested only where a ride-through would depend on it.
 */
public final class ReplicaCounter {

    /** WAIT returns how many replicas have acknowledged when it times out. */
    private static final String MORE_THAN_ALL_REPLICAS = "10000";

    private static final String WAIT_MILLIS = "500";
    private static final int RENEWALS_PER_TEST = 10;

    private final RedisAPI redis;
    private final RedisReplicas replicas;
    private final Timing timing;
    private final Ticker ticker;
    private Deadline nextTestAt;
    private volatile boolean waitWorks;

    public ReplicaCounter(RedisAPI redis, RedisReplicas replicas, Timing timing, Ticker ticker) {
        this.redis = redis;
        this.replicas = replicas;
        this.timing = timing;
        this.ticker = ticker;
        this.nextTestAt = new Deadline(ticker.nanos());
    }

    /**
     * Evaluates a report without blocking.
     *
     * @param report the output of {@code INFO replication}, or an empty string if the command is unavailable
     * @return completes when the count is up to date
     */
    public synchronized CompletableFuture<Void> onReport(String report) {
        var info = ReplicationInfo.parse(report);
        info.ifPresent(it -> replicas.onCount(it.replicas().size(), it.respondingReplicas()));
        boolean offsetsSuffice =
                info.filter(ReplicationInfo::hasPosition).isPresent() && timing.allowsPeriodicAcknowledgments();
        if (info.isPresent()
                && (offsetsSuffice || waitWorks || replicas.expected().orElse(0) == 0)) {
            replicas.setLacksWait(false);
        } else if (nextTestAt.hasPassed(ticker.nanos()) && !replicas.isConfiguredAsNone()) {
            nextTestAt = Deadline.after(timing.renewInterval().multipliedBy(RENEWALS_PER_TEST), ticker.nanos());
            return testWait(info.isEmpty());
        }
        return CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> testWait(boolean counts) {
        return redis.wait(counts ? MORE_THAN_ALL_REPLICAS : "0", WAIT_MILLIS)
                .invoke(reply -> {
                    waitWorks = true;
                    replicas.setLacksWait(false);
                    if (counts) {
                        replicas.onCount(reply.toInteger(), reply.toInteger());
                    }
                })
                .onFailure()
                .invoke(() -> replicas.setLacksWait(true))
                .onFailure()
                .recoverWithNull()
                .replaceWithVoid()
                .subscribeAsCompletionStage();
    }
}
