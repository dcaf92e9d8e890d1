package io.incumbent.platform.database.sql;

import io.incumbent.platform.database.waits.GroupMarker;
import io.incumbent.platform.database.waits.ReplicationWaits;
import io.incumbent.platform.database.waits.TransactionTimeouts;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import org.apache.commons.lang3.function.FailableConsumer;
import org.apache.commons.lang3.function.FailableFunction;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGStatement;
import org.postgresql.util.PGobject;

/**
 * Runs short SQL with at most three positional parameters. Everything else, including every change to rows, is a
 * {@link SqlStatement}. Statements that are separated by semicolons are sent in a single round trip.
 *
 * <p>An empty {@code Optional} is bound as null, a {@code Duration} as milliseconds, and an array as an SQL array.
 */
public final class Sql {
    private static final Map<Class<?>, String> SQL_ELEMENT_TYPES = Map.of(UUID[].class, "uuid", String[].class, "text");

    private Sql() {}

    @FunctionalInterface
    public interface RowMapper<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** Receives the rows of one statement in a round trip. {@code position} is its index, counting from zero. */
    record Listener(int position, FailableConsumer<ResultSet, SQLException> rows) {}

    @FunctionalInterface
    public interface ColumnExtractor<T> {
        @Nullable
        Object extract(T item);
    }

    /**
     * The SQL of one round trip.
     *
     * @param cached whether the SQL may be prepared under a name
     * @param indivisible whether the driver must not split its statements into several round trips
     */
    record Request(String sql, List<@Nullable Object> values, boolean cached, boolean indivisible) {

        private Request(String sql, Object[] values) {
            this(sql, Arrays.<@Nullable Object>asList(values), /* cached= */ true, /* indivisible= */ false);
        }

        /** Prepends the timeouts. They last for one transaction, so an autocommit request must not be split. */
        private Request precededBy(TransactionTimeouts timeouts, boolean autoCommit) {
            var allValues = new ArrayList<@Nullable Object>(timeouts.values());
            allValues.addAll(values);
            return new Request(TransactionTimeouts.SQL + ";\n" + sql, allValues, cached, indivisible || autoCommit);
        }

        /**
         * Prepends the marker lock. PostgreSQL rejects the choice of an isolation level after a query, so that choice
         * stays first. The marker then takes its position among the results.
         */
        private Request markedFor(String group, boolean autoCommit) {
            var allValues = new ArrayList<@Nullable Object>(List.of(GroupMarker.KEY, group));
            allValues.addAll(values);
            int start = sql.startsWith("SET TRANSACTION") ? sql.indexOf(';') + 1 : 0;
            var marked = sql.substring(0, start) + GroupMarker.SQL + ";\n" + sql.substring(start);
            return new Request(marked, allValues, cached, indivisible || autoCommit);
        }
    }

    /** Executes the SQL and returns the update count of its first statement, or -1 if that statement is a query. */
    public static int execute(Connection connection, String sql, Object... values) throws SQLException {
        return execute(connection, new Request(sql, values));
    }

    static int execute(Connection connection, Request request) throws SQLException {
        return send(connection, request, Statement::getUpdateCount);
    }

    /** Executes the SQL and returns the rows of its last query. */
    public static <T> List<T> query(Connection connection, String sql, RowMapper<T> mapper, Object... values)
            throws SQLException {
        return query(connection, new Request(sql, values), mapper, /* ignoredQueries= */ 0, List.of());
    }

    /** Returns the rows of the last query, not counting the final {@code ignoredQueries} queries of the request. */
    static <T> List<T> query(
            Connection connection, Request request, RowMapper<T> mapper, int ignoredQueries, List<Listener> listeners)
            throws SQLException {
        return send(connection, request, statement -> {
            var results = collectResults(statement, listeners);
            var rows = new ArrayList<T>();
            if (results.size() > ignoredQueries) {
                var result = results.get(results.size() - 1 - ignoredQueries);
                while (result.next()) {
                    rows.add(mapper.read(result));
                }
            }
            return rows;
        });
    }

    /** Returns the result of each query in the round trip, after the listeners have read their rows. */
    private static List<ResultSet> collectResults(Statement executed, List<Listener> listeners) throws SQLException {
        var results = new ArrayList<ResultSet>();
        // The update count is -1 both for a query and after the last result. The first result always exists, so for
        // it, -1 means a query. For every later result, getMoreResults() tells the two cases apart.
        boolean isQuery = executed.getUpdateCount() < 0;
        for (int position = 0; isQuery || executed.getUpdateCount() >= 0; position++) {
            if (isQuery) {
                var result = executed.getResultSet();
                results.add(result);
                for (var listener : listeners) {
                    while (listener.position() == position && result.next()) {
                        listener.rows().accept(result);
                    }
                }
            }
            isQuery = executed.getMoreResults(Statement.KEEP_CURRENT_RESULT);
        }
        return results;
    }

    public static <T> Optional<T> queryFirst(Connection connection, String sql, RowMapper<T> mapper, Object... values)
            throws SQLException {
        return query(connection, sql, mapper, values).stream().findFirst();
    }

    /** Returns the first row of a query that always produces one. */
    public static <T> T queryOne(Connection connection, String sql, RowMapper<T> mapper, Object... values)
            throws SQLException {
        return query(connection, sql, mapper, values).getFirst();
    }

    /**
     * Collects one value per item into an array parameter for {@code unnest}. If all values are null, the array is
     * empty to save bandwidth, because {@code unnest} pads shorter arrays with nulls.
     */
    public static <T> Object column(List<T> items, IntFunction<Object[]> newArray, ColumnExtractor<T> extractor) {
        @Nullable Object[] column = newArray.apply(items.size());
        boolean hasValue = false;
        for (int i = 0; i < column.length; i++) {
            column[i] = extractor.extract(items.get(i));
            hasValue |= column[i] != null;
        }
        return hasValue ? column : newArray.apply(0);
    }

    public static Optional<String> optionalString(ResultSet row, String column) throws SQLException {
        return Optional.ofNullable(row.getString(column));
    }

    public static Instant instant(ResultSet row, String column) throws SQLException {
        return optionalInstant(row, column).orElseThrow();
    }

    public static Optional<Instant> optionalInstant(ResultSet row, String column) throws SQLException {
        return Optional.ofNullable(row.getObject(column, OffsetDateTime.class)).map(OffsetDateTime::toInstant);
    }

    private static <T> T send(
            Connection connection, Request request, FailableFunction<Statement, T, SQLException> reader)
            throws SQLException {
        var timeouts = TransactionTimeouts.neededBefore(connection, request.sql());
        var group = GroupMarker.neededOn(connection);
        var marked = group.isPresent() ? request.markedFor(group.get(), connection.getAutoCommit()) : request;
        var complete = timeouts.isPresent() ? marked.precededBy(timeouts.get(), connection.getAutoCommit()) : marked;
        try (var statement = connection.prepareStatement(complete.sql())) {
            if (!complete.cached()) {
                statement.unwrap(PGStatement.class).setPrepareThreshold(0);
            }
            for (int i = 0; i < complete.values().size(); i++) {
                var value = toJdbcValue(connection, complete.values().get(i));
                statement.setObject(i + 1, value == null && complete.indivisible() ? typedNull() : value);
            }
            statement.execute();
            ReplicationWaits.requireNotCanceled(statement);
            if (timeouts.isPresent()) {
                statement.getMoreResults(); // Skips the result of the query that sets the timeouts.
            }
            if (group.isPresent()) {
                statement.getMoreResults();
            }
            return reader.apply(statement);
        }
    }

    /**
     * Returns a null for a request that must not be split. If a null has no type, the driver asks the server to
     * describe the statement, and from then on sends it in a separate round trip, which in autocommit mode is also a
     * separate transaction. The type {@code unknown} prevents that, and still lets the server infer the real type.
     */
    private static PGobject typedNull() {
        var value = new PGobject();
        value.setType("unknown");
        return value;
    }

    private static @Nullable Object toJdbcValue(Connection connection, @Nullable Object value) throws SQLException {
        return switch (value) {
            case Optional<?> optional -> toJdbcValue(connection, optional.orElse(null));
            case Duration duration -> duration.toMillis();
            case Instant instant -> instant.atOffset(ZoneOffset.UTC);
            case Object[] array
            when SQL_ELEMENT_TYPES.containsKey(array.getClass()) ->
                connection.createArrayOf(SQL_ELEMENT_TYPES.get(array.getClass()), array);
            case null, default -> value;
        };
    }
}
