package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import io.incumbent.election.status.GroupStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The scripts in which the work fails on some hosts. The first host is the initial leader. */
final class WorkScripts {

    private static final Duration QUICKLY = Duration.ofSeconds(2);

    private final Simulation simulation;
    private final SimulatedHosts hosts;
    private final WorkChecker checker;

    WorkScripts(Simulation simulation) {
        this.simulation = simulation;
        this.hosts = simulation.hosts();
        this.checker = simulation.workChecker();
    }

    void failOnPreferredHosts() {
        breakAllButLast(QUICKLY);
        checker.awaitHealthyHost(Duration.ofSeconds(30));
        // Each failback to a session that freezes also costs the time until its deadline.
        checker.requireStays(Duration.ofMinutes(10), simulation.workload() == Workload.FREEZING_SESSION ? 85 : 90);
    }

    /** Each backoff is over before the other preferred host fails, so each of them may fail twice. */
    void failEveryTenMinutes() {
        breakAllButLast(Duration.ofMinutes(10));
        checker.awaitHealthyHost(Duration.ofMinutes(41));
    }

    /** The work fails everywhere, until one host or all of them are repaired. */
    void failEverywhere() {
        var timeToFailure = simulation.random().nextBoolean() ? QUICKLY : Duration.ofMillis(10);
        hosts.names().forEach(host -> hosts.breakHost(host, timeToFailure));
        checker.requireUnhealthyStatus(Duration.ofSeconds(70));
        if (simulation.random().nextInt(3) == 0) {
            hosts.names().forEach(hosts::repair);
        } else {
            hosts.repair(hosts.names().getLast());
        }
        // A program waits for up to a minute on each host before it starts again.
        checker.awaitHealthyHost(Duration.ofSeconds(simulation.workload().isProgram() ? 190 : 30));
        checker.requireStays(Duration.ofSeconds(65), 100);
        checker.requireStatus(GroupStatus.State.HEALTHY, Invariant.STATUS_RECOVERS);
    }

    /** A switchover is no failure, so the preferred host wins the next one. */
    void switchOverTwice() {
        stepDown();
        requireWorkOn(hosts.names().get(1), Duration.ofSeconds(5), Invariant.PREFERRED_INSTANCE_LEADS);
        simulation.runFor(Duration.ofSeconds(5));
        stepDown();
        requireWorkOn(hosts.names().getFirst(), Duration.ofSeconds(5), Invariant.REQUESTED_STOP_IS_NO_FAILURE);
    }

    /** The only instance that is left has just failed, and still has to take over within the limit of P6. */
    void crashAllButFailedHost() {
        var failed = hosts.names().getFirst();
        hosts.breakHost(failed, QUICKLY);
        checker.awaitHealthyHost(Duration.ofSeconds(30));
        hosts.repair(failed);
        simulation.runFor(Duration.ofSeconds(5));
        simulation.instances().stream()
                .filter(it -> !it.identity().name().equals(failed))
                .forEach(SimulatedInstance::crash);
        await(
                () -> simulation.checker().currentLeaderRecord().isPresent(),
                Setup.TIMING.worstCaseFailover(),
                Invariant.FAILURE_PREVENTS_NO_ELECTION,
                "a leader");
    }

    /** Random faults delay and lose the records of failures. Once they end, the work must find the healthy host. */
    void failDuringRandomFaults() {
        breakAllButLast(Duration.ofMillis(simulation.random().nextLong(10, 3_000)));
        simulation.injectRandomFaults();
        simulation.heal();
        simulation.sessions().ifPresent(SessionSimulator::resumeAll);
        var ttl = simulation.parameters().longestTtl();
        simulation.runFor(ttl.multipliedBy(6));
        simulation.instances().stream().filter(it -> !it.isRunning()).toList().forEach(simulation::restartOnHost);
        var limit = ttl.plusMinutes(1).multipliedBy(2L * hosts.names().size());
        checker.awaitHealthyHost(limit);
        checker.requireStays(ttl.multipliedBy(10), 100);
    }

    /**
     * The standbys hear nothing of a release, and the restarted process bids before their next regular bid. A standby
     * needs one renew interval to confirm that it is available, and one to find the leader's request.
     */
    void failWhileStoresAreMixed() {
        var ttl = simulation.parameters().longestTtl();
        simulation.runFor(ttl.multipliedBy(2));
        var leader = hosts.current().orElseThrow().instance();
        var standbys =
                simulation.instances().stream().filter(it -> it != leader).toList();
        simulation
                .leaseModes()
                .restartWith(leader.leaseStore() == Store.REDIS ? Store.POSTGRESQL : Store.REDIS, standbys);
        simulation.leaseModes().restartWith(leader.leaseStore(), List.of());
        simulation.heal();
        simulation.runFor(ttl.multipliedBy(2));
        hosts.breakHost(hosts.current().orElseThrow().host(), Duration.ofMillis(10));
        checker.awaitHealthyHost(
                simulation.parameters().timing().renewInterval().multipliedBy(2).plusSeconds(10));
        checker.requireStays(ttl.multipliedBy(2), 100);
    }

    /** After a password rotation, only open connections work. A process that exited could not come back. */
    void failWhileLoginsAreRejected() {
        var failing = hosts.current().orElseThrow();
        simulation.instances().forEach(it -> it.login().setRejected(true));
        failing.fail();
        await(
                () -> hosts.current()
                        .filter(it -> it != failing && it.term() == failing.term())
                        .isPresent(),
                Setup.TIMING.ttl(),
                Invariant.FAILURE_PREVENTS_NO_ELECTION,
                "a restart in place");
    }

    private void breakAllButLast(Duration timeToFailure) {
        hosts.names().subList(0, hosts.names().size() - 1).forEach(host -> hosts.breakHost(host, timeToFailure));
    }

    void stepDown() {
        simulation
                .operators()
                .issueStepDown(simulation.stores().leadershipStore().latestTerm(), Optional.empty(), Duration.ZERO);
    }

    void requireWorkOn(String host, Duration limit, Invariant invariant) {
        await(
                () -> hosts.current().filter(it -> it.host().equals(host)).isPresent(),
                limit,
                invariant,
                "work on " + host);
    }

    void await(BooleanSupplier condition, Duration limit, Invariant invariant, String state) {
        simulation.runUntil(simulation.scheduler().now() + limit.toNanos(), condition);
        if (!condition.getAsBoolean()) {
            throw new InvariantViolation(invariant, "timed out after " + limit + " waiting for " + state);
        }
    }
}
