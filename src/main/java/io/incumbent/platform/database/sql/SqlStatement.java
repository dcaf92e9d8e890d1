package io.incumbent.platform.database.sql;

import io.incumbent.platform.config.Resources;
import io.incumbent.platform.database.waits.ReplicationWaits;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import org.apache.commons.lang3.function.FailableConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Immutable SQL with named parameters, such as {@code :group_name}. Keep it in a private constant, so that it is parsed
 * only once and {@code SqlStatementsTest} can check how it is bound. Values are converted as described in {@link Sql}.
 *
 * <p>A statement that inserts, updates or deletes rows makes its transaction commit durably, whatever the server's
 * default is, unless it is marked {@link #expendable}.
 */
public final class SqlStatement {

    /**
     * With {@code synchronous_commit = off}, the server responds before the commit is on disk. With {@code local}, a
     * synchronous replica may not have it. Stricter settings are left unchanged. The setting is read at commit and ends
     * with the transaction, so this also works behind a pooler. FOR KEY SHARE makes a pooler use the primary.
     */
    private static final String REQUIRE_DURABLE_COMMIT = """
            SELECT set_config('synchronous_commit', 'on', true)
             WHERE current_setting('synchronous_commit') IN ('off', 'local') FOR KEY SHARE""";

    /**
     * A generic plan is reused as the table grows. Sequential scans are disabled, because a plan that was chosen for a
     * small table would keep scanning all of it. FOR KEY SHARE makes a pooler send the settings to the primary.
     */
    private static final SqlStatement USE_GENERIC_PLANS = SqlStatement.of("""
            SELECT set_config('plan_cache_mode', 'force_generic_plan', true), set_config('enable_seqscan', 'off', true),
                   set_config('jit', 'off', true) FOR KEY SHARE""");

    private enum Option {
        UNCACHED,
        DURABLE,
        COMMITS
    }

    private final SqlText sql;

    /** The value of each placeholder, or null if it is not bound yet. */
    private final @Nullable Object[] values;

    private final Set<Option> options;

    private final List<Sql.Listener> listeners;

    private SqlStatement(SqlText sql, @Nullable Object[] values, Set<Option> options, List<Sql.Listener> listeners) {
        this.sql = sql;
        this.values = values;
        this.options = options;
        this.listeners = listeners;
    }

    /** Parses one statement, or several that are separated by semicolons. Comments are not sent to the server. */
    public static SqlStatement of(String sql) {
        var parsed = SqlText.parse(sql);
        Set<Option> options = parsed.changesRows() ? Set.of(Option.DURABLE) : Set.of();
        return new SqlStatement(parsed, new Object[parsed.parameters().size()], options, List.of());
    }

    /** Parses the statement that follows the line {@code -- name: <name>} in a file of the resource directory sql. */
    public static SqlStatement load(String file, String name) {
        return of(source(file, name));
    }

    /** Returns the text that {@link #load} would parse, including its comments. */
    public static String source(String file, String name) {
        var sections = Arrays.stream(Resources.readString("/sql/" + file).split("(?m)^-- name: "))
                .filter(section -> section.lines().limit(1).anyMatch(name::equals))
                .toList();
        if (sections.size() != 1) {
            throw new IllegalArgumentException(file + " has " + sections.size() + " statements named " + name);
        }
        return sections.getFirst().substring(name.length());
    }

    /**
     * Returns a copy that is never prepared under a name. PostgreSQL plans each execution for its actual values, so it
     * can drop a filter such as {@code :source IS NULL OR source = :source} and use a partial index.
     */
    public SqlStatement uncached() {
        return withOptions(optionsPlus(Set.of(Option.UNCACHED)));
    }

    /**
     * Returns a copy that PostgreSQL plans once for all values. This also affects later statements of the transaction.
     * Use it for a frequent query that finds its rows by index, if planning takes longer than running it. Bind all
     * parameters first.
     */
    public SqlStatement withGenericPlan() {
        return USE_GENERIC_PLANS.then(this);
    }

    /** Returns a copy that does not require a durable commit. No guarantee may depend on what it writes. */
    public SqlStatement expendable() {
        var remaining = new HashSet<>(options);
        remaining.remove(Option.DURABLE);
        return withOptions(remaining);
    }

    /** Returns a copy that commits the connection's open transaction at the end of the same round trip. */
    public SqlStatement thenCommit() {
        return withOptions(optionsPlus(Set.of(Option.COMMITS)));
    }

    /**
     * Returns a copy that passes the rows of its last statement to the consumer, even if other statements are appended.
     * That happens once the whole round trip has succeeded, in {@link #query} or {@link #run}.
     */
    public SqlStatement onEachRow(FailableConsumer<ResultSet, SQLException> consumer) {
        var all = new ArrayList<>(listeners);
        all.add(new Sql.Listener(sql.statementCount() - 1, consumer));
        return new SqlStatement(sql, values, options, all);
    }

    private SqlStatement withOptions(Set<Option> newOptions) {
        return new SqlStatement(sql, values, newOptions, listeners);
    }

    private Set<Option> optionsPlus(Set<Option> additional) {
        var all = new HashSet<>(options);
        all.addAll(additional);
        return all;
    }

    /** Returns a copy in which every use of the parameter is bound to the value. */
    public SqlStatement with(String name, Object value) {
        var names = sql.parameters();
        int first = names.indexOf(name);
        if (first < 0 || values[first] != null) {
            throw new IllegalArgumentException("parameter :" + name + " is unused or already bound in: " + this);
        }
        var bound = values.clone();
        for (int i = first; i < bound.length; i++) {
            if (names.get(i).equals(name)) {
                bound[i] = value;
            }
        }
        return new SqlStatement(sql, bound, options, listeners);
    }

    /**
     * Appends a statement that is sent in the same round trip. Both must be completely bound.
     *
     * <p>In autocommit mode, they normally form one transaction. The exception is that the driver may split them if a
     * value is SQL NULL (an empty {@code Optional}) and none of them is a durable write.
     */
    public SqlStatement then(SqlStatement next) {
        var allValues = Arrays.copyOf(boundValues(), values.length + next.values.length);
        System.arraycopy(next.boundValues(), 0, allValues, values.length, next.values.length);
        var allListeners = new ArrayList<>(listeners);
        for (var listener : next.listeners) {
            allListeners.add(new Sql.Listener(sql.statementCount() + listener.position(), listener.rows()));
        }
        return new SqlStatement(sql.followedBy(next.sql), allValues, optionsPlus(next.options), allListeners);
    }

    /** Returns the update count of the first statement, or -1 if that statement is a query. */
    public int execute(Connection connection) throws SQLException {
        return Sql.execute(connection, prepare(connection));
    }

    /** Runs a statement whose rows are read only by the consumers of {@link #onEachRow}. */
    public void run(Connection connection) throws SQLException {
        query(connection, _ -> true);
    }

    /** Returns the rows of the last query. */
    public <T> List<T> query(Connection connection, Sql.RowMapper<T> mapper) throws SQLException {
        int ignoredQueries = options.contains(Option.DURABLE) ? 1 : 0; // REQUIRE_DURABLE_COMMIT is a query too.
        return Sql.query(connection, prepare(connection), mapper, ignoredQueries, listeners);
    }

    public <T> Optional<T> queryFirst(Connection connection, Sql.RowMapper<T> mapper) throws SQLException {
        return query(connection, mapper).stream().findFirst();
    }

    /** Returns the first row of a query that always produces one. */
    public <T> T queryOne(Connection connection, Sql.RowMapper<T> mapper) throws SQLException {
        return query(connection, mapper).getFirst();
    }

    private Sql.Request prepare(Connection connection) throws SQLException {
        boolean durable = options.contains(Option.DURABLE);
        boolean commits = options.contains(Option.COMMITS);
        var text = new StringJoiner(";\n").add(sql.text());
        if (durable) {
            ReplicationWaits.requireNoStall(connection);
            text.add(REQUIRE_DURABLE_COMMIT);
        }
        if (commits) {
            text.add("COMMIT");
        }
        boolean cached = !options.contains(Option.UNCACHED);
        boolean indivisible = commits || (durable && connection.getAutoCommit());
        return new Sql.Request(text.toString(), Arrays.<@Nullable Object>asList(boundValues()), cached, indivisible);
    }

    @Nullable
    Object[] boundValues() {
        int missing = Arrays.asList(values).indexOf(null);
        if (missing >= 0) {
            throw new IllegalStateException("parameter :" + parameters().get(missing) + " is not bound in: " + this);
        }
        return values;
    }

    SqlText text() {
        return sql;
    }

    /** Returns the name of each placeholder in {@link #toString}. */
    public List<String> parameters() {
        return sql.parameters();
    }

    /** Returns the SQL with placeholders instead of values. */
    @Override
    public String toString() {
        return sql.text();
    }
}
