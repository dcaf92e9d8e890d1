package io.incumbent.check.store;

import io.incumbent.check.Result;
import io.incumbent.check.Result.Status;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;

/** Runs checks on one PostgreSQL connection. A failed check affects the next ones only if the connection was lost. */
record CheckSession(Connection connection, DatabaseErrorMessage errors, Consumer<Result> results) {

    interface Query<T> {
        T run() throws SQLException;
    }

    /** @param name the name under which an error is reported */
    void check(String name, Query<Result> query) throws SQLException {
        checkAll(name, () -> List.of(query.run()));
    }

    /** Like {@link #check}, for a query with several results. */
    void checkAll(String name, Query<List<Result>> query) throws SQLException {
        if (connection.isClosed()) {
            skip(name, "The connection was lost.");
            return;
        }
        try {
            query.run().forEach(results);
        } catch (SQLException | RuntimeException e) {
            results.accept(failure(name, e, errors));
        }
    }

    void skip(String name, String reason) {
        results.accept(Result.skipped(name, reason));
    }

    static Result failure(String name, Exception error, DatabaseErrorMessage errors) {
        var message =
                error instanceof SearchPath.MismatchException mismatch ? mismatch.diagnosis() : errors.explain(error);
        return Result.of(name, Status.FAILED, message);
    }
}
