package io.incumbent.election.simulation;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulationParameters.Feature;
import io.incumbent.election.store.Notification;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Simulates operators who pause the election, cordon instances, and issue step-down and transfer commands.
 * Commands can name a dead successor, race with each other, arrive late, or refer to an old term.
 */
final class OperatorSimulator {

    private static final Duration GRACE_PERIOD = Duration.ofSeconds(3);

    /** Allows for two elections in a row, because a cordoned standby may acquire the lease first. */
    private static final Duration CORDON_HANDOVER_LIMIT = Duration.ofMillis(300);

    /** Limits the commands that queue up for a suspended leader, which processes all of them when it resumes. */
    private static final int MAX_COMMANDS_PER_TERM = 5;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final boolean enabled;
    private final List<Term> termsWithCommands = new ArrayList<>();
    private long lastCommandId;

    OperatorSimulator(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random();
        this.enabled = simulation.parameters().feature() == Feature.OPERATORS
                || simulation.setup().isPresent();
    }

    /** Returns whether operator commands are simulated in this run. */
    boolean isEnabled() {
        return enabled;
    }

    void issueCommands() {
        if (enabled && !simulation.healed()) {
            switch (random.nextInt(5)) {
                case 0 -> setPaused(true);
                case 1 -> setPaused(false);
                case 2 -> {
                    issueStepDown(Optional.of(pickRandom(simulation.instances())));
                    issueStepDown(Optional.of(pickRandom(simulation.instances())));
                }
                default -> {
                    var successor = pickRandom(simulation.instances());
                    issueStepDown(random.nextBoolean() ? Optional.of(successor) : Optional.empty());
                }
            }
            long ttl = simulation.parameters().timing().ttl().toNanos();
            simulation.scheduler().after(random.nextLong(ttl), this::issueCommands);
        }
    }

    void resumeElection() {
        if (enabled) {
            setPaused(false);
        }
    }

    void setPaused(boolean paused) {
        simulation.log("operator", () -> paused ? "pauses the election" : "resumes the election");
        simulation
                .stores()
                .leadershipStore()
                .setPaused(paused, simulation.scheduler().now());
        publishCommand();
    }

    /** Issues a step-down command, occasionally for a term that has already ended. */
    private void issueStepDown(Optional<SimulatedInstance> successor) {
        var currentTerm = simulation.stores().leadershipStore().latestTerm();
        var term = simulation.healed() || random.nextInt(4) > 0
                ? currentTerm
                : new Term(Math.max(1, currentTerm.number() - 1));
        if (!simulation.healed() && Collections.frequency(termsWithCommands, term) >= MAX_COMMANDS_PER_TERM) {
            return;
        }
        issueStepDown(term, successor, Duration.ZERO, /* forced= */ lastCommandId % 3 == 0);
    }

    /** Issues a step-down command, and returns its ID. */
    long issueStepDown(Term term, Optional<SimulatedInstance> successor, Duration cooldown) {
        return issueStepDown(term, successor, cooldown, /* forced= */ false);
    }

    long issueStepDown(Term term, Optional<SimulatedInstance> successor, Duration cooldown, boolean forced) {
        simulation
                .stores()
                .peers()
                .addCommand(++lastCommandId, term, successor.map(SimulatedInstance::toString), cooldown, forced);
        termsWithCommands.add(term);
        simulation.log(
                "operator",
                () -> "requests step-down of term " + term + ", successor " + successor + (forced ? ", forced" : ""));
        publishCommand();
        return lastCommandId;
    }

    /** Publishes through the instance that received the command, which in a mixed group can use either store. */
    private void publishCommand() {
        var receiver = simulation.leaseModes().isMixed()
                ? pickRandom(simulation.instances())
                : simulation.instances().getFirst();
        simulation.publish(receiver.leaseStore(), new Notification.CommandIssued());
    }

    /**
     * Returns a simulated CPU scheduling delay for a new thread, or zero once faults have ended.
     */
    Duration schedulingDelay() {
        long ttl = simulation.parameters().timing().ttl().toNanos();
        return !enabled || simulation.healed() || random.nextBoolean()
                ? Duration.ZERO
                : Duration.ofNanos(random.nextLong(ttl));
    }

    /**
     * Verifies that a step-down with a named successor was requested by an operator command for the same term. No other
     * kind of step-down names a successor.
     */
    void onStepDown(SimulatedInstance leader, Term term, Optional<String> successor) {
        if (successor.isPresent()) {
            simulation.recordCoverage(CoverageScenario.STEP_DOWN_ON_COMMAND);
            if (!termsWithCommands.contains(term)) {
                throw new InvariantViolation(
                        Invariant.COMMAND_ENDS_ONLY_ITS_TERM, leader + " ended term " + term + " without a command");
            }
        }
    }

    /**
     * Checks one of three properties: there is no failover after a crash during a pause, a graceful step-down still
     * works during a pause, or a transfer moves leadership to the named instance. Then checks cordoning.
     */
    void checkCommands(RecoveryCheck recovery, Duration renewInterval) {
        simulation.ensureRunning(2);
        switch (random.nextInt(3)) {
            case 0 -> checkCrashDuringPause(recovery, renewInterval);
            case 1 -> checkStepDownDuringPause(recovery, renewInterval);
            default -> checkTransfer(recovery, renewInterval);
        }
        checkCordon(recovery);
    }

    /**
     * Cordons a standby without notifying it, just before the leader stops. The standby must not be elected, and must
     * not delay the election of another standby.
     */
    private void checkCordon(RecoveryCheck recovery) {
        simulation.ensureRunning(3);
        recovery.runFor(simulation.parameters().longestTtl().multipliedBy(2));
        var leader = recovery.leader();
        var standbys = recovery.runningInstances().stream()
                .filter(instance -> instance != leader)
                .toList();
        var cordoned = pickRandom(standbys).toString();
        simulation.log("operator", () -> "cordons " + cordoned);
        simulation.stores().leadershipStore().setCordoned(cordoned, true);
        var previousReleaseTime = simulation.stores().leaseReleasedAt(leader.leaseStore());
        leader.handle(new Event.StopRequested());
        recovery.runUntilReleasedAfter(leader.leaseStore(), previousReleaseTime);
        recovery.runFor(CORDON_HANDOVER_LIMIT.plus(
                simulation.leaseModes().notificationDelay().multipliedBy(2)));
        var elected = simulation.checker().currentLeaderRecord().map(LeaderRecord::instance);
        if (elected.equals(Optional.of(cordoned))) {
            throw new InvariantViolation(Invariant.INELIGIBLE_IS_NOT_ELECTED, cordoned + " was elected after a cordon");
        }
        recovery.requireLeaderRecord("although only one standby is cordoned");
    }

    private void checkCrashDuringPause(RecoveryCheck recovery, Duration renewInterval) {
        setPaused(true);
        recovery.leader().crash();
        recovery.runFor(simulation.parameters().longestTtl().multipliedBy(3));
        simulation.checker().currentLeaderRecord().ifPresent(elected -> {
            throw new InvariantViolation(Invariant.NO_FAILOVER_WHILE_PAUSED, elected + " became leader during a pause");
        });
        simulation.recordCoverage(CoverageScenario.NO_LEADER_DURING_PAUSE);
        setPaused(false);
        recovery.runFor(renewInterval.plus(GRACE_PERIOD));
        recovery.requireLeaderRecord("after a pause");
    }

    /** Checks that a graceful step-down during a pause elects a new leader, even if one standby has crashed. */
    private void checkStepDownDuringPause(RecoveryCheck recovery, Duration renewInterval) {
        setPaused(true);
        var leader = recovery.leader();
        var others = recovery.runningInstances().stream()
                .filter(instance -> instance != leader)
                .toList();
        var deadStandby = recovery.deadStandby();
        if (others.size() > 1 && random.nextBoolean()) {
            deadStandby.crash(others.getFirst());
        }
        var before = recovery.requireLeaderRecord("after settling");
        // Only a shutdown proceeds without a confirmed standby.
        switch (simulation.leaseModes().hasConfirmingStandby(leader) ? random.nextInt(3) : 0) {
            case 0 -> leader.handOver(GRACE_PERIOD);
            case 1 -> leader.onProgramExit();
            default -> issueStepDown(Optional.empty());
        }
        recovery.runFor(renewInterval.multipliedBy(2).plus(GRACE_PERIOD.multipliedBy(2)));
        recovery.awaitSlowHandover(before);
        deadStandby.awaitLeaseExpiry();
        var after = recovery.requireLeaderRecord("although the leader stepped down gracefully during a pause");
        if (!recovery.hasHandedOver(before, after)) {
            throw new InvariantViolation(Invariant.P6_LEADER_AVAILABLE, leader + " did not step down");
        }
        simulation.recordCoverage(CoverageScenario.TAKEOVER_DURING_PAUSE_MEASURED);
        setPaused(false);
    }

    private void checkTransfer(RecoveryCheck recovery, Duration renewInterval) {
        var leader = recovery.leader();
        var successor = pickRandom(recovery.runningInstances().stream()
                .filter(instance -> instance != leader)
                .toList());
        boolean queryFails = random.nextBoolean();
        if (queryFails) {
            leader.work().failNextStandbyQuery();
        }
        var before = recovery.requireLeaderRecord("after settling");
        issueStepDown(Optional.of(successor));
        recovery.runFor(renewInterval.multipliedBy(2).plus(GRACE_PERIOD));
        recovery.awaitSlowHandover(before);
        if (!recovery.requireLeaderRecord("after a transfer").instance().equals(successor.toString())) {
            if (simulation.excuses(
                    Exemption.HANDOVER_MISSED, simulation.leaseModes().missesNotifications())) {
                return;
            }
            throw new InvariantViolation(
                    queryFails ? Invariant.FAILED_QUERY_IS_RETRIED : Invariant.P6_LEADER_AVAILABLE,
                    successor + " is not leader after a transfer to it");
        }
        simulation.recordCoverage(CoverageScenario.TRANSFER_AFTER_FAILED_QUERY_MEASURED, queryFails);
        simulation.recordCoverage(CoverageScenario.TAKEOVER_ON_COMMAND_MEASURED);
    }

    private SimulatedInstance pickRandom(List<SimulatedInstance> instances) {
        return instances.get(random.nextInt(instances.size()));
    }
}
