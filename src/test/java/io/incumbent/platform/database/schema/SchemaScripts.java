package io.incumbent.platform.database.schema;

import static java.util.stream.Collectors.joining;

import io.incumbent.stores.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Generates the lists of tables, columns and indexes in the SQL scripts from the migrations and grants.sql, and the
 * body of setup-self.sql from setup.sql. All other text is preserved. Run it with {@code make generate}.
 */
final class SchemaScripts {

    static final Path GRANTS = Path.of("deploy/postgresql/grants.sql");
    static final Path SETUP = GRANTS.resolveSibling("setup.sql");
    static final Path SETUP_SELF = GRANTS.resolveSibling("setup-self.sql");
    static final Path MOVE_SCHEMA = GRANTS.resolveSibling("move-schema.sql");
    static final Path LOCK_HOLDERS = Path.of("src/main/resources/sql/platform/lock_holders.sql");
    static final Path CHECKS = Path.of("src/main/resources/sql/platform/schema.sql");

    /** Leaves room for the brackets that close a list. */
    private static final int MAX_LIST_WIDTH = 116;

    private SchemaScripts() {}

    public static void main(String... args) throws IOException {
        try (var server = PostgresServer.start()) {
            for (var file : generate(server.migratedDatabase(), Files.readString(GRANTS))
                    .entrySet()) {
                Files.writeString(file.getKey(), file.getValue());
            }
        }
    }

    /** Returns the up-to-date content of each file, given a migrated database and the content of grants.sql. */
    static Map<Path, String> generate(String url, String grants) throws IOException {
        PostgresServer.execute(url, "DROP TABLE IF EXISTS flyway_schema_history"); // Only test databases have it.
        var relations = Relation.readAll(url, grants);
        var indexes = SchemaSnapshot.indexes(url).stream().sorted().toList();
        var setup = withTables(SETUP, relations);
        return Map.of(
                SETUP, setup,
                SETUP_SELF, setupSelf(setup),
                LOCK_HOLDERS, withTables(LOCK_HOLDERS, relations),
                MOVE_SCHEMA, moveSchema(relations),
                CHECKS, checks(relations, indexes));
    }

    private static String withTables(Path script, List<Relation> relations) throws IOException {
        var tables = relations.stream()
                .filter(relation -> !relation.isView())
                .map(Relation::name)
                .toList();
        return replaceBetween(Files.readString(script), "relname IN (\n", "))", literals(" ".repeat(19), tables));
    }

    /** The single-role setup is the two-role setup in which the application role is also the owner. */
    private static String setupSelf(String setup) throws IOException {
        var body = setup.substring(indexOf(setup, "DO $$", 0));
        body = replaceBetween(body, "owner_role CONSTANT text := ", ";", "app_role");
        body = replaceBetween(body, "FOREACH role_name IN ARRAY ARRAY[", "]", "app_role");
        body = body.replace("    EXECUTE format('GRANT USAGE ON SCHEMA %I TO %I', schema_name, app_role);\n", "");

        var script = Files.readString(SETUP_SELF);
        return script.substring(0, indexOf(script, "DO $$", 0)) + body;
    }

    private static String moveSchema(List<Relation> relations) throws IOException {
        var statements = relations.stream()
                .map(relation -> "ALTER %s public.%s SET SCHEMA incumbent;\n"
                        .formatted(relation.isView() ? "VIEW" : "TABLE", relation.name()))
                .collect(joining());
        var script = Files.readString(MOVE_SCHEMA);
        return replaceBetween(script, "CREATE SCHEMA incumbent;\n", "ALTER FUNCTION", statements);
    }

    private static String checks(List<Relation> relations, List<String> indexes) throws IOException {
        var names = relations.stream().map(Relation::name).toList();
        var rows = relations.stream()
                .filter(relation -> !relation.name().equals(Relation.HISTORY))
                .map(relation -> "    ('%s',\n%s],\n%s])"
                        .formatted(
                                relation.name(),
                                literals("     ARRAY[", relation.columns()),
                                literals("     ARRAY[", relation.privileges())))
                .collect(joining(",\n"));

        var sql = Files.readString(CHECKS);
        sql = replaceBetween(sql, "expected (tab, columns, privileges) AS (VALUES\n", "),\nexpected_column", rows);
        sql = replaceBetween(sql, "expected_index (name) AS (SELECT unnest(\n", "]", literals("    ARRAY[", indexes));
        return replaceBetween(sql, "to_regclass(unnest(ARRAY[\n", "]", literals(" ".repeat(7), names));
    }

    /** Returns the prefix and a list of string literals, whose continuation lines align with the first literal. */
    private static String literals(String prefix, List<String> values) {
        var text = new StringBuilder(prefix + "'" + values.getFirst() + "'");
        for (var value : values.subList(1, values.size())) {
            var literal = "'" + value + "'";
            int column = text.length() - text.lastIndexOf("\n") - 1;
            boolean fits = column + ", ".length() + literal.length() <= MAX_LIST_WIDTH;
            text.append(fits ? ", " : ",\n" + " ".repeat(prefix.length())).append(literal);
        }
        return text.toString();
    }

    private static String replaceBetween(String script, String before, String after, String replacement) {
        int start = indexOf(script, before, 0) + before.length();
        return script.substring(0, start) + replacement + script.substring(indexOf(script, after, start));
    }

    private static int indexOf(String script, String anchor, int from) {
        int index = script.indexOf(anchor, from);
        if (index < 0) {
            throw new IllegalArgumentException("A script no longer contains \"" + anchor + "\". Update SchemaScripts.");
        }
        return index;
    }
}
