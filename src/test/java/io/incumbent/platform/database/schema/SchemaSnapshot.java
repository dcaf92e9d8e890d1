package io.incumbent.platform.database.schema;

import io.incumbent.stores.TestConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;

/** Reads the schema and the migration history of a database for use in assertions. */
final class SchemaSnapshot {

    private static final String SELECT_COLUMNS = """
            SELECT c.relname || ' ' || a.attname
              FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
             WHERE c.relnamespace = current_schema()::regnamespace AND c.relkind IN ('r', 'v')
               AND c.relname <> 'incumbent_schema_history'
             ORDER BY 1
            """;

    private static final String SELECT_INDEXES = """
            SELECT c.relname FROM pg_class c
             WHERE c.relnamespace = current_schema()::regnamespace AND c.relkind = 'i'
               AND c.relname NOT LIKE 'incumbent_schema_history%'
             ORDER BY 1
            """;

    /** Lists all objects in the schema with their comments, and the migrations recorded in the history. */
    private static final String SELECT_DEFINITION = """
            WITH parts AS (
                SELECT * FROM pg_class
                 WHERE relnamespace = current_schema()::regnamespace AND relname NOT LIKE 'incumbent_schema_history%')
            SELECT concat_ws(' ', relname, relkind, reloptions, obj_description(oid, 'pg_class'),
                       CASE relkind WHEN 'v' THEN pg_get_viewdef(oid) WHEN 'i' THEN pg_get_indexdef(oid) END)
              FROM parts
             UNION ALL
            SELECT concat_ws(' ', c.relname, a.attname, format_type(a.atttypid, a.atttypmod),
                   a.attcollation::regcollation,
                       a.attnotnull, a.attidentity, pg_get_expr(d.adbin, d.adrelid), col_description(c.oid, a.attnum))
              FROM parts c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
              LEFT JOIN pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum
             WHERE c.relkind IN ('r', 'v')
             UNION ALL
            SELECT concat_ws(' ', c.relname, k.conname, pg_get_constraintdef(k.oid), k.convalidated)
              FROM parts c JOIN pg_constraint k ON k.conrelid = c.oid
             UNION ALL
            SELECT concat_ws(' ', version, description, type, checksum, success) FROM incumbent_schema_history
             UNION ALL
            SELECT concat_ws(' ', 'works with', version, works_with_from) FROM schema_compatibility
             ORDER BY 1
            """;

    private static final String SELECT_APPLIED_VERSIONS = """
            SELECT version FROM incumbent_schema_history WHERE success AND type = 'SQL' ORDER BY installed_rank
            """;

    private static final String SELECT_LOCK_HOLDERS = """
            SELECT pid::text FROM pg_locks
             WHERE locktype = 'advisory' AND objsubid = 1 AND granted
               AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
            """;

    private SchemaSnapshot() {}

    /** Returns a sorted list with one {@code "table column"} entry per column. */
    static List<String> columns(String url) {
        return query(url, SELECT_COLUMNS);
    }

    static List<String> indexes(String url) {
        return query(url, SELECT_INDEXES);
    }

    static List<String> definition(String url) {
        return query(url, SELECT_DEFINITION);
    }

    /** Returns the versions in the order in which they were applied, or an empty list if there is no history table. */
    static List<String> appliedVersions(String url) {
        boolean historyMissing = query(url, "SELECT coalesce(to_regclass('incumbent_schema_history')::text, 'none')")
                .contains("none");
        return historyMissing ? List.of() : query(url, SELECT_APPLIED_VERSIONS);
    }

    static List<String> lockHolders(String url) {
        return query(url, SELECT_LOCK_HOLDERS);
    }

    static List<String> query(String url, String sql) {
        return TestConnections.query(url, sql, row -> row.getString(1));
    }

    static int backendPid(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("SELECT pg_backend_pid()")) {
            row.next();
            return row.getInt(1);
        }
    }

    /** Returns the versions of all migrations in this release, in ascending order. */
    static List<String> allVersions() {
        return IntStream.rangeClosed(1, SchemaVersion.REQUIRED_VERSION)
                .mapToObj(Integer::toString)
                .toList();
    }
}
