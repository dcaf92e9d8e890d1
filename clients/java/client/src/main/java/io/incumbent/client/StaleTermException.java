package io.incumbent.client;

import java.sql.SQLException;
import java.sql.SQLNonTransientException;

/** The database rejected a fenced transaction because its term has ended. Nothing was committed. */
public final class StaleTermException extends SQLNonTransientException {

    static final String SQL_STATE = "INC01";

    private static final long serialVersionUID = 1;

    StaleTermException(SQLException cause) {
        super(cause.getMessage(), SQL_STATE, cause);
    }
}
