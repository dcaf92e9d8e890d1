package io.incumbent.client;

import java.sql.Connection;
import java.sql.SQLException;

/** The statements of a fenced transaction. */
@FunctionalInterface
public interface SqlWork<T> {

    /** Runs the statements. It must not commit or enable autocommit, because that would bypass the fence. */
    T run(Connection connection) throws SQLException;
}
