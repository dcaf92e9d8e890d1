package io.incumbent.election.postgres;

import static io.incumbent.election.postgres.LeadershipStoreContract.OUR_BID;
import static io.incumbent.election.postgres.LeadershipStoreContract.OUR_NEXT_BID;
import static io.incumbent.election.postgres.LeadershipStoreContract.THEIR_BID;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Term;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.TermResponse.Granted;
import io.incumbent.election.protocol.TermResponse.Inherited;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How the PostgreSQL leadership store and the simulation's fake must treat a row from another timeline. */
public interface PromotionContract {

    Term FIRST_TERM = new Term(1);
    Continuity WITNESSED = new Continuity(Optional.of("redis"), 0, Optional.empty());

    LeadershipStoreUnderTest store();

    @Test
    default void renewalAfterPromotionMustNameTimeline() {
        var store = promotedStore();

        var inherited = (Inherited) store.renew(OUR_BID, FIRST_TERM, WITNESSED);

        assertThat(inherited.witness()).contains("redis");
        assertThat(store.renew(OUR_BID, FIRST_TERM, naming(inherited.timeline() + 1)))
                .isEqualTo(inherited);
        assertThat(store.renew(THEIR_BID, FIRST_TERM)).isInstanceOf(TermResponse.Rejected.class);
        assertThat(term(store.renew(OUR_BID, FIRST_TERM, naming(inherited.timeline()))))
                .isEqualTo(1);
        store.release(OUR_BID);
        assertThat(term(store.claim(THEIR_BID, Term.NONE))).isEqualTo(2);
    }

    @Test
    default void claimWaitsOneTtlFromFirstReadEvenAfterRelease() {
        var store = promotedStore();
        store.release(OUR_BID);
        store.advanceTime(store.ttl().multipliedBy(5));

        assertThat(store.read("theirs")).isEqualTo(ReadResponse.INHERITED);
        store.advanceTime(store.ttl().dividedBy(2));
        assertThat(remainingWait(store))
                .isPositive()
                .isLessThanOrEqualTo(store.ttl().dividedBy(2));
        store.advanceTime(store.ttl().dividedBy(2));

        assertThat(store.read("theirs")).isEqualTo(ReadResponse.FREE);
        assertThat(term(store.claim(THEIR_BID, new Term(5)))).isEqualTo(1_000_001);
    }

    @Test
    default void secondPromotionRestartsWaitAndDoublesSkip() {
        var store = storeAfterWait();
        store.promote();

        assertThat(remainingWait(store)).isGreaterThan(store.ttl().dividedBy(2));
        store.advanceTime(store.ttl());

        assertThat(term(store.claim(THEIR_BID, new Term(1_000_007)))).isEqualTo(2_000_001);
    }

    @Test
    default void termInRedisCountsIfItExceedsSkip() {
        assertThat(term(storeAfterWait().claim(THEIR_BID, new Term(5_000_000)))).isEqualTo(5_000_001);
    }

    @Test
    default void claimThatRedisVouchesForNeitherWaitsNorSkips() {
        var store = promotedStore();
        store.release(OUR_BID);

        var inherited = (Inherited) store.claim(THEIR_BID, Term.NONE, WITNESSED);

        assertThat(term(store.claim(THEIR_BID, new Term(5), naming(inherited.timeline()))))
                .isEqualTo(6);
    }

    @Test
    default void claimWithMatchingWitnessMustNameTimelineEvenAfterWait() {
        assertThat(storeAfterWait().claim(THEIR_BID, Term.NONE, WITNESSED)).isInstanceOf(Inherited.class);
    }

    @Test
    default void repeatedClaimDoesNotReviveInheritedTerm() {
        assertThat(storeAfterWait().claim(OUR_BID, Term.NONE)).isInstanceOf(Inherited.class);
    }

    @Test
    default void onlyHolderOfInheritedRowMayClaimInMaintenanceMode() {
        var store = promotedStore();
        store.setPaused(true);
        store.advanceTime(store.ttl());
        assertThat(store.claim(OUR_NEXT_BID, Term.NONE)).isInstanceOf(Inherited.class);
        store.advanceTime(store.ttl());

        assertThat(store.claim(THEIR_BID, Term.NONE)).isEqualTo(new TermResponse.Paused());
        assertThat(term(store.claim(OUR_NEXT_BID, Term.NONE))).isEqualTo(1_000_001);
    }

    @Test
    default void waitLastsNoLongerAfterClockJumpsBack() {
        var store = promotedStore();
        store.release(OUR_BID);
        store.read("theirs");

        store.advanceTime(Duration.ofHours(-1));

        assertThat(remainingWait(store)).isPositive().isLessThanOrEqualTo(store.ttl());
    }

    @Test
    default void noStandbyIsConfirmedUntilInheritedTermIsRenewed() {
        var store = promotedStore();
        store.markShuttingDown("ours");
        store.read("theirs");
        assertThat(store.standbys("ours", FIRST_TERM).confirmed()).isEmpty();

        var inherited = (Inherited) store.renew(OUR_BID, FIRST_TERM);
        store.renew(OUR_BID, FIRST_TERM, naming(inherited.timeline()));

        assertThat(store.standbys("ours", FIRST_TERM).confirmed()).containsExactly("theirs");
    }

    private LeadershipStoreUnderTest promotedStore() {
        var store = store();
        assertThat(term(store.claim(OUR_BID, Term.NONE, WITNESSED))).isEqualTo(1);
        store.promote();
        return store;
    }

    private LeadershipStoreUnderTest storeAfterWait() {
        var store = promotedStore();
        store.read("theirs");
        store.advanceTime(store.ttl());
        return store;
    }

    private static Duration remainingWait(LeadershipStoreUnderTest store) {
        return ((Inherited) store.claim(THEIR_BID, Term.NONE)).remaining();
    }

    private static Continuity naming(long timeline) {
        return new Continuity(WITNESSED.witness(), timeline, Optional.empty());
    }

    private static long term(TermResponse response) {
        assertThat(response).isInstanceOf(Granted.class);
        return ((Granted) response).record().term().number();
    }
}
