package io.incumbent.election.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.StopLimit;
import io.incumbent.election.Term;
import io.incumbent.election.handover.HandoverCommand.DrainWork;
import io.incumbent.election.handover.HandoverCommand.ListStandbys;
import io.incumbent.election.handover.HandoverCommand.LogAwaitingStandby;
import io.incumbent.election.handover.HandoverCommand.LogLongWait;
import io.incumbent.election.handover.HandoverCommand.LogTimeout;
import io.incumbent.election.handover.HandoverCommand.MarkShuttingDown;
import io.incumbent.election.handover.HandoverCommand.MarkSteppingDown;
import io.incumbent.election.handover.HandoverCommand.PrepareClaim;
import io.incumbent.election.handover.HandoverCommand.Publish;
import io.incumbent.election.handover.HandoverCommand.Reply;
import io.incumbent.election.handover.HandoverCommand.Resend;
import io.incumbent.election.handover.HandoverCommand.ResumeWork;
import io.incumbent.election.handover.HandoverCommand.StepDown;
import io.incumbent.election.handover.HandoverCommand.StopElection;
import io.incumbent.election.handover.HandoverCommand.WriteHeartbeat;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Renewals;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.GroupWork;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.Notification.HandoverMessage;
import io.incumbent.election.store.Notification.HandoverMessage.Kind;
import io.incumbent.election.store.Poll.ActiveCommands;
import io.incumbent.election.store.TermStore.Standbys;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the decisions of the handover in virtual time. */
class HandoverMachineTest {

    static final Timing TIMING =
            new Timing(seconds(10), seconds(3), seconds(1), seconds(1), seconds(2), Timing.RedisOutage.STEP_DOWN);

    /** Close to overflow, so that the deadlines wrap around. */
    private static final long START = Long.MAX_VALUE - 100_000_000;

    private static final Deadline FAR = Deadline.after(Duration.ofDays(1), START);
    private static final Bid BID = new Bid("self", 1);
    private static final Term TERM = new Term(7);
    private static final HandoverMessage NOMINATION = message(Kind.NOMINATED, "self", 2);
    private static final Role.Leader LEADER = leader(TERM, FAR);
    private static final Role STANDBY = new Role.Standby(BID, FAR, FAR, Optional.empty(), 0);
    private static final Role BIDDING = new Role.Bidding(BID, FAR, Optional.empty(), false, FAR, 0);
    private static final Role STOPPED = new Role.Stopped(BID);
    private static final StepDownRequest OPERATOR =
            StepDownRequest.fromCommand(new ActiveCommands.StepDown(1, TERM, Optional.empty(), false, false));
    private static final StepDownRequest FORCED =
            StepDownRequest.fromCommand(new ActiveCommands.StepDown(2, TERM, Optional.empty(), false, true));
    private static final DrainWork DRAIN = new DrainWork(StopLimit.INTERRUPT);
    private static final StepDownRequest SHUTDOWN = StepDownRequest.shutdown(Duration.ZERO, Optional.empty());
    private static final StepDownRequest PATIENT_SHUTDOWN =
            StepDownRequest.shutdown(Duration.ZERO, Optional.of(seconds(60)));

    private HandoverMachine machine = new HandoverMachine("self", TIMING, Duration.ZERO);
    private HandoverState state = HandoverState.initial(LEADER);
    private long now = START;

    @Test
    void operatorHandoverDrainsNominatesStepsDownAndResumes() {
        assertThat(request(1, OPERATOR)).containsExactly(new MarkSteppingDown(true), new ListStandbys(TERM, now));
        assertThat(listed("a")).containsExactly(new Publish(message(Kind.PREPARE, "a", 1)));
        assertThat(reply(Kind.PREPARED)).containsExactly(DRAIN);
        assertThat(drained()).containsExactly(new Publish(message(Kind.NOMINATED, "a", 2)));
        assertThat(accepted("a")).containsExactly(stepDown(EndReason.STEPPED_DOWN, Optional.of("a")));
        assertThat(become(STANDBY)).containsExactly(new ResumeWork(), new MarkSteppingDown(false), success(1));
        assertThat(now).isEqualTo(START);
    }

    @Test
    void shutdownWaitsForDelayAndLeavesWithoutResuming() {
        assertThat(request(1, StepDownRequest.shutdown(seconds(2), Optional.empty())))
                .containsExactly(new MarkShuttingDown(), new MarkSteppingDown(true));
        assertThat(elapse(seconds(2))).containsExactly(new ListStandbys(TERM, now));
        listed("a");
        reply(Kind.PREPARED);
        drained();
        assertThat(accepted("a"))
                .containsExactly(new StepDown(new Event.StopRequested(Optional.of("a")), Optional.of("a")));
        assertThat(become(STOPPED)).containsExactly(new StopElection(), new WriteHeartbeat());
        assertThat(send(new HandoverEvent.HeartbeatWritten())).containsExactly(success(1));
        assertThat(send(new HandoverEvent.LeaveRequested(2)))
                .containsExactly(new MarkShuttingDown(), new Reply(2, false, Optional.empty()));
    }

    @Test
    void failedQueryDoesNotRejectStepDown() {
        assertFailedQueryIsRepeated(OPERATOR);
    }

    @Test
    void failedQueryDoesNotEndSearchDuringShutdown() {
        assertFailedQueryIsRepeated(SHUTDOWN);
    }

    private void assertFailedQueryIsRepeated(StepDownRequest request) {
        request(1, request);
        assertThat(send(new HandoverEvent.StandbysListed(now, Optional.empty())))
                .containsExactly(new Publish(new Notification.StepDownAnnounced(BID)));
        assertThat(elapse(Duration.ofMillis(75))).containsExactly(new ListStandbys(TERM, now));
        assertThat(listed("a")).containsExactly(new Publish(message(Kind.PREPARE, "a", 1)));
    }

    @Test
    void rejectsStepDownIfNoQuerySucceedsBeforeDeadline() {
        request(1, OPERATOR);
        assertThat(elapse(seconds(7)))
                .doesNotContain(DRAIN)
                .endsWith(failure(1, "PostgreSQL did not respond to the query for standbys"));
    }

    @Test
    void ignoresResponseToEarlierQuery() {
        request(1, OPERATOR);
        elapse(seconds(3));
        assertThat(send(new HandoverEvent.StandbysListed(
                        START, Optional.of(new Standbys(List.of(), List.of(), Map.of(), Map.of(), GroupWork.UNKNOWN)))))
                .isEmpty();
    }

    @Test
    void onlyInstanceRejectsStepDownImmediately() {
        request(1, OPERATOR);
        assertThat(listed()).containsExactly(new MarkSteppingDown(false), failure(1, "no standby responded"));
    }

    @Test
    void transferIgnoresOtherStandbys() {
        request(1, StepDownRequest.fromCommand(new ActiveCommands.StepDown(1, TERM, Optional.of("b"), false, false)));
        assertThat(listed("a")).endsWith(failure(1, "b did not confirm that it is available as a standby"));
    }

    @Test
    void shutdownReportsLongSearchOnceAndStepsDownAtDeadline() {
        request(1, PATIENT_SHUTDOWN);
        var commands = new ArrayList<HandoverCommand>();
        while (state.phase() instanceof Phase.Querying) {
            listed();
            commands.addAll(elapse(state.phase().wakeAt().orElseThrow().remaining(now)));
        }
        assertThat(commands)
                .containsOnlyOnce(new LogAwaitingStandby(seconds(60)))
                .endsWith(DRAIN);
        assertThat(now - START).isEqualTo(seconds(60).toNanos());
    }

    @Test
    void secondSignalEndsSearch() {
        request(1, PATIENT_SHUTDOWN);
        listed();
        assertThat(send(new HandoverEvent.WaitsCanceled())).containsExactly(DRAIN);
    }

    @Test
    void secondSignalEndsDelayButNotDrain() {
        request(1, StepDownRequest.shutdown(seconds(30), Optional.empty()));
        assertThat(send(new HandoverEvent.WaitsCanceled())).containsExactly(DRAIN);
        assertThat(elapse(seconds(600))).singleElement().isInstanceOf(LogLongWait.class);
        assertThat(drained()).containsExactly(new StepDown(new Event.StopRequested(), Optional.empty()));
    }

    @Test
    void failedDrainKeepsLeadership() {
        request(1, OPERATOR);
        listed("a");
        reply(Kind.PREPARED);
        assertThat(send(new HandoverEvent.DrainFinished(false)))
                .containsExactly(
                        new ResumeWork(),
                        new MarkSteppingDown(false),
                        failure(1, "the work in progress could not be drained"));
    }

    @Test
    void failedNominationResumesWorkAndTriesAnotherStandby() {
        nominate();

        assertThat(elapse(Duration.ofMillis(200))).containsExactly(new Resend(message(Kind.NOMINATED, "a", 2)));
        assertThat(elapse(Duration.ofMillis(1_800))).endsWith(new ResumeWork(), new ListStandbys(TERM, now));
        assertThat(listed("a", "b")).containsExactly(new Publish(message(Kind.PREPARE, "b", 3)));
        assertThat(notified(message(Kind.ACCEPTED, "a", 2))).isEmpty();
    }

    @Test
    void rejectsStepDownIfOnlyStandbyDoesNotAccept() {
        nominate();
        elapse(machine.acceptanceTimeout());

        assertThat(listed("a")).endsWith(failure(1, "a did not respond"));
    }

    @Test
    void replyToEarlierNominationDoesNotCount() {
        nominate();
        reply(Kind.DECLINED);
        listed("a");
        request(2, OPERATOR);
        listed("a");
        reply(Kind.PREPARED);
        drained();

        assertThat(notified(message(Kind.ACCEPTED, "a", 2))).isEmpty();
        assertThat(notified(message(Kind.READY, "a", 2))).isEmpty();
        assertThat(notified(message(Kind.ACCEPTED, "a", 0))).isEmpty();
        assertThat(notified(message(Kind.ACCEPTED, "a", 4))).singleElement().isInstanceOf(StepDown.class);
    }

    @Test
    void nomineeRepliesOnceToBacklogOfRepeatedRequests() {
        become(STANDBY);
        notified(NOMINATION);
        send(new HandoverEvent.ClaimPrepared(NOMINATION, true));
        var resend = new Resend(NOMINATION.reply(Kind.ACCEPTED));

        assertThat(notified(NOMINATION)).containsExactly(resend);
        assertThat(notified(NOMINATION)).isEmpty();
        elapse(HandoverMachine.RESEND_INTERVAL);
        assertThat(notified(NOMINATION)).containsExactly(resend);
    }

    @Test
    void readinessReportMayOvertakeAcceptance() {
        machine = new HandoverMachine("self", TIMING, seconds(2));
        nominate();

        assertThat(notified(new HandoverMessage(Kind.READY, "a", new Term(6), 2)))
                .isEmpty();
        assertThat(reply(Kind.READY)).containsExactly(stepDown(EndReason.STEPPED_DOWN, Optional.of("a")));
    }

    @Test
    void stepsDownIfSuccessorIsNeverProbed() {
        machine = new HandoverMachine("self", TIMING, seconds(2));
        nominate();
        assertThat(accepted("a")).isEmpty();
        var waiting = state.phase();
        assertThat(elapse(seconds(2)))
                .containsExactly(new LogTimeout(waiting), stepDown(EndReason.STEPPED_DOWN, Optional.of("a")));
    }

    @Test
    void losingLeadershipEndsNominationAndResumesWork() {
        nominate();
        assertThat(become(STANDBY)).containsExactly(new ResumeWork(), new MarkSteppingDown(false), success(1));
    }

    @Test
    void queuedRequestsStartAfterCurrentOne() {
        nominate();
        assertThat(request(2, StepDownRequest.failing(TERM, EndReason.UNHEALTHY)))
                .isEmpty();
        assertThat(request(3, SHUTDOWN)).containsExactly(new MarkShuttingDown());
        accepted("a");
        assertThat(become(STANDBY)).containsSubsequence(new ResumeWork(), success(1), success(2), DRAIN);
        drained();
        become(STOPPED);
        assertThat(send(new HandoverEvent.HeartbeatWritten())).containsExactly(success(3));
    }

    @Test
    void commandForEarlierTermHasNoEffect() {
        become(leader(new Term(8), FAR));
        assertThat(request(1, OPERATOR)).containsExactly(new Reply(1, false, Optional.empty()));
    }

    /** Otherwise the next renewal would restore a leader whose program is not running. */
    @Test
    void programExitEndsTermWhoseValidityHasLapsed() {
        become(leader(TERM, new Deadline(now)));
        assertThat(request(1, StepDownRequest.exited(TERM))).endsWith(new DrainWork(StopLimit.ENFORCE));
        assertThat(drained()).containsExactly(stepDown(EndReason.EXITED, Optional.empty()));
    }

    @Test
    void endOfSessionReleasesTermWithoutSuccessor() {
        assertThat(request(1, StepDownRequest.sessionEnded(TERM, EndReason.DETACHED)))
                .endsWith(new DrainWork(StopLimit.ENFORCE));
        assertThat(drained()).containsExactly(stepDown(EndReason.DETACHED, Optional.empty()));
    }

    @Test
    void endOfSessionCutsTheStepDownDelayShort() {
        request(1, StepDownRequest.shutdown(seconds(60), Optional.empty()));

        assertThat(request(2, StepDownRequest.sessionEnded(TERM, EndReason.DETACHED)))
                .containsExactly(DRAIN);
    }

    @Test
    void shutdownCompletesEvenIfElectionLoopAndPostgresAreStuck() {
        request(1, SHUTDOWN);
        listed();
        drained();
        var commands = elapse(seconds(17));
        assertThat(commands).filteredOn(LogTimeout.class::isInstance).hasSize(3);
        assertThat(commands).endsWith(failure(1, "the election loop did not stop in time"));
    }

    @Test
    void leavingAbandonsHandoverAndRepliesToAllRequests() {
        nominate();
        assertThat(send(new HandoverEvent.LeaveRequested(2)))
                .containsExactly(new MarkShuttingDown(), new StopElection());
        assertThat(accepted("a")).isEmpty();
        become(STOPPED);
        assertThat(send(new HandoverEvent.HeartbeatWritten())).containsExactly(success(1), success(2));
    }

    @Test
    void nomineeTakesOverBeforeItShutsDown() {
        acceptNomination();
        assertThat(request(1, SHUTDOWN)).containsExactly(new MarkShuttingDown());
        assertThat(elapse(seconds(4))).isEmpty();
        assertThat(become(leader(new Term(8), FAR))).endsWith(new ListStandbys(new Term(8), now));
    }

    @Test
    void shutdownWaitsForNominationUntilItExpires() {
        acceptNomination();
        request(1, SHUTDOWN);
        assertThat(elapse(Nominee.NOMINATION_TTL)).endsWith(DRAIN);
    }

    @Test
    void shutdownWaitsForBidForOneCallTimeout() {
        become(BIDDING);
        assertThat(request(1, SHUTDOWN)).containsExactly(new MarkShuttingDown());
        assertThat(elapse(TIMING.callTimeout())).endsWith(DRAIN);
        assertThat(drained()).containsExactly(new StopElection());
    }

    @Test
    void declinesNominationIfShutdownBeginsDuringPreparation() {
        become(STANDBY);
        assertThat(notified(NOMINATION)).containsExactly(new PrepareClaim(NOMINATION));
        assertThat(notified(NOMINATION)).isEmpty();
        request(1, SHUTDOWN);

        assertThat(send(new HandoverEvent.ClaimPrepared(NOMINATION, true)))
                .containsExactly(new Publish(NOMINATION.reply(Kind.DECLINED)));
    }

    @Test
    void lateNominationDoesNotReplaceNewerOne() {
        acceptNomination();

        assertThat(notified(new HandoverMessage(Kind.NOMINATED, "self", new Term(6), 9)))
                .isEmpty();
        assertThat(state.nominee().accepted()).map(Nominee.Accepted::nomination).contains(NOMINATION);
    }

    @Test
    void nominationDoesNotBecomeValidAgainAfterNewerTerm() {
        acceptNomination();
        become(leader(new Term(8), FAR));
        become(STANDBY);
        assertThat(state.nominee().accepted()).isEmpty();
    }

    @Test
    void failbackStaysPendingUntilTheWorkStops() {
        beginOverdueFailback();

        assertThat(elapse(Duration.ofHours(1))).isEmpty();
        assertThat(send(new HandoverEvent.OverdueWorkStopped())).containsExactly(new DrainWork(StopLimit.WAIT));
        assertThat(drained()).containsExactly(new Publish(message(Kind.NOMINATED, "a", 2)));
    }

    @Test
    void operatorOverridesAPendingFailback() {
        beginOverdueFailback();

        assertThat(request(2, OPERATOR))
                .containsSubsequence(
                        new ResumeWork(),
                        failure(1, "another request to step down takes precedence"),
                        new ListStandbys(TERM, now));
        listed("b");
        assertThat(reply(Kind.PREPARED)).containsExactly(DRAIN);
        assertThat(send(new HandoverEvent.OverdueWorkStopped())).isEmpty();
    }

    @Test
    void maintenanceModeEndsAPendingFailback() {
        beginOverdueFailback();

        assertThat(send(new HandoverEvent.FailbackCanceled()))
                .containsSubsequence(new ResumeWork(), failure(1, "automatic failover is paused"));
        assertThat(send(new HandoverEvent.OverdueWorkStopped())).isEmpty();
    }

    /** The cooldown of a command applies only if the command has not been rejected. */
    @Test
    void forcedCommandGoesFirstWithoutRejectingThePendingOne() {
        request(1, OPERATOR);
        listed("a");
        reply(Kind.PREPARED);
        send(new HandoverEvent.DrainOverdue());

        assertThat(request(2, FORCED)).endsWith(new ListStandbys(TERM, now));
        listed("a");
        assertThat(reply(Kind.PREPARED)).containsExactly(new DrainWork(StopLimit.ENFORCE));
        assertThat(become(STANDBY)).isEmpty();
        assertThat(drained()).containsSubsequence(success(2), success(1));
    }

    private void beginOverdueFailback() {
        request(1, StepDownRequest.failback(TERM, "a"));
        listed("a");
        assertThat(reply(Kind.PREPARED)).containsExactly(new DrainWork(StopLimit.WAIT));
        send(new HandoverEvent.DrainOverdue());
    }

    private void nominate() {
        request(1, OPERATOR);
        listed("a");
        reply(Kind.PREPARED);
        drained();
    }

    private void acceptNomination() {
        become(STANDBY);
        notified(NOMINATION);
        assertThat(send(new HandoverEvent.ClaimPrepared(NOMINATION, true)))
                .containsExactly(new Publish(NOMINATION.reply(Kind.ACCEPTED)));
    }

    private static HandoverMessage message(Kind kind, String successor, long number) {
        return new HandoverMessage(kind, successor, TERM, number);
    }

    /** Replies to the request that the leader is waiting for. */
    private List<HandoverCommand> reply(Kind kind) {
        return notified(((Phase.AwaitingReply) state.phase()).request().reply(kind));
    }

    private List<HandoverCommand> request(long id, StepDownRequest request) {
        return send(new HandoverEvent.Requested(id, request));
    }

    private List<HandoverCommand> listed(String... standbys) {
        var priorities = Stream.of(standbys).collect(Collectors.toMap(standby -> standby, _ -> 0));
        return send(new HandoverEvent.StandbysListed(
                now,
                Optional.of(
                        new Standbys(List.of(standbys), List.of(standbys), priorities, Map.of(), GroupWork.UNKNOWN))));
    }

    private List<HandoverCommand> drained() {
        return send(new HandoverEvent.DrainFinished(true));
    }

    private List<HandoverCommand> accepted(String successor) {
        return notified(message(Kind.ACCEPTED, successor, 2));
    }

    private List<HandoverCommand> notified(Notification notification) {
        return send(new HandoverEvent.Notified(notification));
    }

    private List<HandoverCommand> become(Role role) {
        return send(new HandoverEvent.RoleChanged(role));
    }

    /** Advances the time, and sends a tick at each deadline on the way. */
    private List<HandoverCommand> elapse(Duration duration) {
        long end = now + duration.toNanos();
        var commands = new ArrayList<HandoverCommand>();
        while (state.phase().wakeAt().filter(at -> at.hasPassed(end)).isPresent()) {
            now = state.phase().wakeAt().orElseThrow().nanos();
            commands.addAll(send(new HandoverEvent.Tick()));
        }
        now = end;
        return commands;
    }

    private List<HandoverCommand> send(HandoverEvent event) {
        var step = machine.step(state, event, now);
        state = step.state();
        return step.commands();
    }

    private static StepDown stepDown(EndReason reason, Optional<String> successor) {
        return new StepDown(new Event.StepDownRequested(reason, Optional.of(TERM), successor), successor);
    }

    private static Reply success(long id) {
        return new Reply(id, true, Optional.empty());
    }

    private static Reply failure(long id, String reason) {
        return new Reply(id, true, Optional.of(reason));
    }

    private static Role.Leader leader(Term term, Deadline trustedUntil) {
        var record = new LeaderRecord(BID, term, "host", Instant.EPOCH);
        return SampleRoles.leader(BID, record, FAR, FAR, trustedUntil, FAR, FAR, Renewals.GRANTED, Optional.empty());
    }

    private static Duration seconds(long seconds) {
        return Duration.ofSeconds(seconds);
    }
}
