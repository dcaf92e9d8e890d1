package io.incumbent.election.redis;

import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.smallrye.mutiny.Uni;
import io.vertx.mutiny.redis.client.RedisAPI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Counts the replicas of Redis, all of which must acknowledge the lease during a ride-through. The count normally comes
 * from the <em>report</em>, which is the output of {@code INFO replication} that the lease scripts add to their reply.
 * An instance that may ride through also sends the WAIT command in two cases: to count the replicas if there is no
 * report, and to test that WAIT is allowed if the acknowledgments will depend on it.
 */
public final class ReplicaCounter {

    private static final Duration FIRST_WAIT_TIMEOUT = Duration.ofMillis(500);

    /** Stops {@link #countWithWait} if a server replies to WAIT with whatever number of replicas was requested. */
    private static final int MAX_REPLICAS = 100;

    private static final int RENEWALS_UNTIL_RETRY = 10;

    private final RedisAPI redis;
    private final RedisReplicas replicas;
    private final Timing timing;
    private final Ticker ticker;
    private CompletableFuture<Void> latestWait = CompletableFuture.completedFuture(null);
    private volatile Deadline nextWaitAt;
    private volatile boolean lacksInfo;
    private volatile boolean waitWorks;

    public ReplicaCounter(RedisAPI redis, RedisReplicas replicas, Timing timing, Ticker ticker) {
        this.redis = redis;
        this.replicas = replicas;
        this.timing = timing;
        this.ticker = ticker;
        this.nextWaitAt = new Deadline(ticker.nanos());
    }

    /**
     * Returns whether the lease scripts should run INFO. An instance that does not ride through counts the replicas
     * only for the benefit of other instances. It gives up once INFO is denied, because Redis logs every denial.
     */
    boolean wantsReport() {
        return !lacksInfo || timing.ridesThroughDatabaseOutage();
    }

    /**
     * Updates the count from a report, which is empty if INFO is unavailable. Starts WAIT if needed, without blocking.
     *
     * @return completes when the count is up to date
     */
    public synchronized CompletableFuture<Void> onReport(String report) {
        lacksInfo = report.isEmpty();
        var info = ReplicationInfo.parse(report);
        info.ifPresent(it -> replicas.onCount(it.replicas().size(), it.respondingReplicas()));
        if (info.isPresent() && canGetAcknowledgments(info.get())) {
            replicas.setLacksWait(false);
        } else if (isWaitDue()) {
            // If INFO has provided the count, it only remains to test whether WAIT is allowed.
            var call = info.isPresent() ? redis.wait("0", "1").replaceWithVoid() : countWithWait(waitTimeout());
            latestWait = call.onItemOrFailure()
                    .invoke((_, error) -> onWaitResult(error == null))
                    .onFailure()
                    .recoverWithNull()
                    .subscribeAsCompletionStage();
        }
        return latestWait;
    }

    /** Returns whether acknowledgments are known to be available, from INFO or WAIT, or no replica has to send any. */
    private boolean canGetAcknowledgments(ReplicationInfo info) {
        boolean offsetsSuffice = info.hasPosition() && timing.allowsPeriodicAcknowledgments();
        return offsetsSuffice || waitWorks || replicas.expected().orElse(0) == 0;
    }

    private boolean isWaitDue() {
        boolean mayNeedReplicas = timing.ridesThroughDatabaseOutage() && !replicas.isConfiguredAsNone();
        return mayNeedReplicas && latestWait.isDone() && nextWaitAt.hasPassed(ticker.nanos());
    }

    /**
     * The first timeout is short, because the status and {@code incumbent check} wait for the first count. Later ones
     * leave more time for a slow replica.
     */
    private Duration waitTimeout() {
        return waitWorks ? timing.renewInterval().multipliedBy(3).dividedBy(4) : FIRST_WAIT_TIMEOUT;
    }

    /** Returns whether this instance stops acting as the leader when its lease expires. */
    boolean leaderNeedsLease() {
        return timing.redisOutage() == Timing.RedisOutage.STEP_DOWN;
    }

    /**
     * Returns the {@linkplain RedisReplicas#witness witness} for a grant of the lease. Call {@link #onReport} with the
     * same reply first.
     */
    Optional<String> witness(LeaseReply grant) {
        if (grant.epoch().isEmpty() || grant.synchronizations().isEmpty()) {
            return Optional.empty();
        }
        return ReplicationInfo.parse(grant.replication())
                .filter(ReplicationInfo::identifiesServer)
                .flatMap(info -> replicas.witness(
                        info.id(), grant.epoch(), grant.synchronizations(), info.respondingReplicas()));
    }

    /** Counts by repeating WAIT for one more replica than is known, until fewer respond than were requested. */
    private Uni<Void> countWithWait(Duration timeout) {
        int sought = replicas.mostSeen() + 1;
        return redis.wait(Integer.toString(sought), Long.toString(Math.max(1, timeout.toMillis())))
                .chain(reply -> {
                    int count = reply.toInteger();
                    replicas.onCount(count, count);
                    return count >= sought && count < MAX_REPLICAS
                            ? countWithWait(timeout)
                            : Uni.createFrom().voidItem();
                });
    }

    private void onWaitResult(boolean works) {
        // A single failure after a success is retried with the next report. Any other failure starts a backoff.
        if (!works && !waitWorks) {
            nextWaitAt = Deadline.after(timing.renewInterval().multipliedBy(RENEWALS_UNTIL_RETRY), ticker.nanos());
        }
        waitWorks = works;
        replicas.setLacksWait(!works);
    }
}
