package io.incumbent.election.protocol;

import io.incumbent.platform.time.Deadline;

/**
 * What a leader knows about its latest renewal of the <i>record</i> (the lease or the term) in one store.
 *
 * <p>A leader must <i>yield</i> (let a standby take over) once its validity period has ended, or after a veto. If a
 * store is failing then, the leader reads the record instead of renewing it, to learn when the store responds again.
 */
public sealed interface RenewalState {

    /** The store granted the renewal. */
    record Granted() implements RenewalState {}

    /** The renewal received no usable response, and neither has any read since. */
    record Failed() implements RenewalState {}

    /** The store responds, but has yet to grant a renewal. A store that cannot commit may still serve reads. */
    record Pending() implements RenewalState {}

    /**
     * The store serves reads, but renewals keep failing. A failed renewal may still have extended the record, so the
     * leader lets the record expire, and gives the standbys time to take it, before renewing again.
     *
     * @param expiry when the record expires if the latest renewal took effect
     * @param retryAt the earliest time for the next renewal, which is postponed while the record is held
     */
    record Yielding(Deadline expiry, Deadline retryAt) implements RenewalState {

        /** Postpones the next renewal until every standby has had time to bid, counting from the given time. */
        Yielding deferringToStandbys(long from, Timing timing) {
            var allHaveBidAt = Deadline.after(timing.renewInterval().plus(timing.retryInterval()), from);
            return new Yielding(expiry, retryAt.later(allHaveBidAt));
        }
    }

    default boolean isGranted() {
        return this instanceof Granted;
    }

    default boolean isPending() {
        return this instanceof Pending;
    }

    default boolean isFailing() {
        return this instanceof Failed || this instanceof Yielding;
    }

    /** Returns the state after a failed renewal. */
    default RenewalState afterFailure(boolean mustYield, Timing timing, long now) {
        return switch (this) {
            case Granted _, Failed _ -> new Failed();
            // The store serves reads, so this renewal may have reached it and extended the record.
            case Pending _, Yielding _ -> mustYield ? yielding(timing, now) : new Failed();
        };
    }

    /** A successful read makes a failing renewal {@link Pending}, unless the leader must still wait for standbys. */
    default RenewalState afterRead(ReadResponse response, Timing timing, long now) {
        return switch (this) {
            case Granted _, Pending _ -> this;
            case Yielding yielding
            when response == ReadResponse.HELD && !yielding.expiry().hasPassed(now) ->
                yielding.deferringToStandbys(now, timing); // An unconfirmed renewal may be what holds the record.
            case Yielding(var _, var retryAt) when !retryAt.hasPassed(now) -> this; // The standbys may still bid.
            case Failed _, Yielding _ -> response == ReadResponse.FAILED ? this : new Pending();
        };
    }

    static Yielding yielding(Timing timing, long now) {
        return new Yielding(Deadline.after(timing.ttl(), now), new Deadline(now));
    }
}
