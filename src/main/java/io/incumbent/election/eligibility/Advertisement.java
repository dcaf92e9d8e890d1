package io.incumbent.election.eligibility;

import io.incumbent.election.store.Rank;
import io.incumbent.election.store.StoreCalls.Target;
import io.incumbent.election.store.StoreError;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What this instance publishes to the others through its row in PostgreSQL. {@link #storeError} is written only by the
 * periodic {@code PollQuery}, and the remaining values by the other writes to the row. This class is thread-safe.
 */
public final class Advertisement {

    private final Eligibility eligibility;
    private final int priority;
    private final Optional<String> address;
    private final AtomicLong changes = new AtomicLong();
    private volatile Optional<String> handoverMessage = Optional.empty();
    private volatile RideThroughReport rideThrough = RideThroughReport.WITHOUT_REDIS;

    private final Map<Target, StoreError> storeErrors = new EnumMap<>(Target.class);

    public Advertisement(Eligibility eligibility, int priority, Optional<String> address) {
        this.eligibility = eligibility;
        this.priority = priority;
        this.address = address;
    }

    public Eligibility eligibility() {
        return eligibility;
    }

    public String candidacy() {
        return eligibility.candidacy();
    }

    public int priority() {
        return priority;
    }

    /** Returns the URL of this instance's proxy, if it has one. */
    public Optional<String> address() {
        return address;
    }

    public Rank rank() {
        return new Rank(priority, eligibility.backoff().failures());
    }

    /** Returns the handover message that is stored in the row, where a peer that missed the notification finds it. */
    public Optional<String> handoverMessage() {
        return handoverMessage;
    }

    /** Replaces the message, and returns whether it has changed. */
    public synchronized boolean setHandoverMessage(Optional<String> message) {
        boolean changed = !message.equals(handoverMessage);
        if (changed) {
            handoverMessage = message;
            changes.incrementAndGet();
        }
        return changed;
    }

    public RideThroughReport rideThrough() {
        return rideThrough;
    }

    /** @param urgent whether a change needs a write of its own. Otherwise, the next heartbeat or claim includes it. */
    public synchronized void setRideThrough(RideThroughReport report, boolean urgent) {
        boolean changed = !report.equals(rideThrough);
        rideThrough = report;
        if (changed && urgent) {
            changes.incrementAndGet();
        }
    }

    /** Returns why this instance may be unable to take over. It affects only the status and the metrics. */
    public synchronized Optional<StoreError> storeError() {
        return storeErrors.values().stream().findFirst();
    }

    public synchronized void setStoreError(Target checked, Optional<StoreError> error) {
        storeErrors.compute(checked, (_, _) -> error.orElse(null));
    }

    /** Returns a number that increases whenever the row has to be written again. */
    public long version() {
        return eligibility.version() + changes.get();
    }
}
