package io.incumbent.platform.database.locks;

import io.incumbent.platform.database.locks.Suspects.Suspect;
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
import java.util.stream.Stream;

/** Terminates the lock holders that have stalled, and reports a blocker that remains. It is not thread-safe. */
public final class LockInspector {

    /** The inspection interval during a body transfer. It is short enough to catch a blocked statement waiting. */
    public static final Duration SHORT_INTERVAL = Duration.ofMillis(400);

    /** An inspection overlooks a backend that has waited for less than this, as healthy ones do all the time. */
    public static final Duration MIN_WAIT = Duration.ofMillis(200);

    private static final Log LOG = Log.of(LockInspector.class);

    /** How long to pause after a permission error, because PostgreSQL logs every denied statement. */
    private static final Duration DENIED_INTERVAL = Duration.ofMinutes(1);

    private final String group;
    private final StallTracker tracker;
    private final Suspects suspects;
    private final Ticker ticker;
    private final LogRateLimiter warnings;
    private Optional<String> reportedKey = Optional.empty();
    private Optional<Deadline> deniedUntil = Optional.empty();

    /**
     * @param blocker a transaction that blocks the next claim and could not be ended
     * @param dueAt when to inspect again, if that must not wait for the caller's regular interval
     */
    public record Result(Optional<LockHolder> blocker, Optional<Deadline> dueAt) {}

    public LockInspector(String group, StallLimits limits, Ticker ticker) {
        this.group = group;
        this.tracker = new StallTracker(limits);
        this.suspects = new Suspects(
                limits.of(new LockHolder.Fenced(), /* blocking= */ false).orElse(Duration.ZERO), ticker);
        this.ticker = ticker;
        this.warnings = new LogRateLimiter(Duration.ofMinutes(1), ticker::nanos);
    }

    /** Reads the locks only if a backend gives a reason to. The connection must be in autocommit mode. */
    public Result inspect(Connection connection) throws SQLException {
        return unlessDenied(() -> {
            var current = suspects.poll(connection, tracker.holders());
            tracker.forget(holder -> current.stream().noneMatch(suspect -> suspect.pid() == holder.pid()));
            boolean hasReason = !suspects.areInspected(current) || mustConfirmHolders(current);
            var blocker = hasReason ? readAndTerminate(connection) : Optional.<LockHolder>empty();
            suspects.markInspected(current, hasReason);
            return new Result(blocker, nextInspection());
        });
    }

    /** Always reads the locks, so it also finds a session that holds the schema lock outside a transaction. */
    public Result inspectLocks(Connection connection) throws SQLException {
        return unlessDenied(() -> new Result(readAndTerminate(connection), nextInspection()));
    }

    /** Returns whether a known holder is due to be terminated or reported, or waits at a point not yet recorded. */
    private boolean mustConfirmHolders(List<Suspect> current) {
        long now = ticker.nanos();
        return Deadline.isDue(tracker.nextDeadline(), now)
                || tracker.blocker(now).isPresent()
                || tracker.holders().stream()
                        .anyMatch(holder -> current.stream().anyMatch(suspect -> suspect.waitsElsewhereThan(holder)));
    }

    /** Returns a blocker of the next claim that could not be ended. */
    private Optional<LockHolder> readAndTerminate(Connection connection) throws SQLException {
        var holders = LockHolders.read(connection, group);
        long now = ticker.nanos();
        boolean terminatedAny = false;
        for (var holder : tracker.observe(holders, suspects::waitingSince, now)) {
            if (mayTerminate(connection) && LockHolders.terminate(connection, holder)) {
                terminatedAny = true;
                LOG.warn(LogMessage.of("terminated a PostgreSQL session that held a lock while its client was silent")
                        .append(holder.details()));
            }
        }
        if (terminatedAny) {
            return Optional.empty();
        }
        tracker.claimBlocker(now).or(() -> tracker.blocker(now)).ifPresent(this::reportOnce);
        return tracker.claimBlocker(now);
    }

    private Optional<Deadline> nextInspection() {
        var duringTransfer = tracker.holders().stream()
                .filter(holder -> holder.kind() instanceof LockHolder.Transfer)
                .map(_ -> Deadline.after(SHORT_INTERVAL, ticker.nanos()))
                .findAny();
        return Stream.of(tracker.nextDeadline(), suspects.nextDue(), duringTransfer)
                .flatMap(Optional::stream)
                .reduce(Deadline::earlier);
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

    private Result unlessDenied(Inspection inspection) throws SQLException {
        try {
            if (!Deadline.isPending(deniedUntil, ticker.nanos())) {
                return inspection.run();
            }
        } catch (SQLException e) {
            if (!LockHolders.isDenied(e)) {
                throw e;
            }
            if (deniedUntil.isEmpty()) { // Only the first denial is logged.
                LOG.warn(LockHolders.DENIED.toLogMessage());
            }
            deniedUntil = Optional.of(Deadline.after(DENIED_INTERVAL, ticker.nanos()));
        }
        return new Result(Optional.empty(), Optional.empty());
    }

    private interface Inspection {
        Result run() throws SQLException;
    }
}
