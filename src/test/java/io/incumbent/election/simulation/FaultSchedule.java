package io.incumbent.election.simulation;

import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.simulation.SimulatedInstance.Suspension;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Injects the enabled faults at random times until the recovery phase begins. */
final class FaultSchedule {

    private final Simulation simulation;
    private final RandomGenerator random;
    private final long ttlNanos;

    FaultSchedule(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random();
        this.ttlNanos = simulation.parameters().timing().ttl().toNanos();
    }

    void injectFaults() {
        simulation.scheduler().after(random.nextLong(ttlNanos / 2), () -> {
            if (!simulation.healed()) {
                injectFault();
                injectFaults();
            }
        });
    }

    private void injectFault() {
        var victim = pickVictim();
        var stores = simulation.stores();
        var faults = simulation.parameters().faults();
        switch (faults.get(random.nextInt(faults.size()))) {
            case PAUSE -> pause(victim);
            case SUSPEND -> suspendMachine(victim);
            case CRASH -> crash(victim);
            case STEP_DOWN ->
                send(victim, new Event.StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty()));
            case STOP -> stop(victim);
            case LEASE_STORE_PARTITION -> partition(victim, victim.leaseStore());
            case POSTGRESQL_PARTITION -> partition(victim, Store.POSTGRESQL);
            case FULL_PARTITION -> partitionFromBothStores(victim);
            case REDIS_OUTAGE -> takeDown(Store.REDIS);
            case POSTGRESQL_OUTAGE -> takeDown(Store.POSTGRESQL);
            case SLOW_LINK -> slowDown(victim);
            case SLOW_LINK_THEN_PARTITION -> slowDownThenPartition(victim);
            case SPURIOUS_NOTIFICATION -> simulation.publishRelease(victim.leaseStore(), "released");
            case STORE_CLOCK_BACK -> stores.moveClockBack(randomStore(), randomDuration(1_000));
            case STORE_CLOCK_FORWARD ->
                stores.moveClockForward(
                        simulation.parameters().hasUnreliableRedis() ? Store.REDIS : Store.POSTGRESQL,
                        randomDuration(1_000));
            case LEASE_EXPIRY_LOSS -> stores.removeLeaseExpiry();
            case EXTENDED_RECORDS_THEN_PARTITION -> extendRecordsThenPartition(victim);
            case TERM_CORRUPTION -> stores.corruptTerm();
            case FOREIGN_LEASE -> stores.overwriteWithForeignLease();
            case REDIS_FAILOVER -> stores.scheduleRedisFailover(Duration.ofNanos(randomFaultNanos()));
            case REDIS_DATA_LOSS -> stores.simulateRedisDataLoss();
            case POSTGRESQL_FAILOVER ->
                stores.failOverPostgres(simulation.scheduler().now() - random.nextLong(ttlNanos));
            case POSTGRESQL_CRASH -> simulation.leaseModes().crashPostgresql();
        }
    }

    /** Usually picks the leader, because faults on standbys rarely matter. */
    private SimulatedInstance pickVictim() {
        var instances = simulation.instances();
        if (random.nextInt(4) > 0) {
            for (var instance : instances) {
                if (instance.verifiedRecord().isPresent()) {
                    return instance;
                }
            }
        }
        return instances.get(random.nextInt(instances.size()));
    }

    private void pause(SimulatedInstance victim) {
        long duration = randomFaultNanos();
        boolean inOrder = random.nextBoolean();
        simulation.recordCoverage(
                CoverageScenario.LEADER_PAUSED_BEYOND_TTL,
                duration > ttlNanos && victim.verifiedRecord().isPresent() && !victim.paused());
        simulation.log(
                victim.toString(),
                () -> "paused for " + TraceFormat.of(Duration.ofNanos(duration).toString(), 0));
        victim.pause();
        simulation.scheduler().after(duration, () -> victim.resume(inOrder));
    }

    private void suspendMachine(SimulatedInstance victim) {
        if (victim.paused()) {
            return;
        }
        var mode = random.nextBoolean() ? Suspension.COUNTED : Suspension.UNCOUNTED;
        // An instance cannot detect a clock freeze that is shorter than the safety margin, so such a freeze reduces the
        // margin. This is a known limitation (see docs/concepts/guarantees.md), and the simulation injects only longer
        // freezes.
        var minDuration =
                mode == Suspension.COUNTED ? Duration.ZERO : victim.timing().margin();
        long duration = Math.max(randomDuration(1_000).toNanos(), minDuration.toNanos());
        boolean inOrder = random.nextBoolean();
        simulation.recordCoverage(
                mode == Suspension.COUNTED
                        ? CoverageScenario.SUSPENDED_WHILE_LEADING
                        : CoverageScenario.CLOCK_FROZEN_WHILE_LEADING,
                victim.verifiedRecord().isPresent());
        simulation.log(victim.toString(), () -> "suspended (" + mode + ") for " + Duration.ofNanos(duration));
        victim.suspend(mode);
        simulation.scheduler().after(duration, () -> victim.resume(inOrder));
    }

    /**
     * Pushes the expiry of the lease and the term beyond their TTL, then partitions the victim so that it cannot renew
     * or release them. No new leader can be elected until another instance caps the expiry.
     */
    private void extendRecordsThenPartition(SimulatedInstance victim) {
        simulation.scheduler().after(ttlNanos + random.nextLong(ttlNanos), () -> {
            if (simulation.healed()) {
                return;
            }
            if (simulation.parameters().hasUnreliableRedis()) {
                simulation.stores().lease(Store.REDIS).deleteLeaseKey();
            } else {
                simulation.stores().removeLeaseExpiry();
            }
            simulation.stores().moveClockBack(Store.POSTGRESQL, Duration.ofHours(1));
            partitionFromBothStores(victim);
        });
    }

    private Store randomStore() {
        return random.nextBoolean() ? Store.REDIS : Store.POSTGRESQL;
    }

    /** Returns a duration that is usually close to the TTL, and occasionally up to {@code maxTtls} times as long. */
    private Duration randomDuration(int maxTtls) {
        return Duration.ofNanos(random.nextInt(3) > 0 ? randomFaultNanos() : random.nextLong(maxTtls * ttlNanos));
    }

    private void crash(SimulatedInstance victim) {
        simulation.log(victim.toString(), () -> "crashes");
        victim.crash();
        restartLater(victim);
    }

    /**
     * Stops the victim in one of three ways: without a successor, with a named successor, or through a handover. The
     * named successor can be any instance, even a crashed, paused, or stopping one.
     */
    private void stop(SimulatedInstance victim) {
        switch (random.nextInt(3)) {
            case 0 -> send(victim, new Event.StopRequested());
            case 1 -> {
                var successor = simulation
                        .instances()
                        .get(random.nextInt(simulation.instances().size()));
                send(victim, new Event.StopRequested(Optional.of(successor.toString())));
            }
            default -> {
                var timeout = Duration.ofNanos(randomFaultNanos());
                victim.deliver(() -> victim.handOver(timeout));
            }
        }
        restartLater(victim);
    }

    private void send(SimulatedInstance victim, Event request) {
        victim.deliver(() -> victim.handle(request));
    }

    /** Schedules a replacement process. The old process never runs again. */
    private void restartLater(SimulatedInstance stoppedInstance) {
        simulation.scheduler().after(random.nextLong(ttlNanos), () -> simulation.replace(stoppedInstance));
    }

    private void slowDown(SimulatedInstance victim) {
        long duration = randomFaultNanos();
        simulation.log(
                victim.toString(),
                () -> "slow for " + TraceFormat.of(Duration.ofNanos(duration).toString(), 0));
        victim.setSlow(true);
        simulation.scheduler().after(duration, () -> victim.setSlow(false));
    }

    /** Delays the victim's messages and then partitions it, so the last responses that it receives are stale. */
    private void slowDownThenPartition(SimulatedInstance victim) {
        slowDown(victim);
        simulation.scheduler().after(random.nextLong(ttlNanos / 2), () -> partitionFromBothStores(victim));
    }

    private void partitionFromBothStores(SimulatedInstance victim) {
        partition(victim, Store.REDIS);
        partition(victim, Store.POSTGRESQL);
    }

    private void partition(SimulatedInstance victim, Store store) {
        if (simulation.healed()) {
            return;
        }
        long duration = randomFaultNanos();
        simulation.log(
                victim.toString(),
                () -> "partitioned from " + store + " for "
                        + TraceFormat.of(Duration.ofNanos(duration).toString(), 0));
        victim.setPartitioned(store, true);
        simulation.scheduler().after(duration, () -> victim.setPartitioned(store, false));
    }

    private void takeDown(Store store) {
        long duration = randomFaultNanos();
        simulation.log(
                store.toString(),
                () -> "down for " + TraceFormat.of(Duration.ofNanos(duration).toString(), 0));
        simulation.network().setDown(store, true);
        if (store == Store.POSTGRESQL) {
            simulation.stores().fenceLock().dropAllSessions();
        } else if (simulation.parameters().hasUnreliableRedis() && random.nextBoolean()) {
            simulation.stores().simulateRedisDataLoss(); // Redis restarts without its data.
        }
        simulation.scheduler().after(duration, () -> simulation.network().setDown(store, false));
    }

    /** Returns a random duration from one of three ranges: up to 5% of the TTL, up to the TTL, or 1 to 2.5 TTLs. */
    private long randomFaultNanos() {
        return switch (random.nextInt(3)) {
            case 0 -> random.nextLong(ttlNanos / 20);
            case 1 -> random.nextLong(ttlNanos);
            default -> ttlNanos + random.nextLong(ttlNanos * 3 / 2);
        };
    }
}
