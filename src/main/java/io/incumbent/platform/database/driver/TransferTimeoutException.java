package io.incumbent.platform.database.driver;

import java.sql.SQLException;
import java.time.Duration;

/**
 * A transaction that has probably exceeded a time limit while its data was in transit. It may have committed.
 *
 * <p>The client often sees only a lost connection, because a backend that is terminated in the middle of a response
 * cannot send an error. A real outage can look the same, but the next attempt then fails to connect.
 */
public final class TransferTimeoutException extends SQLException {

    /** A failure that comes sooner than this is not due to a time limit. */
    private static final Duration MIN_ELAPSED = Duration.ofMillis(250);

    private TransferTimeoutException(SQLException cause) {
        super(cause.getMessage(), cause.getSQLState(), cause);
    }

    /** Wraps the error of a transaction that has run for the given time if it is such a timeout, or else returns it. */
    public static SQLException classify(SQLException error, Duration elapsed) {
        return elapsed.compareTo(MIN_ELAPSED) >= 0 && SqlStates.isInterrupted(error)
                ? new TransferTimeoutException(error)
                : error;
    }
}
