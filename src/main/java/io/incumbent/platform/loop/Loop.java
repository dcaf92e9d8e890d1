package io.incumbent.platform.loop;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.commons.lang3.function.FailableRunnable;

/** Runs iterations on the calling thread, and logs and counts unexpected errors. */
public final class Loop {

    private static final Log LOG = Log.of(Loop.class);

    /**
     * The number of consecutive failures after which the process may exit. With backoff, they take at least 30 seconds,
     * so a transient error does not terminate the process.
     */
    static final int MAX_CONSECUTIVE_FAILURES = 40;

    /** The kind of work that a loop does, which determines whether a hang fails the liveness probe. */
    public enum Work {
        /** The loop performs no I/O. If it hangs, restarting the process fixes the problem. */
        NO_IO,
        /** The loop calls a store. If it hangs, the store may be the cause, and a restart would not help. */
        CALLS_STORES
    }

    private final String name;
    private final Work work;
    private final Ticker ticker;
    private final Counter failures;
    private final Backoff backoff;
    private final Consumer<String> exitProcess;
    private final LogRateLimiter logLimit;
    private final Semaphore wakeups = new Semaphore(0);
    private Optional<Deadline> progressDeadline = Optional.empty();
    private int consecutiveFailures;

    /** @param exitProcess terminates the process with the given reason */
    Loop(String name, Work work, Ticker ticker, Counter failures, Backoff backoff, Consumer<String> exitProcess) {
        this.name = name;
        this.work = work;
        this.ticker = ticker;
        this.failures = failures;
        this.backoff = backoff;
        this.exitProcess = exitProcess;
        this.logLimit = new LogRateLimiter(Duration.ofMinutes(1), ticker::nanos);
    }

    String name() {
        return name;
    }

    Work work() {
        return work;
    }

    /**
     * Runs iterations until the condition is false or the thread is interrupted. A failed iteration is logged, and the
     * loop continues. If the loop itself fails, the process exits so that it can be restarted. Any leadership that the
     * process held then expires.
     */
    public void run(Callable<Boolean> condition, FailableRunnable<Exception> iteration) {
        try {
            while (condition.call()) {
                try {
                    iteration.run();
                    consecutiveFailures = 0;
                } catch (InterruptedException e) {
                    throw e;
                } catch (Throwable e) {
                    onFailure(e);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (Throwable e) {
            // The condition failed, or onFailure did, for example by running out of memory while logging.
            exitProcess.accept("the " + name + " loop was terminated by " + e);
        }
        markIdle();
    }

    /** Runs a single iteration, with the same error handling as {@link #run}. */
    void runOnce(FailableRunnable<Exception> iteration) {
        var pending = new AtomicBoolean(true);
        run(() -> pending.getAndSet(false), iteration);
    }

    /** Sets the deadline for the loop's next progress report. A loop that misses the deadline is considered overdue. */
    public synchronized void expectProgressWithin(Duration delay) {
        progressDeadline = Optional.of(Deadline.after(delay, ticker.nanos()));
    }

    /** Waits for {@link #wake} or the timeout. Returns immediately if the loop has been woken since its last wait. */
    public void await(Duration timeout) throws InterruptedException {
        expectProgressWithin(timeout);
        if (wakeups.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            wakeups.drainPermits();
        }
    }

    /** Wakes the loop. May be called from any thread. */
    public void wake() {
        wakeups.release();
    }

    /** Clears the progress deadline, so that an idle or finished loop is not reported as stuck. */
    public synchronized void markIdle() {
        progressDeadline = Optional.empty();
    }

    /** Counts the failure and backs off. At most one error per minute is logged. */
    private void onFailure(Throwable error) throws InterruptedException {
        failures.increment();
        consecutiveFailures++;
        if (logLimit.shouldLog(name)) {
            LOG.error(LogMessage.of("loop iteration failed; continuing").with("loop", name), error);
        }
        boolean restartMayHelp = work == Work.NO_IO || error instanceof Error;
        if (consecutiveFailures >= MAX_CONSECUTIVE_FAILURES && restartMayHelp) {
            exitProcess.accept("every iteration of the " + name + " loop is failing, most recently with " + error);
        }
        Thread.sleep(backoff.delayAfter(consecutiveFailures));
    }

    /** Returns whether the next iteration is overdue by more than the given tolerance. */
    synchronized boolean isOverdue(Duration tolerance) {
        return progressDeadline
                .filter(deadline -> Deadline.after(tolerance, deadline.nanos()).hasPassed(ticker.nanos()))
                .isPresent();
    }
}
