package io.incumbent.election.protocol;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import java.util.Optional;

/** The response to {@link Command.Verify}, which is read on a new connection to the primary. */
public sealed interface VerifyResponse {

    /** The primary responded. The holder is the current leader, or empty if there is none. */
    record Observed(Optional<LeaderRecord> holder) implements VerifyResponse {}

    /** The latest term has expired but has not been released. Its holder can renew it, and may be riding through. */
    record Expired(LeaderRecord record) implements VerifyResponse {}

    /** There was no response, or it came from a PostgreSQL replica. */
    record Failed() implements VerifyResponse {}

    /**
     * Returns what the primary reported, or empty if it did not respond. An expired term counts as held if it belongs
     * to the expected bid, because it does not contradict that bid.
     */
    default Optional<Observed> expecting(Optional<Bid> expected) {
        return switch (this) {
            case Observed observed -> Optional.of(observed);
            case Expired(var record) ->
                Optional.of(new Observed(expected.filter(record.bid()::equals).map(_ -> record)));
            case Failed() -> Optional.empty();
        };
    }
}
