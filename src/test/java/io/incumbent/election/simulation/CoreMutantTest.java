package io.incumbent.election.simulation;

import io.incumbent.Extended;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that the fixed set of runs detects bugs in the election, handover, session and program state machines. */
@Tag("simulation")
@Extended
class CoreMutantTest {

    private static final List<CoreMutant> GENERAL = List.of(
            new CoreMutant(
                    "omits the safety margin from the validity period",
                    "protocol/ElectionDeadlines",
                    "Deadline.after(timing.trust(), sentAt)",
                    "Deadline.after(timing.ttl(), sentAt)",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "uses the later of the lease and term deadlines",
                    "protocol/ElectionDeadlines",
                    "case STEP_DOWN -> lease.earlier(term)",
                    "case STEP_DOWN -> lease.later(term)",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "accepts renewals sent before a clock jump",
                    "protocol/ElectionDeadlines",
                    "return sentAfterJump ? current.later(trust(sentAt)) : current",
                    "return current.later(trust(sentAt))",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "remains leader after a clock jump",
                    "protocol/LeaderTransitions",
                    "case Event.ClockJumped() -> Step.to(revokeTrust(role, now))",
                    "case Event.ClockJumped() -> Step.to(role)",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "remains leader after PostgreSQL rejects the renewal",
                    "protocol/LeaderTransitions",
                    "case TermResponse.Rejected _ -> onContradicted(role, now)",
                    "case TermResponse.Rejected _ -> Step.to(scheduleRetry(role, now))",
                    Invariant.P6_LEADER_AVAILABLE),
            new CoreMutant(
                    "renews one store while the other is unresponsive",
                    "protocol/LeaderTransitions",
                    "if (mayRenewTerm(role.renewals(), trusted))",
                    "if (true)",
                    Invariant.P6_LEADER_AVAILABLE),
            new CoreMutant(
                    "counts a successful read as a grant",
                    "protocol/RenewalState",
                    "this : new Pending()",
                    "this : new Granted()",
                    Invariant.P6_LEADER_AVAILABLE),
            new CoreMutant(
                    "lets each store wait for the other after both have failed",
                    "protocol/LeaderTransitions",
                    "var commands = new ArrayList<Command>(2);",
                    "if (role.renewals().bothPending()) return Step.to(role.withRenewAt(deadlines.nextRenewal(now)));"
                            + " var commands = new ArrayList<Command>(2);",
                    Invariant.P6_LEADER_AVAILABLE),
            new CoreMutant(
                    "lets each store wait for the other after a pause",
                    "protocol/LeaderTransitions",
                    "List.copyOf(commands)",
                    "!trusted && role.renewals().equals(Renewals.GRANTED) ? List.of() : List.copyOf(commands)",
                    Invariant.P6_LEADER_AVAILABLE),
            new CoreMutant(
                    "keeps its record alive with renewals that are never confirmed",
                    "protocol/RenewalState",
                    "mustYield ? yielding(timing, now) :",
                    "",
                    Invariant.P6_LEADER_AVAILABLE),
            new CoreMutant(
                    "renews after the validity period has ended",
                    "protocol/LeaderTransitions",
                    "isFailing() && mustYieldTerm(role, now)",
                    "isFailing() && false",
                    Invariant.P6_LEADER_AVAILABLE),
            new CoreMutant(
                    "bids although it is not eligible",
                    "protocol/Election",
                    "boolean shouldBid = eligible",
                    "boolean shouldBid = (eligible || !eligible)",
                    Invariant.INELIGIBLE_IS_NOT_ELECTED),
            new CoreMutant(
                    "accepts any record that it reads back",
                    "protocol/CandidateTransitions",
                    "when record.equals(Optional.of(verifying.record()))",
                    "when record.isPresent() || record.isEmpty()",
                    Invariant.VERIFIED_BEFORE_TRUSTED),
            new CoreMutant(
                    "becomes leader before the term is stored in Redis",
                    "protocol/CandidateTransitions",
                    "role.stored() && role.verified()",
                    "role.verified()",
                    Invariant.P3_TERMS_INCREASE),
            new CoreMutant(
                    "retries the claim indefinitely without a delay",
                    "protocol/CandidateTransitions",
                    "deadlines.afterExpiry(remaining, now).later(earliest)",
                    "deadlines.afterExpiry(remaining, now)",
                    Invariant.P6_NO_BUSY_LOOP),
            new CoreMutant(
                    "steps down without releasing the lease",
                    "protocol/StepDownTransitions",
                    "case RELEASING_TERM -> enter(role, StepDownPhase.RELEASING_LEASE, now)",
                    "case RELEASING_TERM -> role.stopping() ? Step.to(new Stopped(role.bid())) :"
                            + " Step.to(toStandby(role, now))",
                    Invariant.P6_LEADER_AVAILABLE),
            new CoreMutant(
                    "steps down before the drain has finished",
                    "handover/DraftStep",
                    "phase = new Phase.Draining(search, successor, Optional.of(after(LONG_DRAIN)))",
                    "if (leadership().isPresent()) stepDown(leadership().get().term(), Optional.empty());"
                            + " else phase = new Phase.Draining(search, successor, Optional.empty())",
                    Invariant.DRAINED_BEFORE_STEP_DOWN),
            new CoreMutant(
                    "treats a failed standby query as proof that there is no standby",
                    "handover/SuccessorTransitions",
                    "new Search.Choice(Optional.empty(), false)",
                    "new Search.Choice(Optional.empty(), true)",
                    Invariant.FAILED_QUERY_IS_RETRIED),
            new CoreMutant(
                    "does not resume the work after a failed nomination",
                    "handover/SuccessorTransitions",
                    "if (awaiting.isNomination() && !search.holdsWork()) { draft.emit(",
                    "if (false) { draft.emit(",
                    Invariant.WORK_RESUMED),
            new CoreMutant(
                    "does not resume the work after stepping down",
                    "handover/HandoverTransition",
                    "when !draft.holds(steppingDown.term()) -> onTermEnded();",
                    "when !draft.holds(steppingDown.term()) -> {"
                            + " if (draft.request().isShutdown()) leave(); else draft.finish(\"\"); }",
                    Invariant.WORK_RESUMED),
            new CoreMutant(
                    "does not save the deadline for the next process",
                    "session/SessionExecutor",
                    "saveDeadline(response) && ",
                    "",
                    Invariant.P9_ONE_ACTIVE_SESSION),
            new CoreMutant(
                    "releases while the session is working",
                    "session/Sessions",
                    "serial.execute(() -> releaseWhenIdle(() -> executor.accept(command)));",
                    "executor.accept(command);",
                    Invariant.P9_ONE_ACTIVE_SESSION),
            new CoreMutant(
                    "releases at the stop timeout",
                    "session/SessionTransition",
                    "when active.deadline().hasPassed(now)",
                    "when active.stop().map(Stop::timeoutAt).orElse(active.deadline())"
                            + ".earlier(active.deadline()).hasPassed(now)",
                    Invariant.P9_ONE_ACTIVE_SESSION),
            new CoreMutant(
                    "takes its own close as the end of the work",
                    "session/SessionTransition",
                    "sessions.remove(id); commands.add(",
                    "onClosedByClient(id); commands.add(",
                    Invariant.P9_ONE_ACTIVE_SESSION),
            new CoreMutant(
                    "passes a spent term to the next session",
                    "session/SessionTransition",
                    "case Grant.Spent spent -> !holds(spent.term());",
                    "case Grant.Spent spent -> true;",
                    Invariant.P9_ONE_SESSION_PER_TERM),
            new CoreMutant(
                    "passes a paused term to a waiting worker",
                    "session/SessionTransition",
                    "owner == id || !holds(term);",
                    "true;",
                    Invariant.P9_ONE_SESSION_PER_TERM),
            new CoreMutant(
                    "keeps a term whose session has ended",
                    "session/SessionExecutor",
                    "endTerm.accept(term, cause.reason());",
                    "",
                    Invariant.SESSION_AVAILABLE),
            new CoreMutant(
                    "is not elected after a failure",
                    "loop/BidPrecedence",
                    "return Deadline.isDue(earliestBid(now), now)",
                    "return advertisement.eligibility().backoff().failures().count() == 0"
                            + " && Deadline.isDue(earliestBid(now), now)",
                    Invariant.FAILURE_PREVENTS_NO_ELECTION),
            new CoreMutant(
                    "ranks last only during the backoff",
                    "RecentFailures",
                    "count > 1 || ",
                    "",
                    Invariant.P10_WORK_FAILS_OVER),
            new CoreMutant(
                    "fails back without a backoff",
                    "RecentFailures",
                    "sinceLatest.compareTo(backoff(renewInterval)) < 0",
                    "false",
                    Invariant.P10_FAILBACK_BACKS_OFF),
            new CoreMutant(
                    "does not double the backoff",
                    "RecentFailures",
                    "initial, count - 1",
                    "initial, 0",
                    Invariant.P10_FAILBACK_BACKS_OFF),
            new CoreMutant(
                    "restarts a failing session without a delay",
                    "session/SessionTransition",
                    "restartAt.isPresent() ||",
                    "",
                    Invariant.P10_START_RATE),
            new CoreMutant(
                    "counts the requested stop of a session as a failure",
                    "session/SessionTransition",
                    "if ((isRunning() || missedStop) && holds(",
                    "if (holds(",
                    Invariant.REQUESTED_STOP_IS_NO_FAILURE),
            new CoreMutant(
                    "keeps the term during the restart delay",
                    "handover/FailedProgram",
                    "if (successor.isEmpty())",
                    "if (successor.isEmpty() || true)",
                    Invariant.P10_WORK_FAILS_OVER),
            new CoreMutant(
                    "exits although a new process could not log in",
                    "loop/StoreAccess",
                    "Boolean::logicalAnd",
                    "Boolean::logicalOr",
                    Invariant.FAILURE_PREVENTS_NO_ELECTION),
            new CoreMutant(
                    "counts the requested stop of a program as a failure",
                    "run/lifecycle/ProgramLifecycle",
                    "case Running _, Terminating _, Killing _ -> unblocked;",
                    "case Running _, Killing _ -> unblocked; case Terminating stopped -> unblocked.precededBy("
                            + "new ProgramCommand.ReportFailure(WorkFailure.exited(stopped.term(), 1), false));",
                    Invariant.REQUESTED_STOP_IS_NO_FAILURE.name()));

    static final List<CoreMutant> MUTANTS = Stream.of(
                    GENERAL, RideThroughMutants.ALL, PromotionMutants.ALL, PauseMutants.ALL, SlowStopMutants.ALL)
            .flatMap(List::stream)
            .toList();

    @TestFactory
    Stream<DynamicTest> detectsMutants(@TempDir Path directory) throws IOException {
        return new MutatedCore(MUTANTS, directory).detectionsBy(CoreMutantTest.class);
    }

    /** Called reflectively, inside the class loader that contains the mutant. */
    static boolean detects(String invariant) {
        return Scenario.detects(Invariant.valueOf(invariant), PlantedBug.NONE);
    }
}
