package io.incumbent.client;

import java.sql.SQLException;
import javax.sql.DataSource;

/** Runs plain JDBC transactions whose last statement is the fence. */
enum JdbcTransactions implements Transactions {
    INSTANCE;

    @Override
    public <T> T runFenced(DataSource dataSource, Fence fence, SqlWork<T> work) throws SQLException {
        try (var connection = dataSource.getConnection()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(false);
            T result;
            try {
                result = work.run(connection);
                fence.check(connection);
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

    @Override
    public <T, E extends Throwable> T runFencedMethod(Fence fence, LeaderGate.Task<T, E> method) throws E {
        return method.run(); // Without a transaction manager, no transaction belongs to the thread.
    }
}
