package io.incumbent.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The private thread of an open session, and the work that it has started. Subclasses provide the terms.
 *
 * <p>Closing the session and starting the work are both part of the failover time, and usually run only once per
 * process. They avoid lambdas and string concatenation, which can take milliseconds to link on first use.
 */
abstract sealed class SessionThread permits Connector, AlwaysActive {

    /** Limits the restart rate of failed work if no instance does so. */
    static final Duration RESTART_DELAY = Duration.ofSeconds(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Work.Callbacks callbacks;
    private final Runnable onWorkChange = this::wakeUp;
    private final BooleanSupplier isClosing = this::isClosing;
    private final Thread thread = new Thread(this::run, "incumbent-session");

    /** Ensures that no work starts after the session has begun to close. */
    private final Object startLock = new Object();

    private volatile boolean closing;
    private volatile Optional<Work> work = Optional.empty();

    SessionThread(Work.Callbacks callbacks) {
        this.callbacks = callbacks;
    }

    /** Starts work under each term, until the session is closing and the work has ended. */
    abstract void run();

    abstract boolean isAttached();

    void open() {
        thread.setDaemon(true);
        thread.start();
    }

    final Optional<Term> currentTerm() {
        return work.flatMap(Work::activeTerm);
    }

    /**
     * Stops the work, and waits until the thread has ended or the work has missed its deadline. The thread keeps renewing
     * the deadline in any case.
     */
    final void close() {
        synchronized (startLock) {
            closing = true;
        }
        var last = work; // No work starts once the session is closing.
        signalStop(last.isPresent() && JvmShutdown.isSelfInitiated() ? StopCause.FAILED : StopCause.CLOSING);
        wakeUp();
        if (last.isPresent() && last.get().includesCurrentThread()) {
            return;
        }
        boolean interrupted = false;
        var since = Moment.now();
        while (thread.isAlive() && (last.isEmpty() || isWorthWaiting(last.get(), since))) {
            try {
                thread.join(POLL_INTERVAL.toMillis());
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        logOverrun();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Work that calls {@link System#exit} waits for the shutdown hook that is closing this session, and the instance
     * would extend that deadlock forever. Once the wait is given up, the JVM exits, which also ends the work.
     */
    private static boolean isWorthWaiting(Work work, Moment since) {
        var grant = work.term().grant();
        boolean slow = since.elapsed().compareTo(grant.stopTimeout().plus(grant.period())) > 0;
        return !work.isOverdue() && !(slow && JvmShutdown.isAwaitedByExitCall());
    }

    final boolean isClosing() {
        return closing;
    }

    /** Starts the work, or returns empty if the session is closing. */
    final Optional<Work> start(Term term) {
        synchronized (startLock) {
            if (closing) {
                return Optional.empty();
            }
            var next = new Work(term, callbacks, onWorkChange);
            work = Optional.of(next);
            next.start();
            return work;
        }
    }

    /** Loads and links the code that starts and stops the work. This work is never started. */
    final void warmUp() {
        var expired = new Term(Grant.simulated(0), Moment.now(), Duration.ZERO, Moment.CLOCK);
        new Work(expired, callbacks, onWorkChange).includesCurrentThread();
        expired.awaitStop();
        var _ = expired.toString();
        JvmShutdown.isSelfInitiated();
    }

    final void signalStop(StopCause cause) {
        if (work.isPresent()) {
            work.get().term().signalStop(cause);
        }
    }

    final void logOverrun() {
        if (work.isPresent()) {
            work.get().logOverrun();
        }
    }

    final void awaitWorkEnded() {
        while (!hasWorkEnded()) {
            pause(POLL_INTERVAL, this::hasWorkEnded);
            logOverrun();
        }
    }

    final void pauseUnlessClosing(Duration duration) {
        pause(duration, isClosing);
    }

    /** Makes the thread look at the work and at the session again. */
    void wakeUp() {
        LockSupport.unpark(thread);
    }

    private boolean hasWorkEnded() {
        return work.isEmpty() || work.get().hasEnded();
    }

    private static void pause(Duration duration, BooleanSupplier isDone) {
        long end = System.nanoTime() + duration.toNanos();
        while (!isDone.getAsBoolean() && end - System.nanoTime() > 0) {
            Thread.interrupted(); // Otherwise, parking would return immediately.
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }
}
