package io.incumbent.platform.database.locks;

import static java.util.Objects.requireNonNull;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds reasons to read {@code pg_locks}, which copies every lock on the server. It polls only the activity of the
 * backends, whose cost does not depend on their locks. Each reason counts once, however long it lasts. Not thread-safe.
 */
final class Suspects {

    /** A transaction that is not seen waiting cannot be terminated. It can only be reported, which is less urgent. */
    static final Duration LONG_TRANSACTION = Duration.ofSeconds(10);

    /** How often the locks are read for a backend that may be in a transaction, but does not show it. */
    static final Duration HIDDEN_INTERVAL = Duration.ofSeconds(20);

    private static final SqlStatement SELECT = SqlStatement.load("platform/lock_holders.sql", "select_suspects");

    /**
     * A backend that waits, or has an open transaction.
     *
     * @param key identifies the wait or the transaction, or is empty if the backend hides whether it has one
     * @param clientWait as in {@link LockHolder}
     */
    record Suspect(int pid, String key, boolean waiting, Optional<String> clientWait) {

        /** Returns whether this is the holder's backend, and has since begun another wait for its client. */
        boolean waitsElsewhereThan(LockHolder holder) {
            return pid == holder.pid() && clientWait.isPresent() && !clientWait.equals(holder.clientWait());
        }
    }

    private final Duration minClientWait;
    private final Ticker ticker;

    private Map<Suspect, Long> firstSeen = Map.of();
    private List<Suspect> inspected = List.of();
    private long lastRead;

    /** @param minClientWait how long a backend may wait for its client, as applications do, without being a reason */
    Suspects(Duration minClientWait, Ticker ticker) {
        this.minClientWait = minClientWait;
        this.ticker = ticker;
    }

    /** Returns the backends that wait or have a long transaction, and those that one of the holders blocks. */
    List<Suspect> poll(Connection connection, List<LockHolder> holders) throws SQLException {
        var query = SELECT.with("min_wait_ms", LockInspector.MIN_WAIT)
                .with("holders", holders.stream().mapToInt(LockHolder::pid).toArray());
        var all = LockHolders.query(
                connection,
                query,
                row -> new Suspect(
                        row.getInt("pid"),
                        row.getString("key"),
                        row.getBoolean("waiting"),
                        Sql.optionalString(row, "client_wait")));
        long now = ticker.nanos();
        firstSeen = all.stream().distinct().collect(Collectors.toMap(it -> it, it -> firstSeen.getOrDefault(it, now)));
        return all.stream().filter(it -> dueAt(it).hasPassed(now)).toList();
    }

    private Deadline dueAt(Suspect suspect) {
        var waitLimit = suspect.clientWait().isPresent() ? minClientWait : Duration.ZERO;
        return Deadline.after(suspect.waiting() ? waitLimit : LONG_TRANSACTION, requireNonNull(firstSeen.get(suspect)));
    }

    /** Returns when the next wait for a client becomes a reason. */
    Optional<Deadline> nextDue() {
        return firstSeen.keySet().stream()
                .filter(it -> it.clientWait().isPresent() && !inspected.contains(it))
                .map(this::dueAt)
                .reduce(Deadline::earlier);
    }

    /** Returns when a poll first saw the holder in its current wait. It cannot have taken a lock in a later message. */
    Optional<Long> waitingSince(LockHolder holder) {
        return firstSeen.entrySet().stream()
                .filter(it -> it.getKey().pid() == holder.pid()
                        && it.getKey().clientWait().isPresent()
                        && !it.getKey().waitsElsewhereThan(holder))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    boolean areInspected(List<Suspect> suspects) {
        boolean hiddenIsDue = suspects.stream().anyMatch(it -> it.key().isEmpty())
                && Deadline.after(HIDDEN_INTERVAL, lastRead).hasPassed(ticker.nanos());
        return inspected.containsAll(suspects) && !hiddenIsDue;
    }

    void markInspected(List<Suspect> suspects, boolean locksWereRead) {
        inspected = suspects;
        if (locksWereRead) {
            lastRead = ticker.nanos();
        }
    }
}
