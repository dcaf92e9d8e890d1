package io.incumbent.election.simulation;

import io.incumbent.election.simulation.SimulatedNetwork.Store;
import io.incumbent.election.store.Notification;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.InstanceIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * One simulation run, fully determined by its scenario and seed. A swarm run injects random faults for a while, heals
 * them, and then checks that the election recovers. A directed run follows its script.
 */
final class Simulation implements AutoCloseable {

    private final RandomGenerator random;
    private final SimulationParameters parameters;
    private final Optional<Setup> setup;
    private final Trace trace;
    private final Priorities priorities;
    private final VirtualTimeScheduler scheduler = new VirtualTimeScheduler();
    private final LeaseModes leaseModes;
    private final SimulatedNetwork network;
    private final SimulatedStores stores;
    private final DatabaseOutages outages;
    private final InvariantChecker checker;
    private final StatusChecker statusChecker;
    private final RestartSimulator restarts;
    private final ApplicationFaults applications;
    private final OperatorSimulator operators;
    private final Optional<SessionSimulator> sessions;
    private final Workload workload;
    private final Zones zones = new Zones(this);
    private final SimulatedHosts hosts = new SimulatedHosts(this);
    private final WorkChecker workChecker = new WorkChecker(this);
    private final List<SimulatedInstance> instances = new ArrayList<>();
    /** All instances, including those that have been replaced. */
    private final List<SimulatedInstance> allInstances = new ArrayList<>();

    private final Map<CoverageScenario, Integer> coverage = new EnumMap<>(CoverageScenario.class);

    private final Set<Exemption> exemptions = EnumSet.noneOf(Exemption.class);
    private boolean healed;
    private int startCount;

    /** Creates the run of a scenario for a seed. Consecutive seeds go through all workloads and setups. */
    static Simulation of(Scenario scenario, long seed, PlantedBug bug, Trace trace) {
        var random = new SplittableRandom(seed ^ ((long) scenario.name().hashCode() << 32));
        var workloads = scenario.workloads();
        var workload = workloads.get(Math.floorMod(seed, workloads.size()));
        return switch (scenario.group()) {
            case Scenario.Drawn(var precondition, boolean randomFaults, boolean ridesThrough) -> {
                var parameters = Stream.generate(
                                () -> SimulationParameters.draw(random, bug, randomFaults, ridesThrough))
                        .filter(precondition)
                        .findFirst()
                        .orElseThrow();
                yield new Simulation(random, parameters, trace, Optional.empty(), workload);
            }
            case Scenario.Chosen(var setups) ->
                settled(
                        setups.get(Math.floorMod(seed / workloads.size(), setups.size())),
                        workload,
                        random,
                        bug,
                        trace);
        };
    }

    /** Creates a group without faults, and runs it until the first instance is the leader and all have joined. */
    static Simulation settled(Setup setup, long seed, PlantedBug bug, Trace trace) {
        return settled(setup, Workload.NONE, new SplittableRandom(seed), bug, trace);
    }

    static Simulation settled(Setup setup, Workload workload, RandomGenerator random, PlantedBug bug, Trace trace) {
        var simulation = new Simulation(random, setup.parameters(bug), trace, Optional.of(setup), workload);
        simulation.runFor(Duration.ofMillis(100));
        while (simulation.instances.size() < setup.priorities().size()) {
            simulation.startInstance();
        }
        simulation.runFor(Setup.TIMING.renewInterval().plusNanos(simulation.random.nextLong(3_000_000_000L)));
        return simulation;
    }

    /** Creates a group that has never had a leader, and has no running instance. */
    static Simulation empty(LeaseModes.Mode mode, Workload workload, RandomGenerator random) {
        var setup = Setup.of(mode, 0);
        var simulation =
                new Simulation(random, setup.parameters(PlantedBug.NONE), Trace.SILENT, Optional.of(setup), workload);
        simulation.instances.getFirst().crash();
        return simulation;
    }

    private Simulation(
            RandomGenerator random,
            SimulationParameters parameters,
            Trace trace,
            Optional<Setup> setup,
            Workload workload) {
        this.workload = workload;
        this.setup = setup;
        this.random = random;
        this.parameters = parameters;
        this.trace = trace;
        this.leaseModes = new LeaseModes(this);
        this.priorities = new Priorities(this);
        this.network = new SimulatedNetwork(this);
        this.outages = new DatabaseOutages(this);
        this.stores = new SimulatedStores(this, newClock(), newClock());
        this.checker = new InvariantChecker(this);
        this.statusChecker = new StatusChecker(this, allInstances);
        this.restarts = new RestartSimulator(this);
        this.operators = new OperatorSimulator(this);
        this.applications = new ApplicationFaults(this);
        this.sessions = workload.isSession() ? Optional.of(new SessionSimulator(this)) : Optional.empty();
        if (setup.isPresent()) {
            healed = true;
            network.heal();
        }
        for (int i = 0; i < (setup.isPresent() ? 1 : parameters.instanceCount()); i++) {
            startInstance();
        }
        log("simulation", () -> leaseModes + " " + TraceFormat.of(parameters.toString(), 0));
    }

    /**
     * Runs the simulation to completion.
     *
     * @throws InvariantViolation as soon as an invariant is violated
     */
    void run(Scenario scenario) {
        scenario.script().accept(this);
    }

    void runSwarm() {
        injectRandomFaults();
        heal();
        if (!excuses(Exemption.REUSED_IDS, parameters.reusedIds())) {
            sessions.ifPresentOrElse(SessionSimulator::checkRecovery, () -> new RecoveryCheck(this).run());
        }
    }

    /** Terminates the threads of all instances. */
    @Override
    public void close() {
        allInstances.forEach(SimulatedInstance::terminateThreads);
    }

    void runFor(Duration time) {
        runUntil(scheduler.now() + time.toNanos());
    }

    void injectRandomFaults() {
        long ttl = parameters.timing().ttl().toNanos();
        new FaultSchedule(this).injectFaults();
        leaseModes.injectFaults();
        applications.injectFaults();
        operators.issueCommands();
        sessions.ifPresent(SessionSimulator::injectFaults);
        runUntil(4 * ttl + random.nextLong(4 * ttl));
    }

    /** Decides whether an enabled fault strikes right now, at a moment when it is most likely to do harm. */
    boolean shouldInject(Fault fault, int oneIn) {
        return !healed && parameters.faults().contains(fault) && random.nextInt(oneIn) == 0;
    }

    void runUntil(long limit) {
        runUntil(limit, () -> false);
    }

    /** Runs until the condition holds, but not beyond the given time. */
    void runUntil(long limit, BooleanSupplier condition) {
        while (!condition.getAsBoolean() && scheduler.step(limit)) {
            if (trace != Trace.SILENT) {
                trace.printStores(scheduler.now(), leaseModes.mode(), stores);
            }
            checker.check();
            sessions.ifPresent(SessionSimulator::check);
            statusChecker.checkIfDue();
        }
    }

    void heal() {
        log("simulation", () -> "healed");
        healed = true;
        network.heal();
        applications.setAllHealthy(true);
        operators.resumeElection();
        for (var instance : List.copyOf(instances)) {
            for (var store : Store.values()) {
                instance.setPartitioned(store, false);
            }
            instance.setSlow(false);
            instance.resume(true);
        }
        int targetCount = workload.dependsOnHost() ? 0 : 1 + random.nextInt(parameters.instanceCount());
        while (instances.stream()
                        .filter(it -> it.isRunning() && !it.work().isShutdownRequested())
                        .count()
                < targetCount) {
            startInstance();
        }
    }

    /** Starts instances until the given number are running, and gives them time to join. */
    void ensureRunning(int count) {
        long missing =
                count - instances.stream().filter(SimulatedInstance::isRunning).count();
        if (missing > 0) {
            LongStream.range(0, missing).forEach(_ -> startInstance());
            runFor(parameters.longestTtl().multipliedBy(2));
        }
    }

    void startInstance() {
        // Draw IDs from a small range, so that some of them collide.
        RandomGenerator collidingIdRandom = () -> (long) random.nextInt(64) << 32;
        var name = workload.dependsOnHost() ? hosts.add() : "i";
        addInstance(
                new InstanceIdentity("group", name, "host", "1", "process " + ++startCount, collidingIdRandom), stores);
    }

    /**
     * Starts an instance that uses the same group and Redis as the others, but a separate, empty copy of the database.
     */
    SimulatedInstance startWithCopiedDatabase() {
        addInstance(
                Identities.registered("group", "copy", "host", "1"), new SimulatedStores(this, newClock(), newClock()));
        return instances.getLast();
    }

    private void addInstance(InstanceIdentity identity, SimulatedStores database) {
        track(new SimulatedInstance(identity, this, database, newClock(), new SimulatedDirectory()));
    }

    private void track(SimulatedInstance instance) {
        instances.add(instance);
        allInstances.add(instance);
        zones.place(instance);
        sessions.ifPresent(it -> it.onInstanceStart(instance));
        if (leaseModes.mode() == LeaseModes.Mode.SWITCHING) {
            log(instance.toString(), () -> "keeps its lease in " + instance.leaseStore());
        }
    }

    /** Starts a new process on the machine of {@code predecessor}. */
    void restart(SimulatedInstance predecessor, SimulatedDirectory directory) {
        var name = workload.dependsOnHost() ? predecessor.identity().name() : "r";
        var identity = new InstanceIdentity("group", name, "host", "1", "process " + ++startCount, random);
        track(new SimulatedInstance(identity, this, stores, predecessor.copyMachineClock(), directory));
        log(instances.getLast().toString(), () -> "restarts after " + predecessor);
    }

    /** Restarts a process with the same name and a new ID, unless it has already been replaced. */
    void restartOnHost(SimulatedInstance predecessor) {
        if (instances.remove(predecessor)) {
            predecessor.crash();
            restart(predecessor, predecessor.directory());
        }
    }

    /** Replaces a process with a new one. The new process has a different ID, except in runs that reuse IDs. */
    void replace(SimulatedInstance predecessor) {
        if (!healed && workload.dependsOnHost()) {
            restartOnHost(predecessor);
        } else if (!healed && restarts.shouldOverlap(predecessor)) {
            restart(predecessor, predecessor.directory());
            scheduler.after(parameters.timing().ttl().toNanos(), () -> replace(predecessor));
        } else if (!healed) {
            predecessor.crash();
            instances.remove(predecessor);
            if (parameters.reusedIds()) {
                addInstance(Identities.registered("group", predecessor.toString(), "host", "1"), stores);
            } else if (restarts.isEnabled()) {
                restart(predecessor, restarts.pickDirectory(predecessor));
            } else {
                startInstance();
            }
            log(instances.getLast().toString(), () -> "starts in place of " + predecessor);
        }
    }

    /**
     * Notifies the instances that the lease was released. An instance that misses the notification detects the release
     * on its next bid.
     */
    void publishRelease(Store store, String text) {
        for (var instance : instances) {
            if (healed || random.nextInt(4) > 0) {
                leaseModes.sendNotification(store, instance, () -> instance.onMessage(text));
            }
        }
    }

    /**
     * Publishes a notification to the instances that keep their lease in the store. As in production, an unrecognized
     * message counts as a lease release.
     */
    void publish(Store store, Notification notification) {
        if (Notification.parse(notification.text()).isEmpty()) {
            publishRelease(store, notification.text());
            return;
        }
        for (var instance : instances) {
            leaseModes.sendNotification(store, instance, () -> instance.onMessage(notification.text()));
        }
    }

    private DriftingClock newClock() {
        long second = 1_000_000_000;
        long origin =
                parameters.clockNearOverflow() ? Long.MAX_VALUE - random.nextLong(200 * second) : random.nextLong();
        double deviation = parameters.extremeRates() ? (random.nextBoolean() ? 1 : -1) : random.nextDouble(-1, 1);
        return new DriftingClock(origin, 1 + deviation * parameters.drift());
    }

    /** Returns whether the exemption applies, and counts it if so. Call this only for a check that would fail. */
    boolean excuses(Exemption exemption, boolean applies) {
        if (applies) {
            exemptions.add(exemption);
        }
        return applies;
    }

    Set<Exemption> exemptions() {
        return exemptions;
    }

    void recordCoverage(CoverageScenario scenario) {
        coverage.merge(scenario, 1, Integer::sum);
    }

    void recordCoverage(CoverageScenario scenario, boolean condition) {
        if (condition) {
            recordCoverage(scenario);
        }
    }

    void recordCoverageIfLeaderExists(CoverageScenario scenario) {
        recordCoverage(scenario, checker.currentLeaderRecord().isPresent());
    }

    void log(String actor, String message) {
        log(actor, () -> message);
    }

    void log(String actor, Supplier<String> message) {
        trace.print(scheduler.now(), actor, message);
    }

    Map<CoverageScenario, Integer> coverage() {
        return coverage;
    }

    boolean healed() {
        return healed;
    }

    RandomGenerator random() {
        return random;
    }

    SimulationParameters parameters() {
        return parameters;
    }

    VirtualTimeScheduler scheduler() {
        return scheduler;
    }

    Optional<Setup> setup() {
        return setup;
    }

    Optional<SessionSimulator> sessions() {
        return sessions;
    }

    Workload workload() {
        return workload;
    }

    SimulatedHosts hosts() {
        return hosts;
    }

    WorkChecker workChecker() {
        return workChecker;
    }

    Priorities priorities() {
        return priorities;
    }

    LeaseModes leaseModes() {
        return leaseModes;
    }

    SimulatedNetwork network() {
        return network;
    }

    Zones zones() {
        return zones;
    }

    DatabaseOutages outages() {
        return outages;
    }

    SimulatedStores stores() {
        return stores;
    }

    RestartSimulator restarts() {
        return restarts;
    }

    OperatorSimulator operators() {
        return operators;
    }

    ApplicationFaults applicationFaults() {
        return applications;
    }

    InvariantChecker checker() {
        return checker;
    }

    StatusChecker statusChecker() {
        return statusChecker;
    }

    List<SimulatedInstance> instances() {
        return instances;
    }
}
