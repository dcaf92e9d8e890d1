package io.incumbent.election.simulation;

import io.incumbent.election.WorkKind;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Makes the work fail on some hosts, and records where it ran. A host is identified by the name of its instances. */
final class SimulatedHosts {

    private final Simulation simulation;
    private final List<String> names = new ArrayList<>();
    private final Map<String, Duration> timesToFailure = new HashMap<>();
    private final Map<String, WorkKind> kinds = new HashMap<>();
    private final List<Execution> executions = new ArrayList<>();

    private Defect defect = Defect.CRASH;
    private ExitZero exitZero = ExitZero.FAILURE;

    SimulatedHosts(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Adds a host, and returns its name. */
    String add() {
        names.add("host" + names.size());
        return names.getLast();
    }

    /**
     * Starts an instance on a new host whose work differs from the others'. With {@link WorkKind#UNKNOWN}, it has the
     * same work, but neither records nor reads the kinds of work, like an earlier release.
     */
    SimulatedInstance startHost(WorkKind kind, int priority) {
        var name = "host" + names.size();
        kinds.put(name, kind);
        simulation.priorities().assign(name, priority);
        simulation.startInstance();
        return simulation.instances().getLast();
    }

    WorkKind kindOf(String host) {
        var workload = simulation.workload();
        var usual = workload.isSession() ? WorkKind.SESSION : WorkKind.NONE;
        return kinds.getOrDefault(host, workload.isProgram() ? WorkKind.PROGRAM : usual);
    }

    /** Returns whether a host has the workload of the run. */
    boolean hasWorkload(String host) {
        return kinds.getOrDefault(host, WorkKind.UNKNOWN) == WorkKind.UNKNOWN;
    }

    List<String> names() {
        return names;
    }

    /** Makes the work on a host fail at the given time after every start. For running work, it counts from now. */
    void breakHost(String host, Duration timeToFailure) {
        timesToFailure.put(host, timeToFailure);
        executions.stream().filter(it -> it.host().equals(host)).forEach(this::scheduleFailure);
    }

    /** Chooses how the work fails on every broken host, and the {@code --exit-zero} option of every program. */
    void configure(Defect chosenDefect, ExitZero option) {
        defect = chosenDefect;
        exitZero = option;
    }

    ExitZero exitZero() {
        return exitZero;
    }

    int exitCode() {
        return defect == Defect.EXIT_ZERO ? 0 : 1;
    }

    /** Returns whether the defect of the host, if any, affects the execution right now. */
    boolean shows(Defect expected, Execution execution) {
        var time = timesToFailure.get(execution.host());
        if (time == null || defect != expected || !execution.isRunning()) {
            return false;
        }
        boolean early = execution.endedAt() - execution.startedAt() < time.toNanos();
        return early == (defect == Defect.SLOW_START);
    }

    boolean isNeverReady(String host) {
        return defect == Defect.NEVER_READY && isBroken(host);
    }

    void repair(String host) {
        simulation.log(host, "is repaired");
        timesToFailure.remove(host);
    }

    /** Returns how many nanoseconds the process manager takes to restart a process. */
    long drawRestartDelay() {
        return simulation.random().nextLong(100_000_000, 1_000_000_000);
    }

    boolean isBroken(String host) {
        return timesToFailure.containsKey(host);
    }

    /** Records a start of the work. The caller must end the execution, unless {@code onFailure} has run. */
    Execution start(SimulatedInstance instance, long term, Runnable onFailure) {
        simulation.log(instance.toString(), () -> "work starts in term " + term);
        var execution = new Execution(simulation, instance, term, onFailure);
        if (simulation.workload().dependsOnHost()) {
            simulation.workChecker().onStart(execution);
        }
        executions.add(execution);
        scheduleFailure(execution);
        return execution;
    }

    private void scheduleFailure(Execution execution) {
        var delay = timesToFailure.get(execution.host());
        if (delay != null && (defect == Defect.CRASH || defect == Defect.EXIT_ZERO)) {
            simulation.scheduler().after(delay.toNanos(), () -> {
                if (isBroken(execution.host())) {
                    execution.fail();
                }
            });
        }
    }

    /** Returns all executions, in the order in which they started. */
    List<Execution> executions() {
        return executions;
    }

    /** Returns the latest execution, unless it has ended. */
    Optional<Execution> current() {
        return executions.isEmpty()
                ? Optional.empty()
                : Optional.of(executions.getLast()).filter(Execution::isRunning);
    }
}
