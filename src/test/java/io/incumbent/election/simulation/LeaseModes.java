package io.incumbent.election.simulation;

import io.incumbent.election.simulation.SimulatedNetwork.Store;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Decides which store holds the lease of each instance, switches a group between the stores, and injects the faults of
 * a lease in PostgreSQL.
 */
final class LeaseModes {

    /** Where the instances of a run keep the lease. */
    enum Mode {
        REDIS,
        POSTGRESQL,
        /** Instances change their lease store as they restart, in both directions. */
        SWITCHING
    }

    /** How instances with a lease in PostgreSQL receive notifications. */
    enum Notifications {
        LISTEN,
        /** Instances poll for messages, as they do behind a transaction pooler. */
        POLLING,
        NONE
    }

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** PostgreSQL flushes an asynchronous commit within three times the default {@code wal_writer_delay}. */
    private static final Duration MAX_FLUSH_DELAY = Duration.ofMillis(600);

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Mode mode;
    private final Notifications notifications;
    private final long ttlNanos;
    private final boolean startsMixed;
    private Store target;

    LeaseModes(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random();
        var parameters = simulation.parameters();
        this.mode = parameters.hasUnreliablePostgresql() && parameters.bug() == PlantedBug.ONLY_STORE_IS_UNRELIABLE
                ? Mode.POSTGRESQL
                : parameters.mode();
        this.notifications = simulation.setup().map(Setup::notifications).orElseGet(this::drawNotifications);
        this.ttlNanos = simulation.parameters().timing().ttl().toNanos();
        this.startsMixed = random.nextInt(3) == 0;
        this.target = randomStore();
    }

    private Notifications drawNotifications() {
        if (mode == Mode.REDIS || random.nextBoolean()) {
            return Notifications.LISTEN;
        }
        return random.nextBoolean() ? Notifications.POLLING : Notifications.NONE;
    }

    Mode mode() {
        return mode;
    }

    /** Returns the lease store for an instance that starts now. */
    Store drawLeaseStore() {
        return switch (mode) {
            case REDIS -> Store.REDIS;
            case POSTGRESQL -> Store.POSTGRESQL;
            case SWITCHING -> startsMixed && simulation.scheduler().now() == 0 ? randomStore() : target;
        };
    }

    void injectFaults() {

        if (mode == Mode.SWITCHING) {
            // A slow rollout leaves the group mixed for a long time, often until the end of the run.
            repeat(random.nextBoolean() ? ttlNanos : 4 * ttlNanos, this::switchNextInstance);
        }
    }

    /** Occasionally crashes PostgreSQL right after it has granted a lease. */
    void onLeaseGrantedByPostgresql() {
        if (simulation.shouldInject(Fault.POSTGRESQL_CRASH, 20)) {
            simulation.scheduler().after(random.nextLong(20_000_000), this::crashPostgresql);
        }
    }

    /** Restarts PostgreSQL after a crash, which loses recent lease writes but no terms. */
    void crashPostgresql() {
        if (simulation.healed()) {
            return;
        }
        long lag = random.nextLong(random.nextBoolean() ? MAX_FLUSH_DELAY.toNanos() : ttlNanos);
        simulation.stores().loseLeaseWrites(simulation.scheduler().now() - lag);
        simulation.stores().fenceLock().dropAllSessions();
        simulation.network().setDown(Store.POSTGRESQL, true);
        simulation
                .scheduler()
                .after(
                        random.nextLong(ttlNanos / 20),
                        () -> simulation.network().setDown(Store.POSTGRESQL, false));
    }

    /** Kills the instances, and replaces them with ones that keep their lease in the given store. */
    void restartWith(Store store, List<SimulatedInstance> instances) {
        target = store;
        instances.forEach(simulation::replace);
    }

    /** Restarts one instance with the other lease store. Reverses the rollout when it is complete, or at random. */
    private void switchNextInstance() {
        if (pickInstanceToSwitch().isEmpty() || random.nextInt(8) == 0) {
            target = target == Store.REDIS ? Store.POSTGRESQL : Store.REDIS;
        }
        pickInstanceToSwitch().ifPresent(instance -> {
            simulation.log(instance.toString(), () -> "restarts to move its lease to " + target);
            if (random.nextInt(4) == 0) {
                instance.crash();
            } else {
                instance.deliver(() -> instance.handOver(Duration.ofNanos(ttlNanos / 4)));
            }
            simulation.scheduler().after(random.nextLong(ttlNanos / 2), () -> simulation.replace(instance));
        });
    }

    private Optional<SimulatedInstance> pickInstanceToSwitch() {
        var pending = simulation.instances().stream()
                .filter(instance -> instance.isRunning() && instance.leaseStore() != target)
                .toList();
        return pending.isEmpty() ? Optional.empty() : Optional.of(pending.get(random.nextInt(pending.size())));
    }

    /** Delivers a notification that was published in {@code store}, unless the recipient does not subscribe there. */
    void sendNotification(Store store, SimulatedInstance recipient, Runnable onNotification) {
        if (recipient.leaseStore() != store) {
            return;
        }
        Runnable send = () -> simulation.network().notify(recipient, onNotification);
        switch (store == Store.REDIS ? Notifications.LISTEN : notifications) {
            case LISTEN -> send.run();
            case POLLING -> {
                simulation.recordCoverage(CoverageScenario.NOTIFICATION_POLLED);
                simulation.scheduler().after(random.nextLong(POLL_INTERVAL.toNanos()), send);
            }
            case NONE -> simulation.recordCoverage(CoverageScenario.NOTIFICATION_UNAVAILABLE);
        }
    }

    /** Returns whether the instances, including crashed ones that have not been replaced, use different stores. */
    boolean isMixed() {
        return uses(Store.REDIS) && uses(Store.POSTGRESQL);
    }

    /** Returns whether a standby may learn of a release only from its next bid. */
    boolean missesNotifications() {
        return isMixed() || (notifications == Notifications.NONE && uses(Store.POSTGRESQL));
    }

    /**
     * Returns whether some standby can confirm that it is available to succeed the leader. A standby confirms when it
     * bids. Without a notification, it must bid before the leader ends its search, which takes one renew interval.
     */
    boolean hasConfirmingStandby(SimulatedInstance leader) {
        boolean confirms = simulation.instances().stream()
                .filter(instance -> instance != leader && instance.isRunning() && !instance.isInBackoff())
                .anyMatch(standby -> !missesNotifications()
                        || standby.timing()
                                        .renewInterval()
                                        .compareTo(leader.timing().renewInterval())
                                <= 0);
        return !simulation.excuses(Exemption.HANDOVER_MISSED, !confirms);
    }

    /**
     * Returns how much later than in a group that uses Redis a standby may react to a release. Without notifications,
     * the successor may miss its reservation, and the other standbys wait for the reservation to end.
     */
    Duration notificationDelay() {
        var parameters = simulation.parameters();
        if (missesNotifications()) {
            var timing = parameters.longestTiming();
            return parameters.realDurationOnSlowestClock(timing.renewInterval().plus(timing.reservation()));
        }
        return notifications == Notifications.POLLING && uses(Store.POSTGRESQL) ? POLL_INTERVAL : Duration.ZERO;
    }

    /**
     * Returns how much longer a failover may take in a mixed group. A standby that uses Redis cannot see a lease in
     * PostgreSQL, so its claims are rejected, and it may still be backing off when the term expires.
     */
    Duration mixedGroupDelay() {
        var parameters = simulation.parameters();
        return isMixed()
                ? parameters.realDurationOnSlowestClock(
                        parameters.longestTiming().renewInterval().dividedBy(3))
                : Duration.ZERO;
    }

    private boolean uses(Store store) {
        return simulation.instances().stream().anyMatch(instance -> instance.leaseStore() == store);
    }

    private void repeat(long maxIntervalNanos, Runnable action) {
        simulation.scheduler().after(random.nextLong(maxIntervalNanos), () -> {
            if (!simulation.healed()) {
                action.run();
                repeat(maxIntervalNanos, action);
            }
        });
    }

    private Store randomStore() {
        return random.nextBoolean() ? Store.REDIS : Store.POSTGRESQL;
    }

    @Override
    public String toString() {
        return "mode=" + mode + (mode == Mode.REDIS ? "" : " notifications=" + notifications);
    }
}
