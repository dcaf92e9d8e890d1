package io.incumbent.client;

import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * The permission to work, from one start until the next stop. This class is thread-safe.
 *
 * <p>An inactive term never becomes active again. If a handover is abandoned, the work restarts with a new object that
 * has the same number.
 */
public final class Term {

    private final long number;
    private final String group;
    private final Duration period;
    private final Supplier<Moment> clock;

    /** Private, so that application code cannot delay the stop by holding it. */
    private final Object lock = new Object();

    private Moment requestedAt;
    private Duration validFor;
    private boolean stopSignaled;
    private boolean failed;

    Term(long number, String group, Duration period, Moment requestedAt, Duration validFor, Supplier<Moment> clock) {
        this.number = number;
        this.group = group;
        this.period = period;
        this.requestedAt = requestedAt;
        this.validFor = validFor;
        this.clock = clock;
    }

    /**
     * Returns the term of the {@code @LeaderOnly} method that is running on this thread.
     *
     * @throws IllegalStateException if no such method is running on this thread
     */
    public static Term current() {
        return LeaderGate.termOfCurrentThread()
                .orElseThrow(() -> new IllegalStateException("No @LeaderOnly method is running on this thread. Call"
                        + " Term.current() from such a method, and call that method through its injected bean."));
    }

    /** Returns the fencing token, which increases with every new leader. */
    public long number() {
        return number;
    }

    /** Returns the election group. */
    public String group() {
        return group;
    }

    /**
     * Returns whether the work may continue, which is false once the stop has been signaled. Each call reads the clock,
     * so the result is also correct immediately after the process was paused.
     */
    public boolean isActive() {
        synchronized (lock) {
            stopSignaled |= untilStop().compareTo(Duration.ZERO) <= 0;
            return !stopSignaled;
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
     * @throws StaleTermException if the term has ended, in which case nothing was committed
     */
    public <T> T fenced(DataSource dataSource, SqlWork<T> work) throws SQLException {
        return fenced(dataSource, "incumbent", work);
    }

    /** Like {@link #fenced(DataSource, SqlWork)}, for an installation of Incumbent in another schema. */
    public <T> T fenced(DataSource dataSource, String schema, SqlWork<T> work) throws SQLException {
        return new FencedTransaction(schema, group, number).run(dataSource, work);
    }

    @Override
    public String toString() {
        return "term " + number + " of group " + group;
    }

    Duration period() {
        return period;
    }

    void replaceDeadline(Moment newRequestedAt, Duration newValidFor) {
        synchronized (lock) {
            stopSignaled = !isActive(); // A stop that is already due is not taken back.
            requestedAt = newRequestedAt;
            validFor = newValidFor;
            lock.notifyAll();
        }
    }

    /** Signals the stop, and returns whether the term was still active, in which case the work has failed. */
    boolean signalFailure() {
        synchronized (lock) {
            boolean wasActive = isActive();
            failed |= wasActive;
            signalStop();
            return wasActive;
        }
    }

    boolean hasFailed() {
        synchronized (lock) {
            return failed;
        }
    }

    void signalStop() {
        synchronized (lock) {
            stopSignaled = true;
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

    private Duration untilStop() {
        return remaining().minus(period.dividedBy(4));
    }
}
