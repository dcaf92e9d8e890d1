package io.incumbent.webhook.dispatch.queue;

import static org.apache.commons.lang3.compare.ComparableUtils.min;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Lets claims skip dead index entries. Each claimed signal leaves such entries in the index of due times. While a
 * long-running snapshot prevents vacuum from removing them, they accumulate at the start of the index. A low-water mark
 * is the earliest due time of any pending signal, and claims start their index scan there.
 *
 * <p>Marks advance in the background, and a periodic scan from the start of the index finds any rows that have appeared
 * below them. A wrong mark can therefore delay a signal, but has no other effect.
 */
@Singleton
class LowWaterMarks {

    private static final Log LOG = Log.of(LowWaterMarks.class);

    /**
     * The number of dead index entries that a claim can scan without a noticeable slowdown. Low-water marks are enabled
     * only when there are more dead entries than this.
     */
    static final int NEGLIGIBLE_DEAD_ENTRIES = 1_000;

    private static final Duration SNAPSHOT_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration ADVANCE_INTERVAL = Duration.ofMillis(100);

    /** The interval between full scans, as a multiple of the scan duration. Full scans run at most 5% of the time. */
    private static final int FULL_SCAN_INTERVAL_FACTOR = 20;

    private static final long MIN_LAG_MILLIS = 200;
    private static final long MAX_LAG_MILLIS = 5_000;

    private static final SqlStatement SELECT_MARK = SqlStatement.load("webhook/maintenance.sql", "select_mark");

    /** The due times at which the scans for fresh signals and for retries start. */
    record Mark(Instant fresh, Instant retries) {}

    private record TrackedMark(Mark mark, Deadline nextAdvance, Deadline nextFullScan) {

        TrackedMark cappedAt(Instant time) {
            var lowered = new Mark(min(mark.fresh(), time), min(mark.retries(), time));
            return new TrackedMark(lowered, nextAdvance, nextFullScan);
        }
    }

    private final ConnectionPool connections;
    private final String group;
    private final OldestSnapshot snapshot;
    private final Ticker ticker;
    private final Map<SourceSelection, TrackedMark> marks = new HashMap<>();
    private Deadline nextSnapshotCheck;

    /** Estimates the number of dead index entries, because each claimed signal leaves some behind. */
    private long claimedDuringSnapshot;

    private boolean refreshing;

    /** The earliest time passed to {@link #lowerTo} since the refresh began. It caps the mark that the scan finds. */
    private Instant pendingMarkCap = Instant.MAX;

    LowWaterMarks(ConnectionPool connections, InstanceIdentity identity, OldestSnapshot snapshot, Ticker ticker) {
        this.connections = connections;
        this.group = identity.group();
        this.snapshot = snapshot;
        this.ticker = ticker;
        this.nextSnapshotCheck = new Deadline(ticker.nanos());
    }

    /** Returns the mark for these sources, or empty if claims should scan from the start of the index. */
    synchronized Optional<Mark> markFor(SourceSelection sources) {
        return Optional.ofNullable(marks.get(sources)).map(TrackedMark::mark);
    }

    /** Lowers all marks to the given time. Call this after committing a change that requeues or unblocks a signal. */
    synchronized void lowerTo(Instant due) {
        pendingMarkCap = min(pendingMarkCap, due);
        marks.replaceAll((_, tracked) -> tracked.cappedAt(due));
    }

    /**
     * Records a claim, and starts a background refresh if one is due. Does not block. Every refresh checks the age of
     * the oldest snapshot. While marks are needed, it also advances the mark of these sources.
     */
    synchronized void recordClaim(SourceSelection sources, int signals) {
        long now = ticker.nanos();
        var snapshotAge = snapshot.age();
        boolean snapshotIsOpen = snapshotAge.isPositive();
        claimedDuringSnapshot = snapshotIsOpen ? claimedDuringSnapshot + signals : 0;
        if (!areMarksNeeded()) {
            marks.clear();
        }
        boolean needsSnapshotCheck = signals > 0 || snapshotIsOpen; // An idle queue needs no checks.
        if (!refreshing && isRefreshDue(sources, needsSnapshotCheck, now)) {
            startRefresh(sources, snapshotAge, now);
        }
    }

    private boolean areMarksNeeded() {
        return claimedDuringSnapshot > NEGLIGIBLE_DEAD_ENTRIES;
    }

    private boolean isRefreshDue(SourceSelection sources, boolean needsSnapshotCheck, long now) {
        if (areMarksNeeded()) {
            var current = marks.get(sources);
            return current == null || current.nextAdvance().hasPassed(now);
        }
        // Without marks, a refresh only checks the oldest snapshot.
        return needsSnapshotCheck && nextSnapshotCheck.hasPassed(now);
    }

    private void startRefresh(SourceSelection sources, Duration snapshotAge, long now) {
        boolean marksNeeded = areMarksNeeded();
        var current = Optional.ofNullable(marks.get(sources));
        long lagMillis = lagMillis(snapshotAge);
        // An empty value requests a full scan, either because one is due or because there is no mark yet.
        var scanFrom = current.filter(tracked -> !tracked.nextFullScan().hasPassed(now));
        nextSnapshotCheck = Deadline.after(SNAPSHOT_CHECK_INTERVAL, now);
        pendingMarkCap = Instant.MAX;
        Thread.startVirtualThread(() -> refresh(sources, marksNeeded, scanFrom, lagMillis));
        refreshing = true; // The new thread cannot clear this flag first, because the caller still holds the lock.
    }

    /**
     * Returns how far marks should stay behind the clock. A new signal becomes visible only at commit, which is after
     * its due time, so a mark without lag could skip it. The lag is the time needed to claim
     * {@link #NEGLIGIBLE_DEAD_ENTRIES} signals, because scanning that many dead entries is still cheap.
     */
    private long lagMillis(Duration snapshotAge) {
        long millis = snapshotAge.toMillis() * NEGLIGIBLE_DEAD_ENTRIES / Math.max(1, claimedDuringSnapshot);
        return Math.clamp(millis, MIN_LAG_MILLIS, MAX_LAG_MILLIS);
    }

    private void refresh(SourceSelection sources, boolean marksNeeded, Optional<TrackedMark> scanFrom, long lagMillis) {
        var found = Optional.<TrackedMark>empty();
        try {
            found = connections.withConnection(connection -> {
                snapshot.refresh(connection);
                return marksNeeded
                        ? Optional.of(scanForMark(connection, sources, scanFrom, lagMillis))
                        : Optional.empty();
            });
        } catch (SQLException | RuntimeException e) {
            // Failing claims already report database problems.
            LOG.debug("failed to advance the low-water mark", e);
        } finally {
            synchronized (this) {
                found.ifPresent(tracked -> marks.put(sources, tracked.cappedAt(pendingMarkCap)));
                refreshing = false;
            }
        }
    }

    /** Finds a new mark by scanning from {@code scanFrom}, or from the start of the index if it is empty. */
    private TrackedMark scanForMark(
            Connection connection, SourceSelection sources, Optional<TrackedMark> scanFrom, long lagMillis)
            throws SQLException {
        var start = scanFrom.map(TrackedMark::mark);
        var query = SELECT_MARK
                .with("group_name", group)
                .with("lag_ms", lagMillis)
                .with("sources", sources.names().toArray(String[]::new))
                .with("inverted", sources.inverted())
                .with("fresh_from", start.map(Mark::fresh))
                .with("retries_from", start.map(Mark::retries));

        long startNanos = ticker.nanos();
        var mark = query.queryOne(connection, LowWaterMarks::readMark);
        long now = ticker.nanos();

        // A partial scan keeps the time of the next full scan. A full scan schedules it from its own duration.
        var nextFullScan = scanFrom.map(TrackedMark::nextFullScan)
                .orElse(new Deadline(startNanos + FULL_SCAN_INTERVAL_FACTOR * (now - startNanos)));
        return new TrackedMark(mark, Deadline.after(ADVANCE_INTERVAL, now), nextFullScan);
    }

    private static Mark readMark(ResultSet row) throws SQLException {
        return new Mark(Sql.instant(row, "fresh"), Sql.instant(row, "retries"));
    }
}
