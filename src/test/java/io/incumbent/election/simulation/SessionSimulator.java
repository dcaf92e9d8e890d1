package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Attaches applications to the instances of a run, injects faults into them, and checks that at most one is active.
 * The instances and the stores suffer their usual faults at the same time.
 */
final class SessionSimulator {

    private final Simulation simulation;
    private final RandomGenerator random;

    private final long ttl;
    private final List<SimulatedApplication> applications = new ArrayList<>();
    private final Map<Long, SimulatedSocket> termOwners = new HashMap<>();
    private long latestTerm;

    SessionSimulator(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random();

        this.ttl = simulation.parameters().timing().ttl().toNanos();
    }

    Duration stopTimeout() {
        return Duration.ofNanos(ttl);
    }

    /** A restarted instance inherits the applications of its predecessor, which has the same runtime directory. */
    void onInstanceStart(SimulatedInstance instance) {
        var inherited = applications.stream()
                .filter(it -> !it.isDead() && it.instance().directory() == instance.directory())
                .toList();
        inherited.forEach(application -> application.moveTo(instance));
        for (int i = inherited.isEmpty() ? 1 + random.nextInt(2) : 0; i > 0; i--) {
            start(instance);
        }
    }

    void start(SimulatedInstance instance) {
        if (instance.sessions().isPresent()) {
            applications.add(new SimulatedApplication(this, simulation, instance));
        }
    }

    void onInstanceCrash(SimulatedInstance instance) {
        applications.forEach(application -> application.onInstanceCrash(instance));
    }

    void injectFaults() {
        simulation.scheduler().after(random.nextLong(ttl), () -> {
            if (!simulation.healed()) {
                injectFault(pickVictim());
                injectFaults();
            }
        });
    }

    private SimulatedApplication pickVictim() {
        for (var application : active()) {
            if (random.nextInt(4) > 0) {
                return application;
            }
        }
        return applications.get(random.nextInt(applications.size()));
    }

    private void injectFault(SimulatedApplication victim) {
        if (victim.isDead()) {
            return;
        }
        switch (random.nextInt(6)) {
            case 0 -> {
                simulation.log(victim.toString(), "is killed");
                victim.kill();
                simulation.scheduler().after(random.nextLong(ttl), () -> start(victim.instance()));
            }
            case 1 -> victim.sendGarbage();
            case 2 -> victim.injectError();
            case 3 -> {
                var instance = victim.instance();
                simulation.log(instance.toString(), "crashes and restarts immediately");
                if (simulation.instances().contains(instance)) {
                    simulation.replace(instance);
                }
            }
            default -> {
                simulation.log(victim.toString(), "is paused");
                victim.pause();
                simulation.scheduler().after(random.nextLong(2 * ttl), victim::resume);
            }
        }
    }

    void onStart(SimulatedSocket session, long term) {
        if (termOwners.computeIfAbsent(term, _ -> session) != session || term < latestTerm) {
            throw new InvariantViolation(
                    Invariant.P9_ONE_SESSION_PER_TERM, "term " + term + " was granted again after term " + latestTerm);
        }
        simulation.recordCoverage(CoverageScenario.SESSION_TAKEOVER, latestTerm > 0 && term > latestTerm);
        latestTerm = term;
    }

    void forgetTermsAfter(long term) {
        termOwners.keySet().removeIf(it -> it > term);
        latestTerm = Math.min(latestTerm, term);
    }

    void resumeAll() {
        applications.forEach(SimulatedApplication::resume);
    }

    void check() {
        var active = active();
        if (active.size() > 1) {
            throw new InvariantViolation(Invariant.P9_ONE_ACTIVE_SESSION, active + " are active");
        }
    }

    List<SimulatedApplication> active() {
        var active = new ArrayList<SimulatedApplication>();
        for (var application : applications) {
            if (application.isActive()) {
                active.add(application);
            }
        }
        return active;
    }

    /** Checks that the work resumes after the faults, and that it moves on without a wait if its process dies. */
    void checkRecovery() {
        resumeAll();
        var longestTtl = simulation.parameters().longestTtl();
        simulation.runFor(longestTtl.multipliedBy(6));
        simulation.ensureRunning(2);
        simulation.instances().stream().filter(SimulatedInstance::isRunning).forEach(this::start);
        simulation.runFor(longestTtl.multipliedBy(2));
        requireActive("after the faults have ended").kill();
        simulation.runFor(Duration.ofSeconds(3));
        requireActive("3 s after the active one was killed");
    }

    private SimulatedApplication requireActive(String when) {
        return active().stream()
                .findFirst()
                .orElseThrow(
                        () -> new InvariantViolation(Invariant.SESSION_AVAILABLE, "no application is active " + when));
    }

    int numberOf(SimulatedApplication application) {
        return applications.indexOf(application);
    }
}
