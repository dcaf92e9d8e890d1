package io.incumbent.election.eligibility;

import io.incumbent.election.WorkKind;
import io.incumbent.election.store.GroupWork;
import io.incumbent.election.store.Rank;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What this instance publishes to the others through its row in PostgreSQL. This class is thread-safe.
 */
public final class Advertisement {

    private final Eligibility eligibility;
    private final int priority;
    private final WorkKind workKind;
    private final Optional<String> address;
    private final AtomicLong changes = new AtomicLong();
    private volatile Optional<String> handoverMessage = Optional.empty();
    private volatile RideThroughReport rideThrough = RideThroughReport.WITHOUT_REDIS;

    public Advertisement(Eligibility eligibility, int priority, WorkKind workKind, Optional<String> address) {
        this.eligibility = eligibility;
        this.priority = priority;
        this.workKind = workKind;
        this.address = address;
    }

    public Eligibility eligibility() {
        return eligibility;
    }

    public String candidacy() {
        return eligibility.current().code();
    }

    public int priority() {
        return priority;
    }

    public WorkKind workKind() {
        return workKind;
    }

    /** Returns the URL of this instance's proxy, if it has one. */
    public Optional<String> address() {
        return address;
    }

    public Rank rank(GroupWork group) {
        return new Rank(priority, eligibility.backoff().failures(), group.selfLacksWork());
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

    /** Returns a number that increases whenever the row has to be written again. */
    public long version() {
        return eligibility.version() + changes.get();
    }
}
