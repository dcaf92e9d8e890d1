package io.incumbent.election.consent;

import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.time.Deadline;
import java.util.Optional;

/**
 * Decides when a standby reads the mailbox in Redis, which holds the leader's request for consent and the replies. A
 * healthy group needs no reads. Reads, replies and bids share a rate limit of ten requests to Redis per second.
 *
 * @param leaseExpiry when the lease of the last known leader expires. After that, no leader can send a request.
 * @param busyWithBid whether the latest bid failed or won the lease. A failed bid is retried, and a won lease is
 *     renewed or released, so the rate limit leaves no room for reading the mailbox.
 * @param databaseFailing whether this instance's latest read of the term failed
 * @param notified whether a notification has arrived since the latest read
 * @param delayFrom when the delay before the next read starts, which is normally the time of the latest read
 */
record ReadSchedule(
        Deadline leaseExpiry, boolean busyWithBid, boolean databaseFailing, boolean notified, long delayFrom) {

    static ReadSchedule initial(long now) {
        // The delay starts one interval in the past, so that the first read does not have to wait.
        return new ReadSchedule(new Deadline(now), false, false, false, now - Timing.CONSENT_POLL_INTERVAL.toNanos());
    }

    /**
     * Returns when to read next, or empty if there is no reason to.
     *
     * @param hasRequest whether the leader recently requested consent, so another request or a release may follow
     */
    Optional<Deadline> dueAt(boolean hasRequest, boolean missesNotifications, long now) {
        if (notified) {
            return Optional.of(Deadline.after(Timing.CONSENT_POLL_INTERVAL.dividedBy(2), delayFrom));
        }
        boolean mayMissRequest = (databaseFailing || missesNotifications) && !leaseExpiry.hasPassed(now);
        return (hasRequest || mayMissRequest) && !busyWithBid
                ? Optional.of(Deadline.after(Timing.CONSENT_POLL_INTERVAL, delayFrom))
                : Optional.empty();
    }

    ReadSchedule after(Event event, long now) {
        return switch (event) {
            case Event.ConsentRequested() ->
                new ReadSchedule(leaseExpiry, busyWithBid, databaseFailing, /* notified= */ true, delayFrom);
            case Event.TermRead(var _, var response) ->
                new ReadSchedule(leaseExpiry, busyWithBid, response == ReadResponse.FAILED, notified, delayFrom);
            case Event.LeaseResponded responded -> afterBid(responded.response(), now);
            case Event _ -> this;
        };
    }

    /** A new reply is sent immediately. To stay within the rate limit, the next read then waits one more interval. */
    ReadSchedule afterRead(boolean hasNewReply, long now) {
        long nextDelayFrom = hasNewReply ? now + Timing.CONSENT_POLL_INTERVAL.toNanos() : now;
        return new ReadSchedule(leaseExpiry, busyWithBid, databaseFailing, /* notified= */ false, nextDelayFrom);
    }

    private ReadSchedule afterBid(LeaseResponse response, long now) {
        var expiry = switch (response) {
            // Only a holder with a term record is a leader. Any other holder is still a candidate.
            case LeaseResponse.Rejected rejected
            when rejected.holder().record().isPresent() -> Deadline.after(rejected.remaining(), now);
            case LeaseResponse.Rejected _, LeaseResponse.Reserved _, LeaseResponse.Granted _ -> new Deadline(now);
            case LeaseResponse.Failed _ -> leaseExpiry;
        };
        boolean busy = response instanceof LeaseResponse.Granted || response instanceof LeaseResponse.Failed;
        return new ReadSchedule(expiry, busy, databaseFailing, notified, delayFrom);
    }
}
