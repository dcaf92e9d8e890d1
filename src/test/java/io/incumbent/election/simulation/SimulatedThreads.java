package io.incumbent.election.simulation;

import io.incumbent.election.store.Threads;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the blocking tasks of one simulated process in virtual time. Each task has a real thread, but control passes
 * back and forth between it and the simulation thread, so only one of them runs at a time.
 */
final class SimulatedThreads implements Threads {

    private static final ThreadLocal<Task> CURRENT_TASK = new ThreadLocal<>();

    private final SimulatedInstance instance;
    private final Supplier<Duration> startDelay;
    private final Set<Task> waitingTasks = new HashSet<>();

    /**
     * Creates the threads of an instance.
     *
     * @param startDelay supplies the simulated scheduling delay before each task starts
     */
    SimulatedThreads(SimulatedInstance instance, Supplier<Duration> startDelay) {
        this.startDelay = startDelay;
        this.instance = instance;
    }

    /** Runs a simulation on a virtual thread, where passing control to a task needs no context switch in the kernel. */
    static <T> T onVirtualThread(Supplier<T> simulation) {
        return CompletableFuture.supplyAsync(simulation, Thread::startVirtualThread)
                .join();
    }

    @Override
    public void execute(Runnable task) {
        instance.schedule(startDelay.get(), () -> new Task(task).resume());
    }

    /** Runs the task on the simulation thread. Only the handover schedules tasks, and they never block. */
    @Override
    public void schedule(Duration delay, Runnable task) {
        instance.schedule(delay, () -> {
            instance.requestRate().onNotification(); // A handover is in progress, so the higher request limit applies.
            task.run();
        });
    }

    @Override
    public <T> Optional<T> await(CompletableFuture<T> future, Duration timeout) {
        var task = CURRENT_TASK.get();
        if (task.aborted) {
            throw new SimulationEnded();
        }
        instance.requestRate().onNotification(); // A handover is in progress, so the higher request limit applies.
        if (!future.isDone() && timeout.isPositive()) {
            var wakeUp = task.nextWakeUp();
            if (!timeout.equals(Deadline.MAX_DELAY)) {
                instance.schedule(timeout, wakeUp);
            }
            var _ = future.thenRun(() -> instance.schedule(Duration.ZERO, wakeUp));
            task.suspend();
        }
        return future.isDone() ? Optional.of(future.join()) : Optional.empty();
    }

    /** Aborts all waiting tasks at the end of the run. */
    void abortAll() {
        for (var task : Set.copyOf(waitingTasks)) {
            task.aborted = true;
            task.resume();
        }
    }

    private final class Task {

        private final Semaphore taskPermit = new Semaphore(0);
        private final Semaphore simulationPermit = new Semaphore(0);
        private final Runnable body;
        private @Nullable Throwable failure;
        private boolean started;
        private boolean aborted;
        private int waitCount;

        Task(Runnable body) {
            this.body = body;
        }

        /** Runs the task until it waits or finishes. Called on the simulation thread. */
        void resume() {
            waitingTasks.remove(this);
            if (started) {
                taskPermit.release();
            } else {
                started = true;
                Thread.startVirtualThread(this::run);
            }
            simulationPermit.acquireUninterruptibly();
            if (failure instanceof RuntimeException e && !aborted) {
                throw e;
            }
            if (failure instanceof Error e && !aborted) {
                throw e;
            }
        }

        /**
         * Returns a callback that resumes the task from its next wait. The callback does nothing once that wait has
         * ended.
         */
        Runnable nextWakeUp() {
            int waitId = ++waitCount;
            return () -> {
                if (waitId == waitCount && waitingTasks.contains(this)) {
                    resume();
                }
            };
        }

        void suspend() {
            waitingTasks.add(this);
            simulationPermit.release();
            taskPermit.acquireUninterruptibly();
            if (aborted) {
                throw new SimulationEnded();
            }
        }

        private void run() {
            CURRENT_TASK.set(this);
            try {
                body.run();
            } catch (SimulationEnded _) {
                // The run is over, so the rest of the task is skipped.
            } catch (RuntimeException | Error e) {
                failure = e;
            } finally {
                simulationPermit.release();
            }
        }
    }

    private static final class SimulationEnded extends Error {

        private static final long serialVersionUID = 1;

        SimulationEnded() {
            super("the simulation has ended", null, false, false);
        }
    }
}
