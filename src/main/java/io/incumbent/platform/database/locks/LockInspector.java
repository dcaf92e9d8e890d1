package io.incumbent.platform.database.locks;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Terminates the lock holders that have stalled, and reports a blocker that remains. It is not thread-safe. */
public final class LockInspector {

    /** The inspection interval while a holder keeps its lock. It is short enough to catch a blocked claim waiting. */
    public static final Duration SHORT_INTERVAL = Duration.ofMillis(400);

    private static final Log LOG = Log.of(LockInspector.class);

    /** How long a holder must outlast its limit before it is reported, which leaves time to terminate it first. */
    private static final Duration REPORT_DELAY = Duration.ofSeconds(2);

    /** How long to pause after a permission error, because PostgreSQL logs every denied statement. */
    private static final Duration DENIED_INTERVAL = Duration.ofMinutes(1);

    private final String group;
    private final StallTracker tracker;
    private final Ticker ticker;
    private final LogRateLimiter warnings;
    private Optional<String> reportedKey = Optional.empty();
    private Optional<Deadline> deniedUntil = Optional.empty();

    /**
     * @param blocker a transaction that blocks Incumbent and could not be ended
     * @param dueAt when to inspect again, if that must not wait for the caller's regular interval
     */
    public record Result(Optional<LockHolder> blocker, Optional<Deadline> dueAt) {}

    public LockInspector(String group, StallLimits limits, Ticker ticker) {
        this.group = group;
        this.tracker = new StallTracker(limits);
        this.ticker = ticker;
        this.warnings = new LogRateLimiter(Duration.ofMinutes(1), ticker::nanos);
    }

    /** Inspects the locks once, on a connection in autocommit mode. */
    public Result inspect(Connection connection) throws SQLException {
        var holders = readHolders(connection);
        long now = ticker.nanos();
        boolean terminatedAny = false;
        for (var holder : tracker.observe(holders, now)) {
            if (mayTerminate(connection) && LockHolders.terminate(connection, holder)) {
                terminatedAny = true;
                LOG.warn(LogMessage.of("terminated a PostgreSQL session that held a lock while its client was silent")
                        .append(holder.details()));
            }
        }
        Optional<LockHolder> blocker = terminatedAny ? Optional.empty() : tracker.blocker(REPORT_DELAY, now);
        blocker.ifPresent(this::reportOnce);
        return new Result(blocker, nextInspection(now));
    }

    private Optional<Deadline> nextInspection(long now) {
        var nextStall = tracker.nextDeadline();
        if (!tracker.hasLastingHolder(now)) {
            return nextStall;
        }
        var soon = Deadline.after(SHORT_INTERVAL, now);
        return Optional.of(nextStall.map(soon::earlier).orElse(soon));
    }

    private boolean mayTerminate(Connection connection) throws SQLException {
        if (!PgpoolFailover.failsOverOnTermination(connection)) {
            return true;
        }
        if (warnings.shouldLog("pgpool")) {
            LOG.warn(PgpoolFailover.RISK.toLogMessage());
        }
        return false;
    }

    private void reportOnce(LockHolder blocker) {
        if (!reportedKey.equals(Optional.of(blocker.key()))) {
            reportedKey = Optional.of(blocker.key());
            LOG.warn(blocker.diagnosis().toLogMessage());
        }
    }

    private List<LockHolder> readHolders(Connection connection) throws SQLException {
        if (deniedUntil.isPresent() && !deniedUntil.get().hasPassed(ticker.nanos())) {
            return List.of();
        }
        try {
            return LockHolders.read(connection, group);
        } catch (SQLException e) {
            if (!LockHolders.isDenied(e)) {
                throw e;
            }
            if (deniedUntil.isEmpty()) { // Only the first denial is logged.
                LOG.warn(LockHolders.DENIED.toLogMessage());
            }
            deniedUntil = Optional.of(Deadline.after(DENIED_INTERVAL, ticker.nanos()));
            return List.of();
        }
    }
}
