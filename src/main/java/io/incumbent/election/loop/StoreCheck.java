package io.incumbent.election.loop;

import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.election.store.StoreCalls.Store;
import io.incumbent.election.store.StoreCalls.Target;
import io.incumbent.election.store.StoreError;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Tests whether a standby could use a store to take over. A standby's bids do not show that: they reuse open
 * connections, and while there is a leader, they are rejected before they write anything.
 *
 * <p>The result changes only what is reported. The instance keeps bidding, because the leader's crash may resolve the
 * error, for example by freeing a connection.
 */
public final class StoreCheck implements PeriodicTask {
    /** A single login can time out on a busy server, so it takes this many failures to report an error. */
    private static final int FAILURE_THRESHOLD = 3;

    private static final int RENEWALS_PER_CHECK = 10;
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(30);

    interface Attempt {
        /** Returns immediately. The callback receives the error code, or empty if the check has passed. */
        void start(Consumer<Optional<String>> callback);
    }

    private final Target target;
    private final Store store;
    private final Attempt attempt;
    private final Timing timing;
    private final Advertisement advertisement;
    private final Duration interval;

    private volatile Deadline dueAt;
    private boolean inProgress;
    private int failures;

    StoreCheck(Target target, Store store, Attempt attempt, Timing timing, Advertisement advertisement, long now) {
        this.target = target;
        this.store = store;
        this.attempt = attempt;
        this.timing = timing;
        this.advertisement = advertisement;
        this.interval = Durations.min(timing.renewInterval().multipliedBy(RENEWALS_PER_CHECK), MAX_INTERVAL);
        // The offset keeps this check from logging in at the same time as the split-brain check.
        this.dueAt = Deadline.after(interval.dividedBy(2), now);
    }

    /** @param locked whether this instance needs a lock that is held by a transaction that it cannot terminate */
    public static List<StoreCheck> ofBothStores(
            ElectionStores stores,
            LeaseStoreType leaseStore,
            BooleanSupplier locked,
            Timing timing,
            Advertisement advertisement,
            long now) {
        // A check is a login and a request, and an election allows one call timeout for each.
        var timeout = timing.callTimeout().multipliedBy(2);
        var calls = stores.calls();
        Attempt lease = callback ->
                calls.check(CallKind.LEASE, timeout, () -> stores.lease().checkAccess(timeout), callback);
        Attempt term = callback -> {
            if (locked.getAsBoolean()) {
                callback.accept(Optional.of("locked"));
            } else {
                calls.check(CallKind.READ_BACK, timeout, stores.terms()::checkAccess, callback);
            }
        };
        return List.of(
                new StoreCheck(Target.LEASE, CallKind.LEASE.store(leaseStore), lease, timing, advertisement, now),
                new StoreCheck(Target.TERM, Store.POSTGRES, term, timing, advertisement, now));
    }

    @Override
    public Deadline dueAt() {
        return dueAt;
    }

    @Override
    public synchronized void run(Role role, long now) {
        if (role instanceof Role.Leader) {
            reset(now);
            return;
        }
        // Schedule an early retry in case this check fails. If it passes, reset() restores the full interval.
        dueAt = Deadline.after(timing.renewInterval(), now);
        if (!inProgress) {
            inProgress = true;
            attempt.start(error -> onResult(error, now));
        }
    }

    private synchronized void onResult(Optional<String> error, long startedAt) {
        inProgress = false;
        if (error.isEmpty()) {
            reset(startedAt);
            return;
        }
        failures = Math.min(failures + 1, FAILURE_THRESHOLD);
        if (failures == FAILURE_THRESHOLD) {
            advertisement.setStoreError(target, Optional.of(StoreError.of(store, error.get())));
        }
    }

    private void reset(long now) {
        failures = 0;
        advertisement.setStoreError(target, Optional.empty());
        dueAt = Deadline.after(interval, now);
    }
}
