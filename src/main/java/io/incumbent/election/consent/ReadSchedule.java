package io.incumbent.election.consent;

import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.time.Deadline;
import java.util.Optional;

/**
 * What determines when a standby reads the mailbox. In a healthy group, it never does.
 *
 * @param leaseExpiry when the lease of the last known leader expires. Without a leader, there can be no request.
 * @param retryingBids whether the latest bid failed or won the lease. Either is followed by more requests to Redis,
 *     which leave no room within the rate limit for reading the mailbox.
 * @param databaseFailing whether this instance's latest read of the term failed
 * @param notified whether a notification has arrived since the latest read
 * @param lastReadAt the time from which the delay before the next read counts
 */
record ReadSchedule(
        Deadline leaseExpiry, boolean retryingBids, boolean databaseFailing, boolean notified, long lastReadAt) {

    static ReadSchedule initial(long now) {
        return new ReadSchedule(new Deadline(now), false, false, false, now - Timing.CONSENT_POLL_INTERVAL.toNanos());
    }

    /**
     * Returns when to read next, or empty if there is no reason to.
     *
     * @param hasRequest whether the leader has asked recently, so that another request or a release may follow
     */
    Optional<Deadline> dueAt(boolean hasRequest, boolean missesNotifications, long now) {
        if (notified) {
            return Optional.of(Deadline.after(Timing.CONSENT_POLL_INTERVAL.dividedBy(2), lastReadAt));
        }
        boolean mayMissRequest = (databaseFailing || missesNotifications) && !leaseExpiry.hasPassed(now);
        return (hasRequest || mayMissRequest) && !retryingBids
                ? Optional.of(Deadline.after(Timing.CONSENT_POLL_INTERVAL, lastReadAt))
                : Optional.empty();
    }

    ReadSchedule after(Event event, long now) {
        return switch (event) {
            case Event.ConsentRequested() ->
                new ReadSchedule(leaseExpiry, retryingBids, databaseFailing, /* notified= */ true, lastReadAt);
            case Event.TermRead(var _, var response) ->
                new ReadSchedule(leaseExpiry, retryingBids, response == ReadResponse.FAILED, notified, lastReadAt);
            case Event.LeaseResponded responded -> afterBid(responded.response(), now);
            case Event _ -> this;
        };
    }

    /** A new reply is sent without a delay, so it takes the place of the next read. This limits the request rate. */
    ReadSchedule afterRead(boolean hasNewReply, long now) {
        long countedAt = hasNewReply ? now + Timing.CONSENT_POLL_INTERVAL.toNanos() : now;
        return new ReadSchedule(leaseExpiry, retryingBids, databaseFailing, /* notified= */ false, countedAt);
    }

    private ReadSchedule afterBid(LeaseResponse response, long now) {
        var expiry =
                switch (response) {
                    case LeaseResponse.Rejected rejected
                    when rejected.holder().record().isPresent() -> Deadline.after(rejected.remaining(), now);
                    case LeaseResponse.Rejected _, LeaseResponse.Reserved _, LeaseResponse.Granted _ ->
                        new Deadline(now);
                    case LeaseResponse.Failed _ -> leaseExpiry;
                };
        boolean retrying = response instanceof LeaseResponse.Granted || response instanceof LeaseResponse.Failed;
        return new ReadSchedule(expiry, retrying, databaseFailing, notified, lastReadAt);
    }
}
