package io.incumbent.check.store;

import io.incumbent.check.Result;
import io.incumbent.check.Result.Status;
import io.incumbent.platform.database.locks.LockHolder;
import io.incumbent.platform.database.locks.LockHolders;
import io.incumbent.platform.database.locks.PgpoolFailover;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Reports transactions that keep a lock that the group needs. It never terminates one. */
final class LockCheck {

    static final String NAME = "postgresql.locks";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** With the default timings, a lock that is held for this long delays a failover. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(6);

    private LockCheck() {}

    static List<Result> run(Connection connection, String group) throws SQLException {
        try {
            var results = new ArrayList<Result>();
            if (PgpoolFailover.failsOverOnTermination(connection)) {
                results.add(Result.of(NAME, Status.WARNING, PgpoolFailover.RISK));
            }
            for (var holder : findBlockers(connection, group)) {
                results.add(Result.of(NAME, Status.FAILED, holder.diagnosis()));
            }
            return results.isEmpty() ? List.of(Result.ok(NAME, "No transaction blocks the election.")) : results;
        } catch (SQLException e) {
            if (LockHolders.isDenied(e)) {
                return List.of(Result.of(NAME, Status.WARNING, LockHolders.DENIED));
            }
            throw e;
        }
    }

    /** Returns the transactions that keep their lock for the whole wait, and were seen blocking at least once. */
    private static List<LockHolder> findBlockers(Connection connection, String group) throws SQLException {
        var stillHolding = LockHolders.read(connection, group);
        var seenBlocking = new HashSet<String>();
        for (long polls = MAX_WAIT.dividedBy(POLL_INTERVAL); polls > 0 && !stillHolding.isEmpty(); polls--) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            var keys = stillHolding.stream().map(LockHolder::key).toList();
            stillHolding = LockHolders.read(connection, group).stream()
                    .filter(holder -> keys.contains(holder.key()))
                    .toList();
            stillHolding.stream().filter(LockCheck::isBlocking).forEach(holder -> seenBlocking.add(holder.key()));
        }
        return stillHolding.stream()
                .filter(holder -> seenBlocking.contains(holder.key()))
                .toList();
    }

    private static boolean isBlocking(LockHolder holder) {
        return holder.holdsFence() || holder.hasWaiter() || holder.kind() instanceof LockHolder.Exchange;
    }
}
