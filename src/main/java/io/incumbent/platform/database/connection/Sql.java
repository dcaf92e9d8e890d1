package io.incumbent.platform.database.connection;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs short SQL with at most three positional parameters. Everything else, including every change to rows, is a
 * {@link SqlStatement}. Statements that are separated by semicolons are sent in a single round trip.
 *
 * <p>An empty {@code Optional} is bound as null, a {@code Duration} as milliseconds, and an array as an SQL array.
 */
public final class Sql {
    private static final Map<Class<?>, String> SQL_ELEMENT_TYPES = Map.of(UUID[].class, "uuid", String[].class, "text");

    private Sql() {}

    /** Maps the current row of a result set to a value. */
    @FunctionalInterface
    public interface RowMapper<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** Extracts the value of one column from an item. */
    @FunctionalInterface
    public interface ColumnExtractor<T> {
        @Nullable
        Object extract(T item);
    }

    /** Executes the SQL and returns the update count of its first statement, or -1 if that statement is a query. */
    public static int execute(Connection connection, String sql, Object... values) throws SQLException {
        return execute(connection.prepareStatement(sql), values);
    }

    static int execute(PreparedStatement statement, @Nullable Object[] values) throws SQLException {
        try (statement) {
            bind(statement, values).execute();
            return statement.getUpdateCount();
        }
    }

    /** Executes the SQL and returns the rows of its last query. */
    public static <T> List<T> query(Connection connection, String sql, RowMapper<T> mapper, Object... values)
            throws SQLException {
        return query(connection.prepareStatement(sql), mapper, values, 0);
    }

    /** @param ignoredQueries the number of queries at the end of the statement whose rows are not wanted */
    static <T> List<T> query(
            PreparedStatement statement, RowMapper<T> mapper, @Nullable Object[] values, int ignoredQueries)
            throws SQLException {
        try (statement) {
            var results = new ArrayList<ResultSet>();
            boolean isQuery = bind(statement, values).execute();
            while (isQuery || statement.getUpdateCount() >= 0) {
                if (isQuery) {
                    results.add(statement.getResultSet());
                }
                isQuery = statement.getMoreResults(Statement.KEEP_CURRENT_RESULT);
            }
            var rows = new ArrayList<T>();
            int wanted = results.size() - 1 - ignoredQueries;
            while (wanted >= 0 && results.get(wanted).next()) {
                rows.add(mapper.read(results.get(wanted)));
            }
            return rows;
        }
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

    public static Optional<Instant> optionalInstant(ResultSet row, String column) throws SQLException {
        return Optional.ofNullable(row.getObject(column, OffsetDateTime.class)).map(OffsetDateTime::toInstant);
    }

    private static PreparedStatement bind(PreparedStatement statement, @Nullable Object[] values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, toJdbcValue(statement.getConnection(), values[i]));
        }
        return statement;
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
