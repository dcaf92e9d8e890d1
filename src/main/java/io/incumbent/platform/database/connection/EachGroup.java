package io.incumbent.platform.database.connection;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs a query that is written for one group on many groups in a single statement, as a lateral subquery. The list of
 * all groups therefore uses the same SQL as the status of each group, and cannot disagree with it.
 *
 * @param terms a term for each group name, which the query can refer to as {@link Column#TERM}
 */
public record EachGroup(Map<String, Long> terms) {

    /** The estimated cost grows with the number of groups, and JIT compilation would take longer than the query. */
    private static final String TEMPLATE = """
            SELECT set_config('jit', 'off', true) FOR KEY SHARE;
            SELECT each_group.each_name, q.*
              FROM (SELECT) route, unnest(?::text[], ?::bigint[]) AS each_group (each_name, each_term), LATERAL (%s) q
               FOR KEY SHARE OF route""";

    /** Bind one of these to a parameter whose value differs between the groups. */
    public enum Column {
        NAME("each_name"),
        TERM("each_term"),
        NEXT_TERM("(each_term + 1)");

        private final String expression;

        Column(String expression) {
            this.expression = expression;
        }
    }

    /** Selects groups for a query that needs no term. */
    public static EachGroup named(Collection<String> names) {
        return new EachGroup(names.stream().collect(Collectors.toMap(name -> name, _ -> 0L)));
    }

    /** Returns the rows of each group that has any, in the order of the query. */
    public <T> Map<String, List<T>> query(Connection connection, SqlStatement query, Sql.RowMapper<T> mapper)
            throws SQLException {
        var values = new ArrayList<@Nullable Object>();
        values.add(terms.keySet().toArray(String[]::new));
        values.add(terms.values().stream().mapToLong(Long::longValue).toArray());
        var sql = TEMPLATE.formatted(toSubquery(query, values));
        // The best plan depends on the number of groups.
        var request = new Sql.Request(sql, values, /* cached= */ false, /* atomic= */ true);
        return Sql.query(connection, request, row -> Map.entry(row.getString("each_name"), mapper.read(row)), 0)
                .stream()
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }

    /** Replaces the placeholders that are bound to a column, and appends the values of the others to the list. */
    private static String toSubquery(SqlStatement query, List<@Nullable Object> values) {
        var bound = Arrays.asList(query.boundValues()).iterator();
        return SqlStatement.TOKEN.matcher(query.toString()).replaceAll(token -> {
            if (!token.group().equals("?")) {
                return Matcher.quoteReplacement(token.group());
            }
            var value = bound.next();
            if (value instanceof Column column) {
                return column.expression;
            }
            values.add(value);
            return "?";
        });
    }
}
