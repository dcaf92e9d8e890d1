package io.incumbent.election.postgres;

import io.incumbent.election.Bid;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.ClaimPreparation;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the new connection that is used to verify a claim. The connection is opened before the claim, or shortly before
 * the bid if this instance is about to take over, and is used only once. A connection that has become unusable is
 * closed before its replacement is opened, because the database role may be at its connection limit.
 */
final class ReadBackConnection {

    private final FreshConnections freshConnections;
    private final Ticker ticker;

    /** Makes a bid wait for a login that {@link #openIfAbsent} has begun, instead of starting a second one. */
    private final ReentrantLock loginLock = new ReentrantLock();

    // Guarded by this. At most one connection is stored, and the caller that removes it must store or close it.
    private @Nullable Opened stored;
    private long highestClosedBid; // A login that completes after its bid was closed must not store its connection.

    /** An open connection, whose bid is null if it was opened in advance and is still unassigned. */
    private record Opened(
            Connection connection, long openedAt, @Nullable Bid bid) {

        boolean isUnassigned() {
            return bid == null;
        }

        boolean belongsToBidBefore(Bid later) {
            return bid != null && bid.number() < later.number();
        }
    }

    ReadBackConnection(FreshConnections freshConnections, Ticker ticker) {
        this.freshConnections = freshConnections;
        this.ticker = ticker;
    }

    /**
     * Opens the connection for the next bid in advance. A connection that is already open is kept if less than half of
     * its lifetime has passed, so that it will last until that bid.
     *
     * @param check tests the connection with the read-back query, which also makes its next execution faster
     * @return the result of the check
     */
    boolean openInAdvance(ConnectionPool.Work<Boolean> check) throws SQLException {
        var recent = removeUnassigned(ClaimPreparation.LIFETIME.dividedBy(2));
        if (recent != null) {
            try {
                return checkAndStore(recent, check);
            } catch (SQLException _) {
                // The server has closed the connection in the meantime, but a new one may work.
            }
        }
        return checkAndStore(connect(), check);
    }

    private boolean checkAndStore(Opened opened, ConnectionPool.Work<Boolean> check) throws SQLException {
        boolean kept = false;
        try {
            boolean passed = check.run(opened.connection());
            kept = passed && storeIfVacant(opened);
            return passed;
        } finally {
            if (!kept) {
                closeQuietly(opened);
            }
        }
    }

    /** Throws unless a new connection reaches the primary within the time that a bid allows for its login. */
    void test(Duration loginTimeout, ConnectionPool.Work<VerifyResponse> readBack) throws SQLException {
        var deadline = Deadline.after(loginTimeout, ticker.nanos());
        try (var connection = freshConnections.open()) {
            if (deadline.hasPassed(ticker.nanos())) {
                throw new SQLException(
                        "the login took longer than incumbent.election.call-timeout", SqlStates.QUERY_CANCELED);
            }
            if (readBack.run(connection) instanceof VerifyResponse.Failed) {
                throw new SQLException("a new connection reached a replica", SqlStates.READ_ONLY_SQL_TRANSACTION);
            }
        }
    }

    /** Opens an unassigned connection for a bid that may begin at any moment, unless one is open or being opened. */
    void openIfAbsent(ConnectionPool.Work<?> warmUp) throws SQLException {
        if (!loginLock.tryLock()) {
            return;
        }
        try {
            if (isVacant()) {
                var opened = connect();
                startWarmUp(warmUp, opened.connection());
                if (!storeIfVacant(opened)) {
                    closeQuietly(opened);
                }
            }
        } finally {
            loginLock.unlock();
        }
    }

    /**
     * Opens the connection for a bid, unless it is already open.
     *
     * @param warmUp runs on a new connection while the claim is in progress. The first query of a server process has to
     *     load the catalog, which takes as long as the claim. Its result is ignored.
     */
    void open(Bid bid, ConnectionPool.Work<?> warmUp) throws SQLException, InterruptedException {
        loginLock.lockInterruptibly();
        try {
            var opened = remove(candidate -> bid.equals(candidate.bid()));
            if (opened == null) {
                opened = removeUnassigned(ClaimPreparation.LIFETIME);
            }
            if (opened == null) {
                closeQuietly(remove(candidate -> candidate.belongsToBidBefore(bid)));
                opened = connect();
                startWarmUp(warmUp, opened.connection());
            }
            var leftOver = storeForBid(opened, bid);
            closeQuietly(leftOver);
        } finally {
            loginLock.unlock();
        }
    }

    /** The driver runs a connection's statements one at a time, so a read-back waits for a running warm-up. */
    private static void startWarmUp(ConnectionPool.Work<?> warmUp, Connection connection) {
        Thread.startVirtualThread(() -> {
            try {
                var _ = warmUp.run(connection);
            } catch (SQLException _) {
                // The connection has been closed, or the read-back will report the error.
            }
        });
    }

    /** Returns the bid's connection, or a new one if it has none. The caller must close it. */
    Connection take(Bid bid) throws SQLException {
        var opened = remove(candidate -> bid.equals(candidate.bid()));
        return opened != null ? opened.connection() : freshConnections.open();
    }

    /** Closes the bid's connection. If it is still being opened, {@link #open} closes it after the login. */
    void close(Bid bid) {
        synchronized (this) {
            highestClosedBid = Math.max(highestClosedBid, bid.number());
        }
        closeQuietly(remove(candidate -> bid.equals(candidate.bid())));
    }

    void closeUnassigned() {
        closeQuietly(remove(Opened::isUnassigned));
    }

    private Opened connect() throws SQLException {
        return new Opened(freshConnections.open(), ticker.nanos(), /* bid= */ null);
    }

    /** Removes the unassigned connection, if any, and returns it unless it is too old, in which case it is closed. */
    private @Nullable Opened removeUnassigned(Duration maxAge) {
        var opened = remove(Opened::isUnassigned);
        if (opened != null && Deadline.after(maxAge, opened.openedAt()).hasPassed(ticker.nanos())) {
            closeQuietly(opened);
            return null;
        }
        return opened;
    }

    private synchronized @Nullable Opened remove(Predicate<Opened> condition) {
        var current = stored;
        if (current == null || !condition.test(current)) {
            return null;
        }
        stored = null;
        return current;
    }

    private synchronized boolean isVacant() {
        return stored == null;
    }

    private synchronized boolean storeIfVacant(Opened opened) {
        boolean vacant = isVacant();
        if (vacant) {
            stored = opened;
        }
        return vacant;
    }

    /** Returns the connection to close: the replaced one, or the given one if its bid has already been closed. */
    private synchronized @Nullable Opened storeForBid(Opened opened, Bid bid) {
        if (bid.number() <= highestClosedBid) {
            return opened;
        }
        var previous = stored;
        stored = new Opened(opened.connection(), opened.openedAt(), bid);
        return previous;
    }

    private static void closeQuietly(@Nullable Opened unused) {
        if (unused != null) {
            try {
                unused.connection().close();
            } catch (SQLException _) {
                // Safe to ignore, because the connection is being discarded and has no pending work.
            }
        }
    }
}
