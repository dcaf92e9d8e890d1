package io.incumbent.client;

import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * Connects the fence to a transaction manager. This interface is for framework modules. An implementation also fences
 * every transaction that begins while {@link Fence#current()} or {@link FencedWork#current()} is present.
 */
public interface Transactions {

    /** Implements {@link Term#fenced(DataSource, SqlWork)}. */
    <T> T runFenced(DataSource dataSource, Fence fence, SqlWork<T> work) throws SQLException;

    /** Runs a fenced method, and makes the transactions that it joins check the fence before they commit. */
    <T, E extends Throwable> T runFencedMethod(Fence fence, LeaderGate.Task<T, E> method) throws E;

    /** Returns the implementation that uses a connection of its own, and knows no transaction manager. */
    static Transactions plainJdbc() {
        return JdbcTransactions.INSTANCE;
    }

    /** Returns the database error that made a commit fail, without the framework's wrappers. */
    static SQLException unwrap(Exception failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException error) {
                return error;
            }
        }
        return new SQLException(failure.getMessage(), failure);
    }
}
