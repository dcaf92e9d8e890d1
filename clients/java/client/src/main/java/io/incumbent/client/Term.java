package io.incumbent.client;

import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * The permission to work, from one start until the next stop. This class is thread-safe.
 *
 * <p>An inactive term never becomes active again. If a handover is abandoned, the work restarts with a new object that
 * has the same number.
 */
public final class Term {

    private final Grant grant;
    private final Supplier<Moment> clock;

    /** Private, so that application code cannot delay the stop by holding it. */
    private final Object lock = new Object();

    private Moment requestedAt;
    private Duration validFor;
    private Optional<StopCause> stopCause = Optional.empty();
    private Optional<Thread> failedBy = Optional.empty();
    private volatile boolean interruptRequested;
    private volatile Optional<Transactions> transactions = Optional.empty();

    Term(Grant grant, Moment requestedAt, Duration validFor, Supplier<Moment> clock) {
        this.grant = grant;
        this.requestedAt = requestedAt;
        this.validFor = validFor;
        this.clock = clock;
    }

    /** Returns a term that no instance has granted, and that stays active until it is told to stop. */
    static Term simulated(long number) {
        return new Term(Grant.simulated(number), Moment.now(), Duration.ofDays(365), Moment.CLOCK);
    }

    /**
     * Returns the term of the {@code @LeaderOnly} method, term event or {@link TestTerm} on this thread.
     *
     * @throws IllegalStateException if there is none
     */
    public static Term current() {
        return ThreadBinding.TERM
                .get()
                .orElseThrow(() -> new IllegalStateException("No @LeaderOnly method is running on this thread. Call"
                        + " Term.current() from such a method, and call that method through its injected bean."
                        + " In a unit test, open a TestTerm."));
    }

    /** Returns the fencing token, which increases with every new leader. */
    public long number() {
        return grant.number();
    }

    /** Returns the election group. */
    public String group() {
        return grant.group();
    }

    /**
     * Returns whether the work may continue, which is false once the stop has been signaled. Each call reads the clock,
     * so the result is also correct immediately after the process was paused.
     */
    public boolean isActive() {
        synchronized (lock) {
            signalStopIfDue();
            return stopCause.isEmpty();
        }
    }

    /**
     * Returns the time until the deadline, or zero if it has passed. After the deadline, another replica may be active.
     * Each response from the instance moves the deadline, also during a handover.
     */
    public Duration remaining() {
        synchronized (lock) {
            var remaining = validFor.minus(clock.get().since(requestedAt));
            return remaining.isNegative() ? Duration.ZERO : remaining;
        }
    }

    /**
     * Reports that the work has failed, from any thread. The stop callback runs, and the session then gives up the term
     * so that another replica can take over. If the stop has already been signaled, the cause is only logged.
     */
    public void fail(Throwable cause) {
        if (signalFailure()) {
            Log.log(Level.ERROR, "The work failed, so this process gives up " + this, cause);
        } else {
            Log.log(Level.WARNING, "The work failed while " + this + " was stopping", cause);
        }
    }

    /**
     * Runs a transaction that commits only if this term is still current in the database. The data source must connect
     * to Incumbent's PostgreSQL database, with the READ COMMITTED isolation level.
     *
     * <p>The fence is checked after the work and immediately before the commit, so its time limit does not apply to the
     * work. The transaction can still commit after the stop was signaled, until the term ends. Any exception rolls it
     * back.
     *
     * <p>With the Spring Boot or Quarkus module, the transaction is the framework's own. If one is already in progress,
     * the work joins it, so <b>returning does not mean that the work has committed</b>. The term is checked before this
     * method returns, and again at the commit, which a stale term fails with a {@link FenceException}. An exception
     * from the work fails the whole transaction, even if the caller catches it, so use one transaction per item.
     *
     * @throws StaleTermException if the term has ended, in which case the work was rolled back
     */
    public <T> T fenced(DataSource dataSource, SqlWork<T> work) throws SQLException {
        return fenced(dataSource, grant.schema(), work);
    }

    /** Like {@link #fenced(DataSource, SqlWork)}, but overrides the schema that the instance has named. */
    public <T> T fenced(DataSource dataSource, String schema, SqlWork<T> work) throws SQLException {
        Fence.current().ifPresent(Fence::markUsed);
        return transactions
                .orElseGet(LeaderGate::latestTransactions)
                .runFenced(dataSource, new Fence(grant, schema), work);
    }

    @Override
    public String toString() {
        return "term " + number() + " of group " + group();
    }

    Grant grant() {
        return grant;
    }

    void useTransactions(Transactions framework) {
        transactions = Optional.of(framework);
    }

    void replaceDeadline(Moment newRequestedAt, Duration newValidFor) {
        synchronized (lock) {
            signalStopIfDue(); // A stop that is already due is not taken back.
            requestedAt = newRequestedAt;
            validFor = newValidFor;
            lock.notifyAll();
        }
    }

    void requestInterrupt() {
        interruptRequested = true;
    }

    /** Returns whether the instance has asked for an interrupt, because the work is taking too long to stop. */
    boolean isInterruptRequested() {
        return interruptRequested;
    }

    /** Signals the stop, and returns whether the term was still active, in which case the work has failed. */
    boolean signalFailure() {
        synchronized (lock) {
            boolean wasActive = isActive();
            signalStop(StopCause.FAILED);
            boolean failed = wasActive && hasFailed();
            if (failed) {
                failedBy = Optional.of(Thread.currentThread());
            }
            return failed;
        }
    }

    boolean wasFailedByCurrentThread() {
        synchronized (lock) {
            return failedBy.equals(Optional.of(Thread.currentThread()));
        }
    }

    boolean hasFailed() {
        synchronized (lock) {
            return stopCause.isPresent() && stopCause.get() == StopCause.FAILED;
        }
    }

    /** Describes why the term is inactive. */
    String stopReason() {
        synchronized (lock) {
            return stopCause.orElse(StopCause.NOT_EXTENDED).description();
        }
    }

    /** Only the first cause is kept. */
    void signalStop(StopCause cause) {
        synchronized (lock) {
            signalStopIfDue();
            if (stopCause.isEmpty()) {
                stopCause = Optional.of(cause);
            }
            lock.notifyAll();
        }
    }

    /** Waits until the term is inactive. This depends only on the clock, not on the connection or its thread. */
    void awaitStop() {
        synchronized (lock) {
            while (isActive()) {
                try {
                    lock.wait(Moment.waitMillis(untilStop()));
                } catch (InterruptedException ignored) {
                    // A callback may have left its thread interrupted, which says nothing about the term.
                }
            }
        }
    }

    private void signalStopIfDue() {
        if (stopCause.isEmpty() && untilStop().compareTo(Duration.ZERO) <= 0) {
            stopCause = Optional.of(StopCause.NOT_EXTENDED);
        }
    }

    private Duration untilStop() {
        return remaining().minus(grant.period().dividedBy(4));
    }
}
