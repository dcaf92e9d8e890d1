package io.incumbent.platform.database.query;

import java.sql.SQLException;

/** Thrown when a query fails or times out, or when the circuit breaker is open. */
public final class DatabaseUnavailableException extends RuntimeException {

    public DatabaseUnavailableException(Throwable cause) {
        super("the database is unavailable", cause);
    }

    /** Returns whether a table is missing, as happens if the CLI is upgraded before the database is migrated. */
    public boolean isMissingTable() {
        return hasSqlState("42P01");
    }

    public boolean isMissingPrivilege() {
        return hasSqlState("42501");
    }

    private boolean hasSqlState(String state) {
        return getCause() instanceof SQLException cause && state.equals(cause.getSQLState());
    }
}
