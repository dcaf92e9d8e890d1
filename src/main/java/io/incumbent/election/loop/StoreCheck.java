package io.incumbent.election.loop;

import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.election.store.StoreCalls.Store;
import io.incumbent.election.store.StoreCalls.Target;
import io.incumbent.election.store.StoreError;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Tests whether a standby could use a store to take over. A standby's bids do not show that: they reuse open
 * connections, and while there is a leader, they are rejected before they write anything.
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
    private final Eligibility eligibility;
    private final Duration interval;

    private volatile Deadline dueAt;
    private boolean inProgress;
    private int failures;

    StoreCheck(Target target, Store store, Attempt attempt, Timing timing, Eligibility eligibility, long now) {
        this.target = target;
        this.store = store;
        this.attempt = attempt;
        this.timing = timing;
        this.eligibility = eligibility;
        this.interval = ComparableUtils.min(timing.renewInterval().multipliedBy(RENEWALS_PER_CHECK), MAX_INTERVAL);
        // The offset keeps this check from logging in at the same time as the split-brain check.
        this.dueAt = Deadline.after(interval.dividedBy(2), now);
    }

    public static List<StoreCheck> ofBothStores(
            StoreAccess access, LeaseStoreType leaseStore, Timing timing, Eligibility eligibility, long now) {
        var lease = CallKind.LEASE.store(leaseStore);
        return List.of(
                new StoreCheck(Target.LEASE, lease, access::testLease, timing, eligibility, now),
                new StoreCheck(Target.TERM, Store.POSTGRES, access::testTerm, timing, eligibility, now));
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
            eligibility.setStoreError(target, Optional.of(StoreError.of(store, error.get())));
        }
    }

    private void reset(long now) {
        failures = 0;
        eligibility.setStoreError(target, Optional.empty());
        dueAt = Deadline.after(interval, now);
    }
}
