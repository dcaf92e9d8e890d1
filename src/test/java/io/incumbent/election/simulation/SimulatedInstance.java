package io.incumbent.election.simulation;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.session.Sessions;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.store.Threads;
import io.incumbent.election.wiring.ElectionFactory;
import io.incumbent.election.wiring.ElectionFactory.ElectionComponents;
import io.incumbent.election.wiring.ElectionSettings;
import io.incumbent.election.wiring.Environment;
import io.incumbent.election.wiring.TestCoordinator;
import io.incumbent.platform.config.InstanceIdentity;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jboss.logging.Logger.Level;

/**
 * A simulated process that runs the production election on its own clock, and queues messages while it is
 * paused.
 */
final class SimulatedInstance {

    /**
     * The suspension state of the machine. The monotonic clock keeps running during a {@code COUNTED} suspension. It
     * stops during an {@code UNCOUNTED} one, as when a hypervisor freezes the VM.
     */
    enum Suspension {
        NONE,
        COUNTED,
        UNCOUNTED
    }

    private final InstanceIdentity identity;
    private final Simulation simulation;
    private final SimulatedStores database;
    private final DriftingClock clock;
    private final SimulatedDirectory directory;
    private final Store leaseStore;
    private final Timing timing;
    private final boolean supportsConsent;
    private final RequestRateChecker requestRate;
    private final SimulatedStoreCalls calls;
    private final ShellBugInjector bugInjector;
    private final FencedWorker worker;
    private final Advertisement advertisement;
    private final SimulatedLogin login;
    private final SimulatedHealth health;
    private final SimulatedThreads threads;
    private final SimulatedTermWork work;
    private final ElectionComponents election;
    private final Optional<SimulatedProgram> program;
    private final Queue<Event> events = new ArrayDeque<>();
    private boolean handlingEvents;
    private final Set<Store> partitionedFrom = EnumSet.noneOf(Store.class);
    private final Set<Store> timingOutStores = EnumSet.noneOf(Store.class);
    private final List<Runnable> inbox = new ArrayList<>();
    private boolean paused;
    private Suspension suspension = Suspension.NONE;
    private long suspendedAt;
    private long wallClockLag;
    private boolean crashed;
    private boolean hasShutDown;

    private boolean slow;
    private long timerGeneration;

    /**
     * Creates and starts an instance.
     *
     * @param database the database that all instances share, or a copy of it in the copied-database scenario
     */
    SimulatedInstance(
            InstanceIdentity identity,
            Simulation simulation,
            SimulatedStores database,
            DriftingClock clock,
            SimulatedDirectory directory) {
        this.directory = directory;
        this.database = database;
        this.identity = identity;
        this.simulation = simulation;
        this.clock = clock;
        this.leaseStore = simulation.leaseModes().drawLeaseStore();
        this.supportsConsent = leaseStore == Store.REDIS;
        var drawn = simulation.parameters().drawTiming(simulation.random(), leaseStore);
        var outageLimit = simulation.parameters().timing().databaseOutageLimit();
        this.timing =
                supportsConsent && outageLimit.isPresent() ? drawn.withDatabaseRideThrough(outageLimit.get()) : drawn;
        this.requestRate = new RequestRateChecker(
                this::toString, simulation.scheduler(), simulation.operators().isEnabled());
        this.calls = new SimulatedStoreCalls(simulation, this, requestRate);
        this.bugInjector = new ShellBugInjector(simulation, this);
        this.worker = new FencedWorker(simulation, this);
        this.threads = new SimulatedThreads(this, simulation.operators()::schedulingDelay);
        this.work = new SimulatedTermWork(simulation, this);
        this.health = new SimulatedHealth(simulation, this);
        this.login = new SimulatedLogin(simulation.scheduler());
        this.advertisement = new Advertisement(
                new Eligibility(this::now, this::handle, true),
                simulation.priorities().draw(identity.name()),
                simulation.hosts().kindOf(identity.name()),
                Optional.empty());
        this.election = ElectionFactory.create(settings(), environment());
        this.program = simulation.workload().isProgram() && hasWorkload()
                ? Optional.of(new SimulatedProgram(simulation, this, election))
                : Optional.empty();
        election.handover().initialize(work, work.readinessTimeout());
        scheduleWakeUp();
    }

    private boolean hasWorkload() {
        return simulation.hosts().hasWorkload(identity.name());
    }

    private ElectionSettings settings() {
        return new ElectionSettings(
                identity,
                timing,
                leaseStore == Store.REDIS ? LeaseStoreType.REDIS : LeaseStoreType.POSTGRESQL,
                simulation.priorities().failbackDelay(),
                simulation.setup().map(Setup::healthBackoff).orElse(true),
                timing.ttl(),
                timing.renewInterval().multipliedBy(simulation.parameters().renewalsPerConsistencyCheck()),
                Optional.of(Level.TRACE));
    }

    private Environment environment() {

        var consents = new SimulatedConsents(simulation, this);
        return new Environment(
                new Environment.Clocks(
                        this::now,
                        () -> Instant.ofEpochSecond(0, simulation.scheduler().now() - wallClockLag)),
                threads,
                simulation.random(),
                event -> {
                    work.checkDrained(event);
                    handle(event);
                },
                advertisement,
                new Environment.Stores(
                        calls,
                        new SimulatedLease(simulation, this, consents),
                        supportsConsent ? Optional.of(consents) : Optional.empty(),
                        new SimulatedTermStore(simulation, this),
                        (_, dispatcher) -> new SimulatedSubscription(dispatcher, this::now),
                        () -> TestCoordinator.READY,
                        worker::drain,
                        _ -> Optional.empty(),
                        Optional::empty),
                new Environment.Host(
                        () -> directory.open(this, simulation.parameters().bug()),
                        hasWorkload() ? health.check() : Optional.empty(),
                        hasWorkload() ? simulation.sessions().map(SessionSimulator::stopTimeout) : Optional.empty()),
                new CompositeMeterRegistry(),
                (before, event, step, _) -> {
                    simulation.checker().onStep(this, before, event, step);
                    health.followLeadership();
                });
    }

    /** Delivers a message to this process. A crashed process drops it, and a paused one handles it when it resumes. */
    void deliver(Runnable message) {
        if (crashed) {
            return;
        }
        if (paused) {
            inbox.add(message);
        } else {
            message.run();
        }
    }

    void schedule(Duration delay, Runnable action) {
        simulation.scheduler().at(clock.realTimeAt(now() + delay.toNanos()), () -> deliver(action));
    }

    /** Queues an event, and runs the election loop until the queue is empty. A due tick comes first. */
    void handle(Event event) {
        events.add(event);
        if (handlingEvents) {
            return;
        }
        handlingEvents = true;
        for (var next = events.poll(); next != null; next = events.poll()) {
            if (next instanceof Event.ReleaseNotified || next instanceof Event.PromiseEnded) {
                requestRate.onNotification();
            }
            if (election.driver().isTickDue(now())) {
                election.driver().handle(new Event.Tick());
            }
            election.driver().handle(bugInjector.rewriteEvent(next));
        }
        handlingEvents = false;
        scheduleWakeUp();
    }

    /** Shuts down gracefully. A leader first searches for a successor, for at most {@code timeout}. */
    void handOver(Duration timeout) {
        requestRate.onNotification(); // The search for a successor sends additional requests.
        work.onShutdownRequested(timeout);
        threads.execute(() -> {
            try {
                election.handover().shutDown(Duration.ZERO, Optional.of(timeout));
                hasShutDown = true;
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    /** Returns whether {@link #handOver} has finished, so that a real process would go on to exit. */
    boolean hasShutDown() {
        return hasShutDown;
    }

    /** Simulates a second SIGTERM. */
    void cancelWaits() {
        election.handover().cancelWaits();
        sessions().ifPresent(Sessions::stopWaiting);
    }

    /** Simulates the exit of the supervised program. */
    void onProgramExit() {
        threads.execute(() -> {
            try {
                election.handover()
                        .onProgramExit(
                                role() instanceof Role.Leader leader
                                        ? leader.record().term()
                                        : Term.NONE);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    /** Receives the text of a notification. */
    void onMessage(String text) {
        if (!identity.isRegistered()) {
            return; // It has not subscribed yet, and its ID may belong to another instance.
        }
        requestRate.onNotification();
        ((SimulatedSubscription) election.subscription()).dispatcher().onMessage(text);
    }

    /** Returns whether a planted bug makes the release depend on a leader flag that has already been cleared. */
    boolean skipsRelease() {
        return simulation.parameters().bug() == PlantedBug.RELEASE_GUARDED_BY_A_FLAG
                && verifiedRecord().isEmpty();
    }

    /** Terminates the threads of this instance at the end of the run. */
    void terminateThreads() {
        threads.abortAll();
    }

    /** Schedules the next tick, and invalidates any earlier timer. */
    private void scheduleWakeUp() {
        long generation = ++timerGeneration;
        var driver = election.driver();
        schedule(driver.isTickDue(now()) ? Duration.ZERO : driver.maxWait(now()), () -> {
            if (generation == timerGeneration) {
                handle(new Event.Tick());
            }
        });
    }

    /** Returns the real time at which the next tick is due. */
    Optional<Long> nextTickAt() {
        return role().wakeAt().map(at -> clock.realTimeAt(at.nanos()));
    }

    void pause() {
        paused = true;
    }

    /**
     * Resumes the process and handles the queued messages. Unless {@code inOrder} is set, the messages are shuffled to
     * simulate a race between threads.
     */
    void resume(boolean inOrder) {
        if (paused && !crashed) {
            paused = false;
            endSuspension();
            var queued = new ArrayList<>(inbox);
            inbox.clear();
            if (!inOrder) {
                Collections.shuffle(queued, new Random(simulation.random().nextLong()));
            }
            queued.forEach(this::deliver);
        }
    }

    /** Suspends the machine until {@link #resume} is called. */
    void suspend(Suspension mode) {
        pause();
        suspension = mode;
        suspendedAt = simulation.scheduler().now();
    }

    private void endSuspension() {
        var mode = suspension;
        suspension = Suspension.NONE;
        var bug = simulation.parameters().bug();
        if (mode == Suspension.UNCOUNTED
                || (mode == Suspension.COUNTED && bug == PlantedBug.CLOCK_STOPS_DURING_SUSPEND)) {
            clock.jump(clock.readingAt(suspendedAt) - now());
            if (bug == PlantedBug.CLOCK_JUMP_UNDETECTED || bug == PlantedBug.CLOCK_STOPS_DURING_SUSPEND) {
                wallClockLag += simulation.scheduler().now() - suspendedAt;
            }
            // The wall clock is already correct, so the first iteration of the election loop detects the jump.
            handle(new Event.Tick());
        }
    }

    void crash() {
        if (!crashed) {
            simulation.restarts().onCrash(this);
            program.ifPresent(SimulatedProgram::onInstanceCrash);
            simulation.sessions().ifPresent(it -> it.onInstanceCrash(this));
        }
        crashed = true;
        inbox.clear();
    }

    void setPartitioned(Store store, boolean partitioned) {
        if (partitioned) {
            partitionedFrom.add(store);
        } else {
            partitionedFrom.remove(store);
        }
    }

    void setSlow(boolean isSlow) {
        slow = isSlow;
    }

    /** Returns whether the messages of this instance are often delayed. */
    boolean isSlow() {
        return slow;
    }

    /** Makes all further responses from the store arrive after their calls have timed out, so they are dropped. */
    void dropResponsesFrom(Store store) {
        timingOutStores.add(store);
    }

    boolean dropsResponsesFrom(Store store) {
        return timingOutStores.contains(store);
    }

    boolean isPartitionedFrom(Store store) {
        return partitionedFrom.contains(store);
    }

    /**
     * Returns the leader record if this instance currently considers itself the leader. This also applies while the
     * process is paused, because its clock keeps running.
     */
    Optional<LeaderRecord> verifiedRecord() {
        if (crashed || suspension == Suspension.UNCOUNTED || !(role() instanceof Role.Leader leader)) {
            return Optional.empty();
        }
        if (simulation.parameters().bug() == PlantedBug.NAIVE_DEADLINE) {
            return now() < leader.trustedUntil().nanos() ? Optional.of(leader.record()) : Optional.empty();
        }
        return leader.verifiedRecord(now());
    }

    /**
     * Simulates reporting the remaining leadership validity period to a client program.
     *
     * @return the real time at which that period ends
     */
    long reportValidity(boolean saveToRestartFile) {
        var trustedFor =
                role() instanceof Role.Leader leader ? leader.trustedUntil().remaining(now()) : Duration.ZERO;
        if (saveToRestartFile) {
            election.directory().recordValidityPeriod(trustedFor);
        }
        return clock.realTimeAt(now() + trustedFor.toNanos());
    }

    SimulatedDirectory directory() {
        return directory;
    }

    /** Returns the clock for a new process on the same machine. */
    DriftingClock copyMachineClock() {
        return clock.copy();
    }

    long now() {
        return clock.readingAt(simulation.scheduler().now());
    }

    SimulatedStoreCalls calls() {
        return calls;
    }

    RequestRateChecker requestRate() {
        return requestRate;
    }

    Store leaseStore() {
        return leaseStore;
    }

    Timing timing() {
        return timing;
    }

    SimulatedStores database() {
        return database;
    }

    LeadershipState state() {
        return election.state().read();
    }

    Role role() {
        return election.currentRole().get();
    }

    ShellBugInjector bugInjector() {
        return bugInjector;
    }

    SimulatedTermWork work() {
        return work;
    }

    Optional<Sessions> sessions() {
        return election.sessions();
    }

    Optional<SimulatedProgram> program() {
        return program;
    }

    FencedWorker worker() {
        return worker;
    }

    InstanceIdentity identity() {
        return identity;
    }

    boolean crashed() {
        return crashed;
    }

    boolean paused() {
        return paused;
    }

    void setApplicationHealthy(boolean healthy) {
        health.setHealthy(healthy);
    }

    /** Returns whether this instance is running and not stopping, so that it can be elected now or later. */
    boolean isRunning() {
        return !crashed
                && !(role() instanceof Role.Stopped)
                && !(role() instanceof Role.SteppingDown steppingDown && steppingDown.stopping());
    }

    Eligibility eligibility() {
        return advertisement.eligibility();
    }

    /** Returns whether the instance is in a health check backoff, or PostgreSQL has not learned of its end yet. */
    boolean isInBackoff() {
        return Stream.of(advertisement.candidacy(), database.leadershipStore().candidacy(toString()))
                .anyMatch(new Ineligibility.Backoff().candidacy()::equals);
    }

    Advertisement advertisement() {
        return advertisement;
    }

    SimulatedLogin login() {
        return login;
    }

    Threads threads() {
        return threads;
    }

    /** Returns the instance ID, which does not change after registration. */
    @Override
    public String toString() {
        return identity.instance();
    }
}
