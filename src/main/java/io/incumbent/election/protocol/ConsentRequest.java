package io.incumbent.election.protocol;

import io.incumbent.election.Bid;
import io.incumbent.election.Term;
import java.time.Duration;

/**
 * A leader's request for the standbys' consent to remain the leader while it cannot reach PostgreSQL. The bid and the
 * number together identify the request uniquely.
 *
 * @param number increases with each request of this bid
 * @param firstNumber the number of the first request since the last granted term renewal, which identifies the outage
 * @param ttl the leader's TTL, which is how long a promise must last
 * @param renewInterval the leader's renew interval, which together with the TTL determines when a standby vetoes
 * @param trustedFor the remainder of the leader's validity period, which is used only for status reporting
 */
public record ConsentRequest(
        Bid bid, Term term, long number, long firstNumber, Duration ttl, Duration renewInterval, Duration trustedFor) {

    public boolean isSameOutageAs(ConsentRequest other) {
        return bid.equals(other.bid) && firstNumber == other.firstNumber;
    }
}
