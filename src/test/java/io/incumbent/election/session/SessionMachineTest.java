package io.incumbent.election.session;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.StopLimit;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkState;
import io.incumbent.election.session.Grant.Ending;
import io.incumbent.election.session.SessionCommand.EndTerm;
import io.incumbent.election.session.SessionCommand.ReportAvailability;
import io.incumbent.election.session.SessionCommand.Send;
import io.incumbent.election.session.SessionMachine.Held;
import io.incumbent.platform.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules for sessions in virtual time. The validity period is 8 s, and the stop timeout is 10 s. */
class SessionMachineTest {

    private static final long A = 1;
    private static final long B = 2;

    private final SessionMachine machine = new SessionMachine("orders", ofSeconds(8), ofSeconds(10));
    private final List<SessionCommand> commands = new ArrayList<>();
    private SessionState state = SessionState.INITIAL;
    private Optional<Held> held = Optional.empty();
    private long now = Long.MAX_VALUE - 1_000; // The clock wraps around during the test.

    /** Applies an event, and returns the lines that are sent, each with the number of its session. */
    private List<String> on(SessionEvent event) {
        var step = machine.step(state, event, held, now);
        state = step.state();
        commands.addAll(step.commands());
        return step.commands().stream()
                .flatMap(command -> command instanceof Send(long id, var response)
                        ? Stream.of(id + " " + response.line())
                        : Stream.empty())
                .toList();
    }

    private List<String> send(long session, String line) {
        return on(new SessionEvent.Received(session, Request.parse(line)));
    }

    private List<String> renew(long term) {
        held = Optional.of(new Held(new Term(term), Deadline.after(ofSeconds(8), now)));
        return on(new SessionEvent.Tick());
    }

    private void elapse(int seconds) {
        now += ofSeconds(seconds).toNanos();
        on(new SessionEvent.Tick());
    }

    private void attach(long session) {
        assertThat(send(session, "ATTACH 1"))
                .containsExactly(session + " ATTACHED 1 8000 orders failures stop-timeout=10000 strict closing tasks");
        assertThat(send(session, "IDLE")).containsExactly(session + " WAIT");
    }

    private void activateA() {
        attach(A);
        renew(7);
        assertThat(send(A, "IDLE")).containsExactly("1 RUN 7 8000");
        commands.clear();
    }

    private static EndTerm endTerm(Ending cause) {
        return new EndTerm(new Term(7), cause);
    }

    @Test
    void instanceIsEligibleOnlyWhileASessionKeepsAsking() {
        send(A, "ATTACH 1");
        assertThat(state.available()).isFalse();

        send(A, "IDLE");
        assertThat(state.available()).isTrue();
        assertThat(machine.wakeAt(state, held)).contains(Deadline.after(ofSeconds(4), now));

        elapse(4);
        assertThat(commands).endsWith(new ReportAvailability(false));
    }

    @Test
    void termGoesToTheFirstSessionThatAsksAndToNoOther() {
        attach(A);
        attach(B);

        assertThat(renew(7)).containsExactly("1 WAKE", "2 WAKE");
        assertThat(send(B, "IDLE")).containsExactly("2 RUN 7 8000");
        assertThat(send(A, "IDLE")).containsExactly("1 WAIT");
        assertThat(send(A, "WORKING 7")).containsExactly("1 STOP 7 0");
    }

    @Test
    void closedConnectionEndsTheTermAndAWaitingWorkerGetsOnlyTheNextOne() {
        activateA();
        attach(B);

        on(new SessionEvent.ClosedByClient(A));

        assertThat(state.isActive()).isFalse();
        assertThat(commands).endsWith(endTerm(Ending.DISCONNECTED));
        assertThat(send(B, "IDLE")).containsExactly("2 WAIT");
        elapse(1);
        assertThat(renew(8)).containsExactly("2 WAKE");
        assertThat(send(B, "IDLE")).containsExactly("2 RUN 8 8000");
    }

    @Test
    void connectionThatTheInstanceClosedProvesNothing() {
        activateA();

        assertThat(send(A, "HELLO")).singleElement().asString().startsWith("1 ERROR expected IDLE");
        on(new SessionEvent.ClosedByClient(A));
        elapse(7);
        assertThat(state.isActive()).isTrue();

        elapse(1);
        assertThat(commands).endsWith(new ReportAvailability(false), endTerm(Ending.OVERRAN));
    }

    @Test
    void frozenSessionLosesItsTermAtItsDeadlineAndCannotReviveIt() {
        activateA();
        elapse(3);
        assertThat(renew(7)).containsExactly("1 WAKE");
        now += ofSeconds(5).toNanos();

        assertThat(send(A, "WORKING 7")).containsExactly("1 STOP 7 0");
        assertThat(commands).contains(endTerm(Ending.OVERRAN));
        assertThat(failures()).containsExactly(WorkFailure.Cause.UNRESPONSIVE);
        assertThat(send(A, "IDLE")).containsExactly("1 WAIT");
    }

    @Test
    void handoverDoesNotHideThatTheSessionIsFrozen() {
        activateA();
        elapse(3);
        renew(7);

        on(new SessionEvent.DrainRequested(StopLimit.WAIT));
        elapse(5);

        assertThat(failures()).containsExactly(WorkFailure.Cause.UNRESPONSIVE);
    }

    @Test
    void revokedValidityPeriodStopsTheWorkImmediately() {
        activateA();
        elapse(1);
        held = Optional.of(new Held(new Term(7), new Deadline(now)));

        assertThat(on(new SessionEvent.Tick())).containsExactly("1 WAKE");
        assertThat(send(A, "WORKING 7")).containsExactly("1 STOP 7 0");
    }

    @Test
    void enforcedDrainExtendsTheDeadlineForTheStopTimeoutAndThenWaitsItOut() {
        activateA();

        assertThat(on(new SessionEvent.DrainRequested(StopLimit.ENFORCE))).containsExactly("1 WAKE");
        for (int i = 0; i < 3; i++) {
            elapse(3);
            renew(7);
            assertThat(send(A, "STOPPING 7")).containsExactly("1 STOP 7 8000");
        }
        elapse(3);
        assertThat(renew(7)).isEmpty();
        assertThat(send(A, "STOPPING 7")).containsExactly("1 STOP 7 5000");
        elapse(4);
        assertThat(state.isActive()).isTrue();
        elapse(1);
        assertThat(state.isActive()).isFalse();
    }

    @Test
    void stopThatTheClientBeganIsExtendedAndThenInterrupted() {
        activateA();
        for (int seconds = 0; seconds < 40; seconds += 3) {
            assertThat(send(A, "STOPPING 7")).containsExactly("1 STOP 7 8000" + (seconds < 18 ? "" : " interrupt"));
            elapse(3);
            renew(7);
        }
    }

    @Test
    void confirmedSessionAloneResumesAfterAnAbandonedHandover() {
        activateA();
        attach(B);
        on(new SessionEvent.DrainRequested(StopLimit.ENFORCE));

        assertThat(send(A, "IDLE")).containsExactly("1 WAIT");
        assertThat(state.isActive()).isFalse();
        assertThat(on(new SessionEvent.Resumed())).containsExactly("1 WAKE");
        assertThat(send(B, "IDLE")).containsExactly("2 WAIT");
        assertThat(send(A, "IDLE")).containsExactly("1 RUN 7 8000");
    }

    @Test
    void confirmedSessionResumesWhenTheStoresRecover() {
        activateA();
        elapse(6);

        assertThat(send(A, "IDLE")).as("only a quarter of the period is left").containsExactly("1 WAIT");
        elapse(3);
        assertThat(renew(7)).containsExactly("1 WAKE");
        assertThat(send(A, "IDLE")).containsExactly("1 RUN 7 8000");
    }

    @Test
    void sessionOfALostTermIsStoppedButCountsAsWorkingUntilItConfirms() {
        activateA();
        held = Optional.empty();

        assertThat(on(new SessionEvent.Tick())).containsExactly("1 WAKE");
        assertThat(send(A, "WORKING 7")).containsExactly("1 STOP 7 0");
        assertThat(state.isActive()).isTrue();
        assertThat(state.available()).isFalse();

        send(A, "IDLE");
        assertThat(state.available()).isTrue();
    }

    @Test
    void termThatNoSessionTakesIsEndedAndTheRequestIsRepeated() {
        attach(A);
        on(new SessionEvent.ClosedByClient(A));

        renew(7);
        elapse(8);

        assertThat(commands)
                .filteredOn(EndTerm.class::isInstance)
                .containsExactly(endTerm(Ending.UNRESPONSIVE), endTerm(Ending.UNRESPONSIVE));
    }

    private List<WorkFailure.Cause> failures() {
        return commands.stream()
                .flatMap(command -> command instanceof SessionCommand.ReportFailure(var failure)
                        ? Stream.of(failure.cause())
                        : Stream.empty())
                .toList();
    }

    @Test
    void failedSessionGivesUpItsTermAndRemainsACandidate() {
        activateA();

        assertThat(send(A, "FAILED 7")).containsExactly("1 WAIT");
        assertThat(commands).endsWith(endTerm(Ending.FAILED));
        assertThat(state.available()).isTrue();
        elapse(1);
        assertThat(send(A, "FAILED 7")).containsExactly("1 WAIT");
        assertThat(send(A, "IDLE")).containsExactly("1 WAIT");
        assertThat(failures()).containsExactly(WorkFailure.Cause.REPORTED);
        assertThat(renew(8)).containsExactly("1 WAKE");
    }

    @ParameterizedTest
    @CsvSource({"IDLE, CLOSED", "IDLE strict, DISCONNECTED"})
    void onlyTheCloseOfAStrictSessionIsCertainlyACrash(String request, WorkFailure.Cause cause) {
        attach(A);
        renew(7);
        send(A, request);
        send(A, "WORKING 7");

        on(new SessionEvent.ClosedByClient(A));

        assertThat(failures()).containsExactly(cause);
    }

    @Test
    void failureCountsWhileTheWorkIsStillStopping() {
        activateA();

        assertThat(send(A, "FAILING 7")).containsExactly("1 STOP 7 8000");
        assertThat(failures()).containsExactly(WorkFailure.Cause.REPORTED);
        assertThat(state.work()).isEqualTo(WorkState.STOPPING);
    }

    @Test
    void failureOfAnotherSessionOrTermEndsNothing() {
        activateA();
        attach(B);

        send(B, "FAILED 7");
        send(A, "FAILED 6");

        assertThat(state.isActive()).isTrue();
        assertThat(failures()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"IDLE, 7", "FAILED 7, 8"})
    void workStartsAtMostOncePerSecond(String end, long nextTerm) {
        activateA();
        send(A, end);
        renew(nextTerm);

        assertThat(send(A, "IDLE")).containsExactly("1 WAIT");
        assertThat(machine.wakeAt(state, held)).contains(Deadline.after(ofSeconds(1), now));
        elapse(1);
        assertThat(commands).endsWith(new Send(A, new Response.Wake()));
        assertThat(send(A, "IDLE")).containsExactly("1 RUN " + nextTerm + " 7000");
    }

    @ParameterizedTest
    @CsvSource({"nothing, 1", "announcement, 0", "handover, 0", "outage, 0"})
    void closedConnectionIsAFailureUnlessAStopHadBegun(String before, int expected) {
        activateA();
        switch (before) {
            case "announcement" -> send(A, "STOPPING 7");
            case "handover" -> on(new SessionEvent.DrainRequested(StopLimit.ENFORCE));
            case "outage" -> elapse(6);
            default -> {}
        }
        on(new SessionEvent.ClosedByClient(A));

        assertThat(failures()).hasSize(expected);
    }

    @Test
    void failbackExtendsTheDeadlineUntilAnotherHandoverEnforcesTheLimit() {
        activateA();
        on(new SessionEvent.DrainRequested(StopLimit.WAIT));
        for (int seconds = 3; seconds < 40; seconds += 3) {
            elapse(3);
            renew(7);
            assertThat(send(A, "STOPPING 7")).containsExactly("1 STOP 7 8000");
            assertThat(state.work()).isEqualTo(seconds < 10 ? WorkState.STOPPING : WorkState.OVERDUE);
        }

        on(new SessionEvent.Resumed());
        elapse(3);
        renew(7);
        assertThat(send(A, "STOPPING 7")).as("after a rejected command").containsExactly("1 STOP 7 8000");

        on(new SessionEvent.DrainRequested(StopLimit.ENFORCE));
        elapse(3);
        renew(7);
        assertThat(send(A, "STOPPING 7")).containsExactly("1 STOP 7 5000");
    }

    @ParameterizedTest
    @CsvSource({
        "ATTACH 2, protocol version 2 is not supported",
        "IDLE, expected ATTACH 1",
        "GET / HTTP/1.1, expected ATTACH 1",
        "ATTACH 99999999999999999999, expected ATTACH 1"
    })
    void rejectsAnInvalidFirstRequest(String line, String message) {
        assertThat(send(A, line)).singleElement().asString().startsWith("1 ERROR " + message);
        assertThat(commands).endsWith(new SessionCommand.Close(A));
    }
}
