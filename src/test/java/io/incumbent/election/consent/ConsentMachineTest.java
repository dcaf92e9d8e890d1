package io.incumbent.election.consent;

import static io.incumbent.election.protocol.SampleRoles.NOW;
import static io.incumbent.election.protocol.SampleRoles.STANDBY;
import static io.incumbent.election.protocol.SampleRoles.TIMING;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Event.TakeoverResult;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the rules of a standby whose effects the simulation does not isolate. */
class ConsentMachineTest {

    private static final Bid LEADER = new Bid("leader", 1);

    private final ConsentMachine machine = new ConsentMachine(TIMING);
    private ConsentState state = ConsentState.initial(NOW);
    private boolean canTakeOver = true;
    private boolean missesNotifications;

    @Test
    void readsOnlyWhenItMayMissRequest() {
        assertThat(apply(leaseHeld(7), STANDBY, 0)).isEmpty();
        assertThat(apply(termRead(ReadResponse.FAILED), STANDBY, 1)).hasSize(1);
        assertThat(apply(termRead(ReadResponse.HELD), STANDBY, 2)).isEmpty();

        missesNotifications = true;
        assertThat(apply(new Event.Tick(), STANDBY, 3)).hasSize(1);
        assertThat(apply(new Event.Tick(), STANDBY, 10))
                .as("the lease has expired")
                .isEmpty();
    }

    @Test
    void consentsOnlyAfterItsBidHasEnded() {
        apply(request(), SampleRoles.BIDDING, 0);
        assertThat(state.reply()).isEmpty();

        apply(leaseHeld(7), STANDBY, 1);
        apply(request(), STANDBY, 2);
        assertThat(state.reply()).contains(new ConsentReply.Consent("ours", LEADER, 1));
        assertThat(state.promisedUntil()).contains(Deadline.after(TIMING.ttl(), NOW));
    }

    @Test
    void doesNotConsentToSupersededTerm() {
        apply(leaseHeld(8), STANDBY, 0);
        apply(request(), STANDBY, 1);

        assertThat(state.reply()).isEmpty();
        assertThat(state.promisedUntil()).isEmpty();
    }

    @Test
    void forgetsLostTermOnlyAfterItsPromiseHasEnded() {
        apply(request(), STANDBY, 0);
        apply(new Event.StoresAgreed(new Term(5)), STANDBY, 1);
        assertThat(state.highestTerm()).isEqualTo(new Term(7));

        apply(new Event.Tick(), STANDBY, 10);
        apply(new Event.StoresAgreed(new Term(5)), STANDBY, 11);
        assertThat(state.highestTerm()).isEqualTo(new Term(5));
    }

    @Test
    void consentsAfterItsUnverifiedTermWasLost() {
        var record = new LeaderRecord(STANDBY.bid(), new Term(8), "host", Instant.EPOCH);
        apply(new Event.TermResponded(STANDBY.bid(), NOW, new TermResponse.Granted(record)), STANDBY, 0);
        apply(request(), STANDBY, 1);

        assertThat(state.reply()).containsInstanceOf(ConsentReply.Consent.class);
    }

    @Test
    void vetoesOnlyWhileItCanTakeOver() {
        test(TakeoverResult.POSSIBLE, 0);
        test(TakeoverResult.POSSIBLE, 13);
        assertThat(state.reply()).containsInstanceOf(ConsentReply.Consent.class);

        test(TakeoverResult.POSSIBLE, 14);
        assertThat(state.reply()).containsInstanceOf(ConsentReply.Veto.class);
        assertThat(state.promisedUntil()).isPresent();

        canTakeOver = false;
        apply(new Event.Tick(), STANDBY, 15);
        assertThat(state.reply()).containsInstanceOf(ConsentReply.Consent.class);
    }

    @Test
    void onlyLastingRowLockWithdrawsVeto() {
        test(TakeoverResult.POSSIBLE, 0);
        test(TakeoverResult.ROW_LOCKED, 7);
        test(TakeoverResult.POSSIBLE, 14);
        test(TakeoverResult.ROW_LOCKED, 15);
        assertThat(state.reply()).containsInstanceOf(ConsentReply.Veto.class);

        test(TakeoverResult.ROW_LOCKED, 16);
        assertThat(state.reply()).containsInstanceOf(ConsentReply.Consent.class);
    }

    /** Reads a new request, and then completes a test. */
    private void test(TakeoverResult result, int second) {
        apply(request(1 + second), STANDBY, second);
        apply(new Event.TakeoverTested(at(second), result), STANDBY, second);
    }

    private List<ConsentMachine.Call> apply(Event event, Role role, int second) {
        var result = machine.next(
                state, event, new ConsentMachine.Context(role, canTakeOver, missesNotifications, at(second)));
        state = result.state();
        return result.calls();
    }

    private static long at(int second) {
        return NOW + Duration.ofSeconds(second).toNanos();
    }

    private static Event request() {
        return request(1);
    }

    private static Event request(int number) {
        var request = new ConsentRequest(
                LEADER, new Term(7), number, 1, TIMING.ttl(), TIMING.renewInterval(), TIMING.trust());
        return new Event.RequestRead(
                Optional.of(new ConsentMailbox(Optional.of(request), List.of(), Optional.empty())));
    }

    private static Event termRead(ReadResponse response) {
        return new Event.TermRead(STANDBY.bid(), response);
    }

    private static Event leaseHeld(long term) {
        var holder =
                new LeaseHolder(LEADER, Optional.of(new LeaderRecord(LEADER, new Term(term), "host", Instant.EPOCH)));
        return new Event.LeaseResponded(
                STANDBY.bid(), NOW, new LeaseResponse.Rejected(holder, new Term(term), TIMING.ttl(), ""));
    }
}
