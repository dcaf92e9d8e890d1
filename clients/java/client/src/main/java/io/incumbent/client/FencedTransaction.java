package io.incumbent.client;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** A JDBC transaction whose last statement calls {@code incumbent_fence}. */
record FencedTransaction(String schema, String group, long term) {

    <T> T run(DataSource dataSource, SqlWork<T> work) throws SQLException {
        try (var connection = dataSource.getConnection()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(false);
            T result;
            try {
                result = work.run(connection);
                fence(connection);
                connection.commit();
            } catch (Throwable failure) {
                try {
                    connection.rollback();
                    // Enabling autocommit commits an open transaction, so it must not follow a failed rollback.
                    connection.setAutoCommit(autoCommit);
                } catch (SQLException e) {
                    failure.addSuppressed(e);
                }
                throw failure;
            }
            connection.setAutoCommit(autoCommit);
            return result;
        }
    }

    private void fence(Connection connection) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new SQLException("The work of a fenced transaction enabled autocommit, so its writes were committed"
                    + " without the fence. Remove the call to setAutoCommit.");
        }
        var quotedSchema = '"' + schema.replace("\"", "\"\"") + '"';
        try (var statement = connection.prepareStatement("SELECT " + quotedSchema + ".incumbent_fence(?, ?)")) {
            statement.setString(1, group);
            statement.setLong(2, term);
            statement.execute();
        } catch (SQLException e) {
            throw StaleTermException.SQL_STATE.equals(e.getSQLState()) ? new StaleTermException(e) : e;
        }
    }
}
