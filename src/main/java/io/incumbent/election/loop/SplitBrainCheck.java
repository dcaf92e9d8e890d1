package io.incumbent.election.loop;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.SplitBrain;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Periodically compares the lease holder in Redis with the term holder that PostgreSQL reports on a new connection. If
 * this instance is the leader but PostgreSQL reports another holder or none, the instance steps down immediately.
 *
 * <p>Any other mismatch may be a leadership change in progress, or a release that succeeded in only one store. Such a
 * mismatch is transient, because the leftover lease or term expires within one TTL. The check is therefore repeated
 * once per renew interval, and reports a split brain only if the same mismatch outlasts the TTL. A failed read is not
 * treated as a split brain.
 */
public final class SplitBrainCheck implements PeriodicTask {

    private final Timing timing;
    private final ElectionStores stores;
    private final Consumer<Event> inbox;
    private final Duration interval;
    private final Duration maxTransientMismatch;
    private final SplitBrainLog log;

    private volatile Deadline dueAt;
    private volatile Optional<PendingMismatch> pendingMismatch = Optional.empty();

    private record PendingMismatch(SplitBrain mismatch, Deadline transientUntil) {}

    public SplitBrainCheck(
            Timing timing,
            Ticker ticker,
            ElectionStores stores,
            Consumer<Event> inbox,
            Duration interval,
            SplitBrainLog log) {
        this.timing = timing;
        this.stores = stores;
        this.inbox = inbox;
        this.interval = interval;
        // The check reads the stores one after the other, so a call by the former holder may complete in between.
        this.maxTransientMismatch = timing.ttl().plus(timing.callTimeout().multipliedBy(2));
        this.log = log;
        this.dueAt = Deadline.after(interval, ticker.nanos());
    }

    @Override
    public Deadline dueAt() {
        return dueAt;
    }

    @Override
    public void run(Role role, long now) {
        dueAt = Deadline.after(pendingMismatch.isPresent() ? timing.renewInterval() : interval, now);
        var ownRecord = role.verifiedRecord(now);
        stores.submit(
                CallKind.LEASE_READ,
                () -> stores.lease().holder(timing.callTimeout()),
                response -> response.ifPresent(redis -> readBack(ownRecord, redis, now)));
    }

    /**
     * Reads the term holder and compares it. A leader that is riding through an outage can still renew an expired term,
     * so such a term counts as held if it has the expected bid: the leader's own or, on a standby, the lease holder's.
     */
    private void readBack(Optional<LeaderRecord> ownRecord, Optional<LeaseHolder> redis, long now) {
        stores.submit(CallKind.READ_BACK, stores.terms()::readBack, response -> {
            var expected = ownRecord.map(LeaderRecord::bid).or(() -> redis.map(LeaseHolder::bid));
            var observed = response.flatMap(it -> it.expecting(expected));
            observed.ifPresent(it -> compare(ownRecord, redis, it.holder(), now));
        });
    }

    private void compare(
            Optional<LeaderRecord> ownRecord, Optional<LeaseHolder> redis, Optional<LeaderRecord> postgres, long now) {
        log.recordComparison(redis, postgres);
        if (ownRecord.isPresent() && !isSameTerm(ownRecord, postgres)) {
            inbox.accept(new Event.HolderMismatch(ownRecord.get().bid(), postgres));
            pendingMismatch = Optional.empty();
        } else {
            trackMismatch(SplitBrain.between(redis, postgres), now);
        }
        // A standby's consent logic needs to know when both stores name the same leader.
        if (ownRecord.isEmpty() && isSameTerm(redis.flatMap(LeaseHolder::record), postgres)) {
            inbox.accept(new Event.StoresAgreed(postgres.orElseThrow().term()));
        }
    }

    private void trackMismatch(Optional<SplitBrain> mismatch, long now) {
        if (mismatch.isEmpty()) {
            pendingMismatch = Optional.empty();
        } else if (!mismatch.equals(pendingMismatch.map(PendingMismatch::mismatch))) {
            pendingMismatch =
                    Optional.of(new PendingMismatch(mismatch.get(), Deadline.after(maxTransientMismatch, now)));
            dueAt = Deadline.after(timing.renewInterval(), now);
        } else if (Deadline.isDue(pendingMismatch.map(PendingMismatch::transientUntil), now)) {
            log.recordSplitBrain(mismatch.get());
        }
    }

    /** Compares only the bid and the term. The start time can differ if a claim was retried after a lost response. */
    private static boolean isSameTerm(Optional<LeaderRecord> first, Optional<LeaderRecord> second) {
        return first.isPresent()
                && second.isPresent()
                && first.get().bid().equals(second.get().bid())
                && first.get().term().equals(second.get().term());
    }
}
