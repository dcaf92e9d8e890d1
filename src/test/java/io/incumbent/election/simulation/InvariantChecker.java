package io.incumbent.election.simulation;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Command;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Observes the state of all instances and stores at once, and throws as soon as an invariant is violated. */
final class InvariantChecker {

    private final Simulation simulation;
    /**
     * The time at which each bid sent its first verification request. Only the first is recorded, because responses can
     * arrive out of order.
     */
    private final Map<Bid, Long> verificationSentAt = new HashMap<>();

    private final ConsentAssumption consentAssumption;

    private Term highestVerifiedTerm = Term.NONE;
    private @Nullable SimulatedInstance newestLeader;

    InvariantChecker(Simulation simulation) {
        this.simulation = simulation;
        this.consentAssumption = new ConsentAssumption(simulation);
    }

    /**
     * Checks the leadership invariants. Checking after every event is sufficient, because an instance can become the
     * leader only while it processes an event.
     */
    void check() {
        SimulatedInstance activeLeader = null;
        for (var instance : simulation.instances()) {
            if (instance.verifiedRecord().isPresent()) {
                if (activeLeader != null) {
                    throw new InvariantViolation(
                            Invariant.P1_AT_MOST_ONE_LEADER, activeLeader + " and " + instance + " are both leaders");
                }
                activeLeader = instance;
            }
        }
        if (activeLeader != null) {
            simulation.restarts().checkNewLeader(activeLeader);
        }
        if (activeLeader != null
                && highestVerifiedTerm.isGreaterThan(
                        activeLeader.verifiedRecord().orElseThrow().term())) {
            throw new InvariantViolation(
                    Invariant.P3_TERMS_INCREASE,
                    activeLeader + " is leader after term " + highestVerifiedTerm + " was verified");
        }
    }

    void onStep(SimulatedInstance instance, Role before, Event event, Step step) {
        var after = step.role();
        simulation.log(instance.toString(), () -> Trace.formatStep(before, event, step, instance.now()));
        if (step.commands().stream().anyMatch(Command.Verify.class::isInstance)) {
            verificationSentAt.putIfAbsent(after.bid(), simulation.scheduler().now());
        }
        if (after instanceof Role.Leader leader) {
            if (before instanceof Role.Leader previous) {
                onRemainedLeader(instance, previous, leader);
                if (event instanceof Event.RepliesRead && leader.termTrust().isAfter(previous.termTrust())) {
                    consentAssumption.onExtension(instance, leader);
                    simulation.recordCoverage(CoverageScenario.RODE_THROUGH_DATABASE_OUTAGE);
                }
            } else {
                onElected(instance, leader);
            }
        }
        if (before instanceof Role.Leader previous && after instanceof Role.SteppingDown steppingDown) {
            simulation.recordCoverage(
                    CoverageScenario.STEP_DOWN_ON_SPLIT_BRAIN, steppingDown.reason() == EndReason.SPLIT_BRAIN);
            simulation.recordCoverage(
                    CoverageScenario.STEP_DOWN_WHEN_SUPERSEDED, steppingDown.reason() == EndReason.SUPERSEDED);
            if (steppingDown.reason() == EndReason.STEPPED_DOWN) {
                simulation.operators().onStepDown(instance, previous.record().term(), steppingDown.successor());
            }
        }
        checkHolderMismatch(instance, before, event, after);
        recordCoverage(before, event, step);
    }

    private void checkHolderMismatch(SimulatedInstance instance, Role before, Event event, Role after) {
        if (event instanceof Event.HolderMismatch(var bid, var holder)
                && before instanceof Role.Leader leader
                && bid.equals(leader.bid())) {
            simulation.recordCoverage(CoverageScenario.STEP_DOWN_ON_HOLDER_MISMATCH);
            var reason = leader.leaseTrust().hasPassed(instance.now()) ? EndReason.SUPERSEDED : EndReason.SPLIT_BRAIN;
            if (!(after instanceof Role.SteppingDown steppingDown && steppingDown.reason() == reason)) {
                throw new InvariantViolation(
                        Invariant.STEPS_DOWN_ON_HOLDER_MISMATCH,
                        instance + " is " + after + " although PostgreSQL names " + holder);
            }
        }
    }

    private void onElected(SimulatedInstance instance, Role.Leader leader) {
        simulation.recordCoverage(CoverageScenario.ELECTION);
        simulation.recordCoverage(
                CoverageScenario.ELECTION_AFTER_CRASH, newestLeader != null && newestLeader.crashed());
        recordLeaseStoreCoverage(instance);
        var term = leader.record().term();
        if (!term.isGreaterThan(highestVerifiedTerm)) {
            throw new InvariantViolation(
                    Invariant.P3_TERMS_INCREASE,
                    "%s became leader in term %s after term %s".formatted(instance, term, highestVerifiedTerm));
        }
        var leadershipStore = instance.database().leadershipStore();
        long sentAt = verificationSentAt.getOrDefault(leader.bid(), 0L);
        if (!leadershipStore.holds(leader.bid(), term) && leadershipStore.holderChangedAt() < sentAt) {
            throw new InvariantViolation(
                    Invariant.VERIFIED_BEFORE_TRUSTED, instance + " became leader in unreadable term " + term);
        }
        highestVerifiedTerm = term;
        newestLeader = instance;
        consentAssumption.onElected(instance);
        instance.work().checkResumedForNewTerm();
        instance.worker().start();
    }

    private void recordLeaseStoreCoverage(SimulatedInstance elected) {
        boolean usesRedis = elected.leaseStore() == SimulatedNetwork.Store.REDIS;
        simulation.recordCoverage(CoverageScenario.ELECTION_WITHOUT_REDIS, !usesRedis);
        simulation.recordCoverage(
                usesRedis ? CoverageScenario.LEADER_SWITCHED_TO_REDIS : CoverageScenario.LEADER_SWITCHED_TO_POSTGRESQL,
                newestLeader != null && newestLeader.leaseStore() != elected.leaseStore());
    }

    private void onRemainedLeader(SimulatedInstance instance, Role.Leader before, Role.Leader after) {
        long now = instance.now();
        boolean trusted = after.verifiedRecord(now).isPresent();
        simulation.recordCoverage(
                CoverageScenario.LEADERSHIP_RESUMED_AFTER_OUTAGE,
                trusted && before.verifiedRecord(now).isEmpty());
        simulation.recordCoverage(
                CoverageScenario.RODE_THROUGH_REDIS_OUTAGE,
                trusted && after.leaseTrust().hasPassed(now));
        simulation.recordCoverage(
                CoverageScenario.CLOCK_WRAPPED_WHILE_LEADING,
                now > 0 && after.trustedUntil().nanos() < 0);
    }

    @SuppressWarnings("ReferenceEquality") // The comparison by identity is intended.
    private void recordCoverage(Role before, Event event, Step step) {
        boolean wasLeader = before instanceof Role.Leader;
        switch (event) {
            case Event.LeaseResponded(var bid, var _, LeaseResponse.Rejected _) ->
                simulation.recordCoverage(
                        CoverageScenario.LEASE_RENEWAL_REJECTED, wasLeader && bid.equals(before.bid()));
            case Event.TermResponded(var _, var _, TermResponse.Rejected _) -> {
                simulation.recordCoverage(CoverageScenario.TERM_RENEWAL_REJECTED, wasLeader);
                simulation.recordCoverage(CoverageScenario.CLAIM_REJECTED, before instanceof Role.Claiming);
                simulation.recordCoverage(
                        CoverageScenario.WAITED_FOR_PREDECESSOR,
                        step.role() instanceof Role.Claiming claiming
                                && claiming.retryAt().isPresent());
            }
            case Event.LeaseResponded(var _, var _, LeaseResponse.Reserved _) ->
                simulation.recordCoverage(CoverageScenario.BID_RESERVED);
            case Event.TermResponded(var _, var _, TermResponse.Reserved _) ->
                simulation.recordCoverage(CoverageScenario.CLAIM_RESERVED);
            case Event.TermResponded(var _, var _, TermResponse.Cordoned _) ->
                simulation.recordCoverage(CoverageScenario.CLAIM_REJECTED_BY_CORDON);
            case Event.TermResponded(var _, var _, TermResponse.Inherited _) ->
                simulation.recordCoverage(
                        wasLeader ? CoverageScenario.RENEWAL_FOUND_PROMOTION : CoverageScenario.CLAIM_FOUND_PROMOTION);
            case Event.LeaseResponded _, Event.TermResponded _ ->
                simulation.recordCoverage(
                        CoverageScenario.LATE_GRANT_RELEASED,
                        before == step.role()
                                && !step.commands().isEmpty()
                                && (step.commands().getFirst() instanceof Command.ReleaseLease
                                        || step.commands().getFirst() instanceof Command.ReleaseTerm));
            case Event.Tick _, Event.ReleaseNotified _, Event.Verified _, Event.Drained _ -> {}
            case Event.TermReleased _, Event.LeaseReleased _ -> {}
            case Event.StopRequested(var successor) ->
                simulation.recordCoverage(CoverageScenario.HANDED_OVER, wasLeader && successor.isPresent());
            case Event.StepDownRequested _, Event.HolderMismatch _ -> {}
            case Event.LeaseRead _, Event.TermRead _, Event.ConsentEvent _, Event.ClockJumped _ -> {}
        }
    }

    /** Returns a simulated verification response that assumes the granted claim is valid. */
    VerifyResponse fakeVerificationResponse(SimulatedInstance instance) {
        return instance.role() instanceof Role.Verifying verifying
                ? new VerifyResponse.Observed(Optional.of(verifying.record()))
                : new VerifyResponse.Failed();
    }

    void checkReleased(SimulatedInstance instance, Bid bid) {
        if (simulation.stores().stillHoldsLease(instance.leaseStore(), bid)) {
            throw new InvariantViolation(
                    Invariant.RELEASE_ALWAYS_HAPPENS, instance + " released " + bid + " but still holds the lease");
        }
    }

    /** Forgets the terms that neither store has kept after a zone has failed with both primaries. */
    void forgetLostTerms() {
        var stores = simulation.stores();
        var kept = Collections.max(List.of(
                stores.leadershipStore().latestTerm(),
                stores.lease(SimulatedNetwork.Store.REDIS).highestTerm()));
        if (simulation.excuses(Exemption.TERM_LOST_WITH_HIDDEN_TIMELINE, highestVerifiedTerm.isGreaterThan(kept))) {
            highestVerifiedTerm = kept;
            simulation.sessions().ifPresent(it -> it.forgetTermsAfter(kept.number()));
        }
    }

    Optional<LeaderRecord> currentLeaderRecord() {
        return simulation.instances().stream()
                .flatMap(instance -> instance.verifiedRecord().stream())
                .findFirst();
    }

    ConsentAssumption consentAssumption() {
        return consentAssumption;
    }
}
