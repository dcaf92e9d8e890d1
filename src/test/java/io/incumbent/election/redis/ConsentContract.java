package io.incumbent.election.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.election.store.ConsentStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The behavior of the mailbox, which Redis and its model in the simulation must share. */
public interface ConsentContract {

    Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    Bid LEADER = new Bid("leader", 1, "ab");
    ConsentRequest REQUEST = new ConsentRequest(
            LEADER, new Term(7), 5, 4, Duration.ofSeconds(9), Duration.ofSeconds(3), Duration.ofMillis(4500));

    LeaseUnderTest lease();

    ConsentStore consents();

    @Test
    default void requestLastsOnlyAsLongAsItsGrant() {
        assertThat(consents().request(REQUEST, CALL_TIMEOUT).mailbox().request())
                .isEmpty();
        Runnable renew = () -> lease().acquire(LEADER, LeaseContract.record(LEADER, 7));

        for (var end : List.<Runnable>of(renew, lease()::expire, () -> lease().release(LEADER))) {
            renew.run();
            assertThat(consents().request(REQUEST, CALL_TIMEOUT).mailbox().request())
                    .contains(REQUEST);
            assertThat(mailbox().request()).contains(REQUEST);
            assertThat(mailbox().showsReleaseOf(LEADER)).isFalse();
            end.run();
            assertThat(mailbox().request()).isEmpty();
        }
        assertThat(mailbox().showsReleaseOf(LEADER)).isTrue();
    }

    @Test
    default void rejectsRequestWhileAnotherBidHoldsLease() {
        lease().acquire(new Bid("other", 1), Optional.empty());

        assertThat(consents().request(REQUEST, CALL_TIMEOUT).mailbox().request())
                .isEmpty();
        assertThat(mailbox().request()).isEmpty();
    }

    @Test
    default void keepsLatestReplyOfEachInstanceAndEveryDeparture() {
        var kept = List.<ConsentReply>of(
                new ConsentReply.Veto("a", LEADER, 4),
                new ConsentReply.Consent("a-1", LEADER, 5),
                new ConsentReply.Departure("b"));
        consents().read(Optional.of(new ConsentReply.Consent("a", LEADER, 4)), CALL_TIMEOUT);
        kept.forEach(reply -> consents().read(Optional.of(reply), CALL_TIMEOUT));
        consents().read(Optional.of(new ConsentReply.Consent("b", LEADER, 4)), CALL_TIMEOUT);

        assertThat(mailbox().replies()).containsExactlyInAnyOrderElementsOf(kept);
    }

    private ConsentMailbox mailbox() {
        return consents().read(Optional.empty(), CALL_TIMEOUT);
    }
}
