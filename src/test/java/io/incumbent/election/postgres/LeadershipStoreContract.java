package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.TermResponse.Cordoned;
import io.incumbent.election.protocol.TermResponse.Granted;
import io.incumbent.election.protocol.TermResponse.Rejected;
import io.incumbent.election.protocol.TermResponse.Reserved;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.protocol.VerifyResponse.Observed;
import java.time.Duration;
import java.util.Optional;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

/** The contract that both the PostgreSQL leadership store and the simulation's fake must satisfy. */
public interface LeadershipStoreContract {

    Bid OUR_BID = new Bid("ours", 1);
    Bid OUR_NEXT_BID = new Bid("ours", 2);
    Bid THEIR_BID = new Bid("theirs", 1);
    Rejected REJECTED_WITHOUT_HOLDER = new Rejected(Optional.empty(), Duration.ZERO);

    /** Returns a store that has never had a leader. */
    LeadershipStoreUnderTest store();

    @Test
    default void firstTermIsOneAndCanBeReadBack() {
        var store = store();
        assertThat(store.readBack()).isEqualTo(new Observed(Optional.empty()));

        var record = claimExpectingGrant(store, OUR_BID, 0);

        assertThat(record.bid()).isEqualTo(OUR_BID);
        assertThat(record.term()).isEqualTo(new Term(1));
        assertThat(store.readBack()).isEqualTo(new Observed(Optional.of(record)));
    }

    @Test
    default void rejectsOtherBidsWithHolderAndRemainingTime() {
        var store = store();
        var record = claimExpectingGrant(store, OUR_BID, 0);
        store.advanceTime(store.ttl().dividedBy(2));

        assertThat(store.claim(THEIR_BID, Term.NONE)).isInstanceOfSatisfying(Rejected.class, rejected -> {
            assertThat(rejected.holder()).contains(record);
            assertThat(rejected.remaining())
                    .isPositive()
                    .isLessThanOrEqualTo(store.ttl().dividedBy(2));
        });
        assertThat(store.renew(THEIR_BID, record.term()))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.holder()).contains(record));
    }

    @Test
    default void repeatedClaimExtendsSameTerm() {
        var store = store();
        var record = claimExpectingGrant(store, OUR_BID, 0);
        store.advanceTime(store.ttl().dividedBy(2));

        assertThat(claimExpectingGrant(store, OUR_BID, 0)).isEqualTo(record);

        store.advanceTime(store.ttl().dividedBy(2));
        assertThat(store.readBack()).isEqualTo(new Observed(Optional.of(record)));
    }

    @Test
    default void repeatedClaimRevivesExpiredTerm() {
        var store = store();
        var record = claimExpectingGrant(store, OUR_BID, 0);
        store.advanceTime(store.ttl().multipliedBy(2));

        assertThat(claimExpectingGrant(store, OUR_BID, 40)).isEqualTo(record);
    }

    @Test
    default void rejectsNewBidFromCurrentHolder() {
        var store = store();
        claimExpectingGrant(store, OUR_BID, 0);

        assertThat(store.claim(OUR_NEXT_BID, Term.NONE)).isInstanceOf(Rejected.class);
    }

    @Test
    default void grantsNextTermImmediatelyAfterRelease() {
        var store = store();
        claimExpectingGrant(store, OUR_BID, 0);

        store.release(OUR_BID);

        assertThat(store.readBack()).isEqualTo(new Observed(Optional.empty()));
        assertThat(claimExpectingGrant(store, THEIR_BID, 0).term()).isEqualTo(new Term(2));
    }

    @Test
    default void expiredTermCanBeClaimedByAnotherInstance() {
        var store = store();
        var record = claimExpectingGrant(store, OUR_BID, 0);

        store.advanceTime(store.ttl());

        assertThat(store.readBack()).isEqualTo(new VerifyResponse.Expired(record));
        assertThat(claimExpectingGrant(store, THEIR_BID, 0).term()).isEqualTo(new Term(2));
    }

    @Test
    default void newTermExceedsHighestTermInEitherStore() {
        var store = store();
        assertThat(claimExpectingGrant(store, OUR_BID, 41).term()).isEqualTo(new Term(42));
        store.release(OUR_BID);

        assertThat(claimExpectingGrant(store, THEIR_BID, 5).term()).isEqualTo(new Term(43));
        store.release(THEIR_BID);

        assertThat(claimExpectingGrant(store, OUR_NEXT_BID, 43).term()).isEqualTo(new Term(44));
    }

    @Test
    default void renewalLastsFullTtl() {
        var store = store();
        var record = claimExpectingGrant(store, OUR_BID, 0);
        store.advanceTime(store.ttl().dividedBy(2));

        assertThat(store.renew(OUR_BID, record.term())).isEqualTo(new Granted(record));

        store.advanceTime(store.ttl().minus(Duration.ofSeconds(1)));
        assertThat(store.readBack()).isEqualTo(new Observed(Optional.of(record)));
    }

    @Test
    default void renewsExpiredTermIfUnclaimed() {
        var store = store();
        var record = claimExpectingGrant(store, OUR_BID, 0);
        store.advanceTime(store.ttl().multipliedBy(100));

        assertThat(store.renew(OUR_BID, record.term())).isEqualTo(new Granted(record));
        assertThat(store.readBack()).isEqualTo(new Observed(Optional.of(record)));
    }

    @Test
    default void rejectsRenewalAfterTakeoverAndReturnsSuccessor() {
        var store = store();
        var oldRecord = claimExpectingGrant(store, OUR_BID, 0);
        store.advanceTime(store.ttl());
        var successor = claimExpectingGrant(store, THEIR_BID, 0);

        assertThat(store.renew(OUR_BID, oldRecord.term()))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.holder()).contains(successor));
        assertThat(store.readBack()).isEqualTo(new Observed(Optional.of(successor)));
    }

    @Test
    default void rejectsRenewalOfWrongOrMissingTerm() {
        var store = store();
        assertThat(store.renew(OUR_BID, new Term(1))).isEqualTo(REJECTED_WITHOUT_HOLDER);
        var record = claimExpectingGrant(store, OUR_BID, 0);

        assertThat(store.renew(OUR_BID, new Term(2)))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.holder()).contains(record));
    }

    @Test
    default void rejectionHasNoHolderWhenThereIsNoLeader() {
        var store = store();
        var record = claimExpectingGrant(store, OUR_BID, 0);
        store.advanceTime(store.ttl());

        assertThat(store.renew(THEIR_BID, record.term())).isEqualTo(REJECTED_WITHOUT_HOLDER);
        store.release(OUR_BID);
        assertThat(store.renew(OUR_BID, record.term())).isEqualTo(REJECTED_WITHOUT_HOLDER);
    }

    @Test
    default void releasedBidIsNotGrantedAgain() {
        var store = store();
        var record = claimExpectingGrant(store, OUR_BID, 0);
        store.release(OUR_BID);

        assertThat(store.claim(OUR_BID, Term.NONE)).isEqualTo(REJECTED_WITHOUT_HOLDER);
        assertThat(store.renew(OUR_BID, record.term())).isEqualTo(REJECTED_WITHOUT_HOLDER);
    }

    @Test
    default void rejectsDelayedClaimOfReleasedBid() {
        var store = store();
        store.release(OUR_BID);

        assertThat(store.claim(OUR_BID, Term.NONE)).isEqualTo(REJECTED_WITHOUT_HOLDER);
        assertThat(claimExpectingGrant(store, OUR_NEXT_BID, 0).term()).isEqualTo(new Term(1));
    }

    @Test
    default void rejectsDelayedClaimOfOlderBid() {
        var store = store();
        store.release(OUR_NEXT_BID);

        assertThat(store.claim(OUR_BID, Term.NONE)).isEqualTo(REJECTED_WITHOUT_HOLDER);
        assertThat(claimExpectingGrant(store, THEIR_BID, 0).term()).isEqualTo(new Term(1));
    }

    @Test
    default void crashReleaseInvalidatesAllBidsOfInstance() {
        var store = store();
        var record = claimExpectingGrant(store, OUR_BID, 0);

        store.releaseCrashed(OUR_BID.instance());

        assertThat(store.renew(OUR_BID, record.term())).isEqualTo(REJECTED_WITHOUT_HOLDER);
        assertThat(store.claim(OUR_NEXT_BID, Term.NONE)).isEqualTo(REJECTED_WITHOUT_HOLDER);
        var successor = claimExpectingGrant(store, THEIR_BID, 0);
        assertThat(successor.term()).isEqualTo(new Term(2));
        store.releaseCrashed(OUR_BID.instance());
        assertThat(store.readBack()).isEqualTo(new Observed(Optional.of(successor)));
    }

    @Test
    default void releaseDoesNotAffectOtherBids() {
        var store = store();
        claimExpectingGrant(store, OUR_BID, 0);
        store.advanceTime(store.ttl());
        var successor = claimExpectingGrant(store, THEIR_BID, 0);

        store.release(OUR_BID);

        assertThat(store.readBack()).isEqualTo(new Observed(Optional.of(successor)));
    }

    @Test
    default void rejectedClaimCapsFarFutureExpiryAtTtl() {
        var store = store();
        var record = claimExpectingGrant(store, OUR_BID, 0);
        store.advanceTime(Duration.ofHours(-1));

        assertThat(claimExpectingRejection(store, THEIR_BID).remaining())
                .isBetween(store.ttl().dividedBy(2), store.ttl());
        assertThat(store.renew(OUR_BID, record.term()))
                .as("renewal by the holder")
                .isEqualTo(new Granted(record));

        store.advanceTime(store.ttl());
        assertThat(claimExpectingGrant(store, THEIR_BID, 0).term()).isEqualTo(new Term(2));
    }

    @Test
    default void readCapsFarFutureExpiryAtTtl() {
        var store = store();
        claimExpectingGrant(store, OUR_BID, 0);
        store.advanceTime(Duration.ofHours(-1));

        assertThat(store.read("follows")).isEqualTo(ReadResponse.HELD);

        store.advanceTime(store.ttl());
        assertThat(store.read("follows")).isEqualTo(ReadResponse.FREE);
        assertThat(claimExpectingGrant(store, THEIR_BID, 0).term()).isEqualTo(new Term(2));
    }

    @Test
    default void grantsReservedTermOnlyToSuccessor() {
        var store = store();
        var record = claimExpectingGrant(store, OUR_BID, 0);
        store.release(OUR_BID, Optional.of(THEIR_BID.instance()));

        assertThat(store.claim(OUR_NEXT_BID, Term.NONE))
                .isInstanceOfSatisfying(
                        Reserved.class,
                        reserved -> assertThat(reserved.remaining())
                                .isPositive()
                                .isLessThanOrEqualTo(Duration.ofSeconds(2)));
        assertThat(store.renew(OUR_BID, record.term())).isEqualTo(REJECTED_WITHOUT_HOLDER);
        assertThat(store.readBack()).isEqualTo(new Observed(Optional.empty()));
        assertThat(claimExpectingGrant(store, THEIR_BID, 0).term()).isEqualTo(new Term(2));
        assertThat(store.claim(OUR_NEXT_BID, Term.NONE)).isInstanceOf(Rejected.class);
    }

    @Test
    default void expiredReservationGivesSuccessorNoPriority() {
        var store = store();
        claimExpectingGrant(store, OUR_BID, 0);
        store.release(OUR_BID, Optional.of(THEIR_BID.instance()));

        store.advanceTime(Duration.ofSeconds(3));
        claimExpectingGrant(store, OUR_NEXT_BID, 0);

        assertThat(store.claim(THEIR_BID, Term.NONE)).isInstanceOf(Rejected.class);
    }

    @Test
    default void ignoresReservationExtendedByClockJump() {
        var store = store();
        claimExpectingGrant(store, OUR_BID, 0);
        store.release(OUR_BID, Optional.of("nobody"));

        store.advanceTime(Duration.ofHours(-1));

        assertThat(claimExpectingGrant(store, THEIR_BID, 0).term()).isEqualTo(new Term(2));
    }

    @Test
    default void readDuringStepDownMarksStandbyAsAvailable() {
        var store = store();
        var term = claimExpectingGrant(store, OUR_BID, 0).term();
        store.read("early");
        assertThat(store.standbys(OUR_BID.instance(), term).confirmed()).isEmpty();
        store.markShuttingDown(OUR_BID.instance());

        store.read("stands");

        assertThat(store.standbys(OUR_BID.instance(), term).confirmed()).containsExactly("stands");
        assertThat(store.standbys(OUR_BID.instance(), new Term(term.number() + 1)))
                .satisfies(other -> {
                    assertThat(other.confirmed()).isEmpty();
                    assertThat(other.alive()).contains("stands");
                });
    }

    @Test
    default void rejectedClaimDuringStepDownMarksStandbyAsAvailable() {
        var store = store();
        var term = claimExpectingGrant(store, OUR_BID, 0).term();
        store.claim(new Bid("early", 1), Term.NONE);
        store.markShuttingDown(OUR_BID.instance());
        assertThat(store.standbys(OUR_BID.instance(), term).confirmed()).isEmpty();

        assertThat(store.claim(THEIR_BID, Term.NONE)).isInstanceOf(TermResponse.Rejected.class);

        assertThat(store.standbys(OUR_BID.instance(), term).confirmed()).containsExactly(THEIR_BID.instance());
    }

    @Test
    default void excludesTerminatingInstanceFromStandbys() {
        var store = store();
        var term = claimExpectingGrant(store, OUR_BID, 0).term();
        store.markShuttingDown(OUR_BID.instance());
        store.standbys(OUR_BID.instance(), term);
        store.read("stands");
        store.read("leaves");
        store.markShuttingDown("leaves");

        store.read("leaves");

        assertThat(store.standbys(OUR_BID.instance(), term).confirmed()).containsExactly("stands");
    }

    /**
     * Maintenance mode must still allow handovers. Otherwise, a rollout, a restart or an unhealthy application would
     * leave the group without a leader until an operator turned maintenance mode off.
     */
    @Test
    default void maintenanceModeBlocksFailoverButNotHandover() {
        var store = store();
        claimExpectingGrant(store, OUR_BID, 0);
        store.setPaused(true);
        store.release(OUR_BID, Optional.of("nobody"));
        store.advanceTime(Duration.ofSeconds(2));
        assertThat(claimExpectingGrant(store, THEIR_BID, 0).term())
                .as("term after the successor failed to take over")
                .isEqualTo(new Term(2));

        store.advanceTime(store.ttl());
        assertThat(store.claim(OUR_NEXT_BID, Term.NONE)).as("expired").isEqualTo(new TermResponse.Paused());
        assertThat(store.renew(THEIR_BID, new Term(2))).isInstanceOf(Granted.class);
        store.releaseCrashed(THEIR_BID.instance());
        store.advanceTime(store.ttl());
        assertThat(store.claim(OUR_NEXT_BID, Term.NONE)).as("crashed").isEqualTo(new TermResponse.Paused());

        store.setPaused(false);
        assertThat(claimExpectingGrant(store, OUR_NEXT_BID, 0).term()).isEqualTo(new Term(3));
    }

    @Test
    default void maintenanceModeLetsHolderClaimAgainAndTellsOtherInstances() {
        var store = store();
        claimExpectingGrant(store, OUR_BID, 0);
        store.setPaused(true);
        assertThat(store.read(THEIR_BID.instance())).isEqualTo(ReadResponse.HELD);

        store.advanceTime(store.ttl());
        assertThat(store.read(THEIR_BID.instance())).isEqualTo(ReadResponse.PAUSED);
        assertThat(store.read(OUR_BID.instance())).isEqualTo(ReadResponse.FREE);
        assertThat(claimExpectingGrant(store, OUR_NEXT_BID, 0).term()).isEqualTo(new Term(2));

        store.release(OUR_NEXT_BID);
        assertThat(store.read(THEIR_BID.instance())).isEqualTo(ReadResponse.FREE);
    }

    @Test
    default void cordonedInstanceCannotClaimTerm() {
        var store = store();
        store.setCordoned(OUR_BID.instance(), true);
        assertThat(store.claim(OUR_BID, Term.NONE)).as("first term").isEqualTo(new Cordoned());

        claimExpectingGrant(store, THEIR_BID, 0);
        store.advanceTime(store.ttl());
        assertThat(store.claim(OUR_BID, Term.NONE)).as("expired").isEqualTo(new Cordoned());

        store.release(THEIR_BID, Optional.of(OUR_BID.instance()));
        assertThat(store.claim(OUR_BID, Term.NONE)).as("named as successor").isEqualTo(new Cordoned());
        assertThat(store.readBack()).isEqualTo(new Observed(Optional.empty()));

        store.setCordoned(OUR_BID.instance(), false);
        assertThat(claimExpectingGrant(store, OUR_NEXT_BID, 0).term()).isEqualTo(new Term(2));
    }

    @Test
    default void cordonedLeaderCanRenewItsTerm() {
        var store = store();
        var record = claimExpectingGrant(store, OUR_BID, 0);

        store.setCordoned(OUR_BID.instance(), true);

        assertThat(store.renew(OUR_BID, record.term())).isEqualTo(new Granted(record));
    }

    private static Rejected claimExpectingRejection(LeadershipStoreUnderTest store, Bid bid) {
        return assertThat(store.claim(bid, Term.NONE))
                .asInstanceOf(InstanceOfAssertFactories.type(Rejected.class))
                .actual();
    }

    private static LeaderRecord claimExpectingGrant(LeadershipStoreUnderTest store, Bid bid, long highestTerm) {
        TermResponse response = store.claim(bid, new Term(highestTerm));
        return assertThat(response)
                .asInstanceOf(InstanceOfAssertFactories.type(Granted.class))
                .actual()
                .record();
    }
}
