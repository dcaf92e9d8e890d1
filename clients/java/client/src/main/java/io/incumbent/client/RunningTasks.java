package io.incumbent.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Admits tasks under one term, waits for them, and interrupts those that take too long to stop. */
final class RunningTasks {

    /** Tasks are interrupted when this fraction of the period is left, so that they can end before the deadline. */
    private static final int INTERRUPT_MARGIN_DIVISOR = 16;

    private static final Duration WATCH_INTERVAL = Duration.ofMillis(100);

    private record Run(MethodStatistics method, Moment startedAt) {}

    private final Term term;
    private final Object lock = new Object();
    private final Map<Thread, Run> running = new HashMap<>();
    private final Set<Thread> interrupted = new HashSet<>();

    RunningTasks(Term term) {
        this.term = term;
    }

    Term term() {
        return term;
    }

    /** The term is inactive before {@link #awaitAll} takes the lock, so a task is either rejected or awaited. */
    boolean enter(MethodStatistics method) {
        synchronized (lock) {
            boolean active = term.isActive();
            if (active) {
                running.put(Thread.currentThread(), new Run(method, Moment.now()));
            }
            return active;
        }
    }

    /** Interrupts are sent under the same lock, so none can reach the thread's next task. */
    void exit() {
        Run run;
        synchronized (lock) {
            run = Objects.requireNonNull(running.remove(Thread.currentThread()));
            if (interrupted.remove(Thread.currentThread())) {
                Thread.interrupted();
            }
            lock.notifyAll();
        }
        warnIfSlow(run);
    }

    /** Fails the term unless a task is running or it is already stopping, and returns whether it did. */
    boolean failIfIdle() {
        synchronized (lock) {
            if (!running.isEmpty() || !term.isActive()) {
                return false;
            }
            term.signalStop(StopCause.FAILED); // Unlike Term.fail, this does not blame the thread's own task.
            return term.hasFailed();
        }
    }

    void awaitAll() throws InterruptedException {
        synchronized (lock) {
            while (!running.isEmpty()) {
                lock.wait();
            }
        }
    }

    /** Runs on a thread of its own until the tasks are done, because event listeners can block the callback thread. */
    void watch() {
        var margin = term.grant().period().dividedBy(INTERRUPT_MARGIN_DIVISOR);
        while (term.isActive() || !snapshot().isEmpty()) {
            var untilInterrupt = term.remaining().minus(margin);
            if (term.isInterruptRequested()) {
                interruptAll("it has not stopped within the stop timeout plus one validity period");
                return;
            }
            if (untilInterrupt.isNegative() && !term.isActive()) {
                interruptAll(term + " is reaching its deadline");
                return;
            }
            snapshot().forEach(this::warnIfSlow);
            Thread.interrupted(); // Otherwise, parking would return immediately.
            LockSupport.parkNanos(Math.min(WATCH_INTERVAL.toNanos(), untilInterrupt.toNanos()));
        }
    }

    private List<Run> snapshot() {
        synchronized (lock) {
            return List.copyOf(running.values());
        }
    }

    /** Logs under the lock, so that a shutdown cannot end the JVM before the warning is written. */
    private void interruptAll(String reason) {
        synchronized (lock) {
            interrupted.addAll(running.keySet());
            running.keySet().forEach(Thread::interrupt);
            running.forEach((thread, run) -> Log.log(
                    Level.WARNING,
                    "Interrupted " + run.method().name() + " on the thread " + thread.getName() + ", because " + reason
                            + ". The work was told to stop because " + term.stopReason()
                            + ". If this happens during handovers, shorten the work, make it check Term.isActive(), or"
                            + " raise incumbent.application.stop-timeout."));
        }
    }

    private void warnIfSlow(Run run) {
        var timeout = term.grant().stopTimeout();
        if (run.startedAt().elapsed().compareTo(timeout) > 0 && run.method().isFirstSlowRun()) {
            Log.log(
                    Level.WARNING,
                    run.method().name() + " has run for longer than the stop timeout of " + timeout.toMillis()
                            + " ms. A handover waits for such a run, and interrupts it one validity period after the"
                            + " stop timeout. To let it finish, raise"
                            + " incumbent.application.stop-timeout on the instances, or make the method return when"
                            + " Term.current().isActive() is false.");
        }
    }
}
