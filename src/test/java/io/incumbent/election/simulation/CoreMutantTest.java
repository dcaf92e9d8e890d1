package io.incumbent.election.simulation;

import io.incumbent.Extended;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.platform.logging.LogCapture;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Verifies that the simulation detects deliberate bugs in the election and handover state machines. */
@ResourceLock(LogCapture.COORDINATOR_LOG)
@Extended
class CoreMutantTest {

    static List<CoreMutant> mutants() {
        return List.of(
                new CoreMutant(
                        "omits the safety margin from the validity period",
                        "protocol/ElectionDeadlines",
                        "Deadline.after(timing.trust(), sentAt)",
                        "Deadline.after(timing.ttl(), sentAt)",
                        Invariant.P1_AT_MOST_ONE_LEADER,
                        14),
                new CoreMutant(
                        "uses the later of the lease and term deadlines",
                        "protocol/ElectionDeadlines",
                        "case STEP_DOWN -> lease.earlier(term)",
                        "case STEP_DOWN -> lease.later(term)",
                        Invariant.P1_AT_MOST_ONE_LEADER,
                        4),
                new CoreMutant(
                        "accepts renewals sent before a clock jump",
                        "protocol/ElectionDeadlines",
                        "return sentAfterJump ? current.later(trust(sentAt)) : current",
                        "return current.later(trust(sentAt))",
                        Invariant.P1_AT_MOST_ONE_LEADER,
                        92),
                new CoreMutant(
                        "remains leader after a clock jump",
                        "protocol/LeaderTransitions",
                        "case Event.ClockJumped() -> Step.to(revokeTrust(role, now))",
                        "case Event.ClockJumped() -> Step.to(role)",
                        Invariant.P1_AT_MOST_ONE_LEADER,
                        11),
                new CoreMutant(
                        "remains leader after PostgreSQL rejects the renewal",
                        "protocol/LeaderTransitions",
                        "case TermResponse.Rejected _ -> onContradicted(role, now)",
                        "case TermResponse.Rejected _ -> Step.to(scheduleRetry(role, now))",
                        Invariant.P6_LEADER_AVAILABLE,
                        6),
                new CoreMutant(
                        "renews one store while the other is unresponsive",
                        "protocol/LeaderTransitions",
                        "if (bothRespond || ridesThroughRedisOutage())",
                        "if (true)",
                        Invariant.P6_LEADER_AVAILABLE,
                        3_000_088),
                new CoreMutant(
                        "renews after the validity period has ended",
                        "protocol/LeaderTransitions",
                        "trusted ? renewTerm",
                        "true ? renewTerm",
                        Invariant.P6_LEADER_AVAILABLE,
                        59_000_004),
                new CoreMutant(
                        "bids although it is not eligible",
                        "protocol/Election",
                        "boolean shouldBid = eligible",
                        "boolean shouldBid = (eligible || !eligible)",
                        Invariant.INELIGIBLE_IS_NOT_ELECTED,
                        10),
                new CoreMutant(
                        "accepts any record that it reads back",
                        "protocol/CandidateTransitions",
                        "when record.equals(Optional.of(verifying.record()))",
                        "when record.isPresent() || record.isEmpty()",
                        Invariant.VERIFIED_BEFORE_TRUSTED,
                        39_000_142),
                new CoreMutant(
                        "becomes leader before the term is stored in Redis",
                        "protocol/CandidateTransitions",
                        "role.stored() && role.verified()",
                        "role.verified()",
                        Invariant.P3_TERMS_INCREASE,
                        541_002_914),
                new CoreMutant(
                        "retries the claim indefinitely without a delay",
                        "protocol/CandidateTransitions",
                        "deadlines.afterExpiry(remaining, now).later(earliest)",
                        "deadlines.afterExpiry(remaining, now)",
                        Invariant.P6_NO_BUSY_LOOP,
                        16_000_918),
                new CoreMutant(
                        "steps down without releasing the lease",
                        "protocol/StepDownTransitions",
                        "case RELEASING_TERM -> enter(role, StepDownPhase.RELEASING_LEASE, now)",
                        "case RELEASING_TERM -> role.stopping() ? Step.to(new Stopped(role.bid())) :"
                                + " Step.to(toStandby(role, now))",
                        Invariant.P6_LEADER_AVAILABLE,
                        10_000_004),
                new CoreMutant(
                        "steps down before the drain has finished",
                        "handover/DraftStep",
                        "phase = new Phase.Draining(search, successor, Optional.of(after(LONG_DRAIN)))",
                        "if (leadership().isPresent()) stepDown(leadership().get().term(), Optional.empty());"
                                + " else phase = new Phase.Draining(search, successor, Optional.empty())",
                        Invariant.DRAINED_BEFORE_STEP_DOWN,
                        1),
                new CoreMutant(
                        "treats a failed standby query as proof that there is no standby",
                        "handover/SuccessorTransitions",
                        "new Search.Choice(Optional.empty(), false)",
                        "new Search.Choice(Optional.empty(), true)",
                        Invariant.FAILED_QUERY_IS_RETRIED,
                        2_000_053),
                new CoreMutant(
                        "does not resume the work after a failed nomination",
                        "handover/SuccessorTransitions",
                        "if (awaiting.isDrained()) {\n            draft.emit(",
                        "if (false) { draft.emit(",
                        Invariant.WORK_RESUMED,
                        1_000_077),
                new CoreMutant(
                        "does not resume the work after stepping down",
                        "handover/HandoverTransition",
                        "when !draft.holds(steppingDown.term()) -> onTermEnded();",
                        "when !draft.holds(steppingDown.term()) -> {"
                                + " if (draft.request().isShutdown()) leave(); else draft.finish(\"\"); }",
                        Invariant.WORK_RESUMED,
                        25));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mutants")
    void simulationDetectsMutant(CoreMutant mutant) throws IOException {
        var found = MutatedCore.of(mutant).findViolatingSeed(mutant.violatedInvariant(), mutant.seed());

        BugDetection.assertDetected(mutant, mutant.violatedInvariant(), mutant.seed(), found);
    }
}
