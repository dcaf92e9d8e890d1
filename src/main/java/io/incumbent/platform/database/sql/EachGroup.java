package io.incumbent.platform.database.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs a query that is written for one group on many groups in a single statement, as a lateral subquery. The list of
 * all groups therefore uses the same SQL as the status of each group, and cannot disagree with it.
 *
 * @param terms a term for each group name, which the query can refer to as {@link Column#TERM}
 */
public record EachGroup(Map<String, Long> terms) {

    /**
     * JIT compilation is off, because the estimated cost grows with the number of groups and compiling would take
     * longer than the query. {@code FOR KEY SHARE} makes a pooler send a statement to the primary. It is applied to
     * the dummy relation {@code route}, so that it locks none of the query's rows.
     */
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
        // "group_name = :group_name LIMIT :limit" becomes "group_name = each_name LIMIT ?". Values stay out of the SQL.
        var expressions = new ArrayList<String>();
        for (var value : query.boundValues()) {
            if (value instanceof Column column) {
                expressions.add(column.expression);
            } else {
                expressions.add("?");
                values.add(value);
            }
        }
        var sql = TEMPLATE.formatted(query.text().replacePlaceholders(expressions));
        // The statement is not cached, because the best plan depends on the number of groups.
        var request = new Sql.Request(sql, values, /* cached= */ false, /* indivisible= */ true);
        Sql.RowMapper<Map.Entry<String, T>> withGroup = row -> Map.entry(row.getString("each_name"), mapper.read(row));
        return Sql.query(connection, request, withGroup, /* ignoredQueries= */ 0, List.of()).stream()
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }
}
