package io.incumbent.election.simulation;

/** The work of a program or a session from one start to its end, in real time and regardless of any deadline. */
final class Execution {

    private final Simulation simulation;
    private final SimulatedInstance instance;
    private final long term;
    private final Runnable onFailure;
    private final long startedAt;
    private final boolean startedAfterFaults;
    private long endedAt = Long.MAX_VALUE;
    private boolean stopping;
    private boolean failed;
    private boolean failedDuringShutdown;

    Execution(Simulation simulation, SimulatedInstance instance, long term, Runnable onFailure) {
        this.simulation = simulation;
        this.instance = instance;
        this.term = term;
        this.onFailure = onFailure;
        this.startedAt = simulation.scheduler().now();
        this.startedAfterFaults = simulation.healed();
    }

    /** Records that the work was told to stop, after which it no longer fails. */
    void stop() {
        stopping = true;
    }

    void end() {
        endedAt = endedAt();
    }

    void fail() {
        if (isRunning() && !stopping) {
            simulation.log(instance.toString(), "work fails");
            failed = true;
            failedDuringShutdown = instance.eligibility().current().code().equals("draining");
            end();
            onFailure.run();
        }
    }

    SimulatedInstance instance() {
        return instance;
    }

    String host() {
        return instance.identity().name();
    }

    long term() {
        return term;
    }

    long startedAt() {
        return startedAt;
    }

    /** Returns the current time if the work is still running. */
    long endedAt() {
        return Math.min(endedAt, simulation.scheduler().now());
    }

    boolean startedAfterFaults() {
        return startedAfterFaults;
    }

    boolean isRunning() {
        return endedAt == Long.MAX_VALUE;
    }

    boolean isStopping() {
        return stopping;
    }

    boolean hasFailed() {
        return failed;
    }

    /** An instance that is shutting down has decided to stop its work, so it does not hold the end against it. */
    boolean countsAsFailure() {
        return failed && !failedDuringShutdown;
    }

    @Override
    public String toString() {
        return "the work of " + instance + " in term " + term;
    }
}
