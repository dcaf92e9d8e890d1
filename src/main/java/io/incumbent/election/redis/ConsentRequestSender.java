package io.incumbent.election.redis;

import io.incumbent.election.protocol.Acknowledgment;
import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.election.store.RedisReplicas;
import io.smallrye.mutiny.Uni;
import io.vertx.mutiny.redis.client.Command;
import io.vertx.mutiny.redis.client.Redis;
import io.vertx.mutiny.redis.client.Request;
import io.vertx.mutiny.redis.client.Response;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs the script that requests consent, and counts the Redis replicas that have the latest renewal of the lease.
 * Replication preserves the order of writes, so a replica that has the script's write also has that earlier renewal.
 *
 * <p>The replicas are counted in two ways, because Redis may deny either command: with {@code WAIT}, and by the
 * replication offsets that the script reads from {@code INFO}. The higher count applies.
 *
 * <p>The leader resends the same consent request four times per second until all instances consent. If WAIT fails, the
 * remaining resends skip it, provided that a target offset is known. The next consent request tries WAIT again.
 */
final class ConsentRequestSender {

    // The indexes of fields in the script's reply. The first three fields are the consent mailbox.
    private static final int LEASE_VALUE = 3;
    private static final int LEASE_PTTL = 4;
    private static final int REPLICATION = 5;

    /** WAIT is kept short, because it occupies a connection and the next resend is due soon. */
    private static final long MAX_WAIT_MILLIS = 1_000;

    private final Redis redis;
    private final RedisReplicas replicas;

    /** The offset that the replicas must reach. It is kept across requests, so a slow replica can catch up with it. */
    private @Nullable TargetOffset target;

    /** The request that relies on the offset alone, because WAIT has failed. */
    private volatile Optional<ConsentRequest> waitFailedFor = Optional.empty();

    /** The primary's position in the replication stream when the script first read {@code leaseValue}. */
    private record TargetOffset(String leaseValue, ReplicationInfo position) {}

    record Reply(List<String> fields, Acknowledgment acknowledgment) {}

    ConsentRequestSender(Redis redis, RedisReplicas replicas) {
        this.redis = redis;
        this.replicas = replicas;
    }

    Reply send(ConsentRequest request, Request script, Duration timeout) {
        int expected = replicas.expected().orElse(0);
        if (expected == 0 || skipsWait(request)) {
            return sendWithoutWait(script).await().atMost(timeout);
        }
        // WAIT covers only the writes of its own connection, so it is sent in a batch with the script. The batch fails
        // if WAIT is denied, and also if Redis Cluster redirects it, because only single requests follow redirects.
        long waitMillis = Math.clamp(timeout.toMillis() / 2, 1, MAX_WAIT_MILLIS);
        var wait = Request.cmd(Command.WAIT).arg(expected).arg(waitMillis);
        return redis.batch(List.of(script, wait))
                .map(replies ->
                        toReply(fields(replies.getFirst()), replies.getLast().toInteger()))
                .onFailure()
                .recoverWithUni(_ -> {
                    waitFailedFor = Optional.of(request);
                    return sendWithoutWait(script);
                })
                .await()
                .atMost(timeout);
    }

    /** Returns whether WAIT has already failed for this request, and there is a target offset to count by instead. */
    private synchronized boolean skipsWait(ConsentRequest request) {
        return target != null
                && waitFailedFor
                        .filter(failed -> failed.bid().equals(request.bid()) && failed.number() == request.number())
                        .isPresent();
    }

    private Uni<Reply> sendWithoutWait(Request script) {
        return redis.send(script).map(reply -> toReply(fields(reply), /* countedByWait= */ 0));
    }

    /** Returns how many replicas have reached the target. A new lease value or replication ID resets the target. */
    private synchronized int countByOffset(List<String> fields) {
        var current = ReplicationInfo.parse(fields.get(REPLICATION)).orElse(null);
        if (current == null || !current.hasPosition()) {
            target = null;
            return 0;
        }
        var leaseValue = fields.get(LEASE_VALUE);
        if (target == null
                || !target.leaseValue().equals(leaseValue)
                || !target.position().id().equals(current.id())) {
            target = new TargetOffset(leaseValue, current);
        }
        return current.replicasThatReached(target.position());
    }

    private Reply toReply(List<String> fields, int countedByWait) {
        int received = Math.max(countedByWait, countByOffset(fields));
        var remaining = Duration.ofMillis(Math.max(0, Long.parseLong(fields.get(LEASE_PTTL))));
        return new Reply(fields, new Acknowledgment(replicas.expected(), received, remaining));
    }

    static List<String> fields(Response reply) {
        return reply.getDelegate().stream().map(String::valueOf).toList();
    }
}
