package io.incumbent.election.redis;

import static io.incumbent.election.redis.LeaseScripts.ACQUIRE;
import static io.incumbent.election.redis.LeaseScripts.CHECK_ACCESS;
import static io.incumbent.election.redis.LeaseScripts.NOTIFY;
import static io.incumbent.election.redis.LeaseScripts.READ;
import static io.incumbent.election.redis.LeaseScripts.RELEASE;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.redis.client.RedisClient;
import io.incumbent.election.store.LeaseStore;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.SyncMeters;
import io.incumbent.election.store.SyncMeters.Operation;
import io.incumbent.election.store.SyncMeters.Store;
import io.smallrye.mutiny.Uni;
import io.vertx.mutiny.redis.client.RedisAPI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Stores the lease in Redis as an expiring key whose value identifies the bid, next to a hash with the highest known
 * term and its leader record. Every change is a single Lua script, so the comparison and the write are atomic. The key
 * names have the group as their hash tag, so Redis Cluster keeps them on one node. Calls block the calling virtual
 * thread until their timeout at most.
 *
 * <p>The lock uses a unique value and compare-and-delete, following the single-instance pattern in the
 * <a href="https://redis.io/docs/latest/develop/use/patterns/distributed-locks/">Redis documentation</a>. The term in
 * PostgreSQL covers the risks described there, namely a lost key and a wall clock that jumps.
 *
 * @param ttl how long the lease lasts without a renewal
 * @param reservation how long a released lease is reserved for the successor
 * @param databaseId supplies the ID of this group's database, which is known before the first bid
 * @param random generates the unique stamp in each lease value
 * @param replicaCounter receives the state of the replication with each bid and renewal
 */
public record RedisLease(
        RedisClient client,
        RedisKeys keys,
        Duration ttl,
        Duration reservation,
        Supplier<String> databaseId,
        RandomGenerator random,
        RedisRecordLog log,
        SyncMeters syncMeters,
        Optional<ReplicaCounter> replicaCounter)
        implements LeaseStore {

    /** The reply of {@link LeaseScripts#RELEASE} if it deleted the lease. */
    private static final String RELEASED = "1";

    @Override
    public LeaseResponse acquire(Bid bid, Optional<LeaderRecord> record, Duration timeout) {
        var counter = replicaCounter.filter(ReplicaCounter::wantsReport);
        var operation = record.isPresent() ? Operation.RENEWAL : Operation.CLAIM;
        var reply =
                syncMeters.measure(Store.REDIS, operation, () -> runAcquire(bid, record, counter.isPresent(), timeout));
        if (counter.isPresent()) {
            var _ = counter.get().onReport(reply.replication());
        }
        var holder = readHolderAndLog(reply);
        if (reply.isGranted()) {
            return new LeaseResponse.Granted(reply.term(), counter.flatMap(replicas -> replicas.witness(reply)));
        }
        if (reply.reservation().isPositive()) {
            return new LeaseResponse.Reserved(reply.reservation());
        }
        // Redis denies even a free lease if it knows a higher term or this bid was released. A rejection must name a
        // holder, so it names this bid in those cases.
        return reply.toRejection(holder.orElse(new LeaseHolder(bid, Optional.empty())));
    }

    private LeaseReply runAcquire(Bid bid, Optional<LeaderRecord> record, boolean reportsReplicas, Duration timeout) {
        var stamp = HexFormat.of().toHexDigits(random.nextLong());
        boolean needsLease = replicaCounter.isPresent() && replicaCounter.get().leaderNeedsLease();
        return new LeaseReply(eval(
                client.commands(),
                ACQUIRE,
                timeout,
                bid.toString(),
                Long.toString(ttl.toMillis()),
                stamp,
                record.map(LeaderRecord::term).orElse(Term.NONE).toString(),
                record.map(LeaderRecord::hostname).orElse(""),
                record.map(leader -> leader.since().toString()).orElse(""),
                keys.channel(),
                Boolean.toString(reportsReplicas),
                Boolean.toString(needsLease)));
    }

    @Override
    public boolean release(Bid bid, Optional<String> successor, Duration timeout) {
        String[] arguments = {
            bid.toString(), keys.channel(), successor.orElse(""), Long.toString(reservation.toMillis())
        };
        var fields = syncMeters.measure(
                Store.REDIS, Operation.RELEASE, () -> eval(client.commands(), RELEASE, timeout, arguments));
        return fields.getFirst().equals(RELEASED);
    }

    @Override
    public void publish(Notification notification, Duration timeout) {
        var fields = eval(client.commands(), NOTIFY, timeout, notification.text(), keys.channel());
        log.logPublishError(fields.getFirst());
    }

    @Override
    public LeaseResponse probe(Duration timeout) {
        var reply = new LeaseReply(eval(client.commands(), READ, timeout, Long.toString(ttl.toMillis())));
        var holder = readHolderAndLog(reply);
        // By the contract of probe(), a free lease is reported as Reserved.
        return holder.isPresent() ? reply.toRejection(holder.get()) : new LeaseResponse.Reserved(reservation);
    }

    /** A pooled connection outlives a rotated password or an expired certificate, so this uses a new one. */
    @Override
    public void checkAccess(Duration timeout) {
        client.withNewConnection(fresh -> eval(fresh, CHECK_ACCESS, timeout, Long.toString(ttl.toMillis())));
    }

    /** Returns the holder of the lease, if any, and logs anything unexpected in the reply. */
    private Optional<LeaseHolder> readHolderAndLog(LeaseReply reply) {
        var value = reply.value();
        var holder = value.holder(databaseId.get()).map(reply::withCachedRecord);
        log.logAnomalies(value, holder, reply.cachedTermProblem());
        log.logPublishError(reply.publishError());
        return holder;
    }

    /**
     * Runs a script on all keys of the group. While Redis Cluster is migrating the slot, the keys may be on two nodes
     * and can only be accessed one at a time. The script then runs on the lease first, so that an instance that is
     * granted the lease sees every term stored under an earlier lease. Reservations are enforced only by PostgreSQL
     * during that time.
     */
    private List<String> eval(RedisAPI api, String script, Duration timeout, String... arguments) {
        return evalOnKeys(api, script, List.of(keys.lease(), keys.term(), keys.reserved()), arguments)
                .onFailure(error -> String.valueOf(error.getMessage()).contains("TRYAGAIN"))
                .recoverWithUni(() -> evalOnKeys(api, script, List.of(keys.lease()), arguments)
                        .chain(leaseFields -> evalOnTermKey(api, leaseFields, script, arguments)))
                .await()
                .atMost(timeout);
    }

    private Uni<List<String>> evalOnKeys(RedisAPI api, String script, List<String> scriptKeys, String... arguments) {
        var command = new ArrayList<>(List.of(script, Integer.toString(scriptKeys.size())));
        command.addAll(scriptKeys);
        command.add(databaseId.get());
        command.addAll(List.of(arguments));
        return api.eval(command).map(ConsentRequestSender::fields);
    }

    /** Runs the script on the term key after it has run on the lease key, and merges the two results. */
    private Uni<List<String>> evalOnTermKey(
            RedisAPI api, List<String> leaseFields, String script, String... arguments) {
        var termKey = List.of(keys.term());
        if (!LeaseReply.isLeaseReply(leaseFields)) { // A release or a notification has nothing to merge.
            return evalOnKeys(api, script, termKey, arguments).map(_ -> leaseFields);
        }

        // If the lease was denied, only read the term key, so that the bid does not store its term. The request is
        // granted only if the script succeeds on both keys.
        var leaseReply = new LeaseReply(leaseFields);
        return evalOnKeys(api, leaseReply.isGranted() ? script : READ, termKey, arguments)
                .map(termFields ->
                        new LeaseReply(termFields).withLeaseFrom(leaseReply).fields());
    }
}
