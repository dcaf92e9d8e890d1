package io.incumbent.platform.database.schema;

import io.incumbent.platform.config.Resources;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Diagnosis;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.flywaydb.core.api.MigrationInfo;

/**
 * Finds existing objects whose names the pending migrations need. The names are read from the scripts of those
 * migrations, so the objects that earlier migrations created never count as conflicts.
 */
final class NameConflicts {

    private static final Pattern TABLES = Pattern.compile("(?m)^CREATE (?:TABLE|VIEW|SEQUENCE|TYPE) (\\w+)");
    private static final Pattern FUNCTIONS = Pattern.compile("(?m)^CREATE FUNCTION (\\w+)");

    /** Primary keys and unique constraints create an index with the name of the constraint. */
    private static final Pattern INDEXES =
            Pattern.compile("(?m)(?:^CREATE (?:UNIQUE )?INDEX|CONSTRAINT(?= \\w+ (?:PRIMARY KEY|UNIQUE))) (\\w+)");

    private static final SqlStatement SELECT_CONFLICTS =
            SqlStatement.load("platform/schema.sql", "select_name_conflicts");

    private NameConflicts() {}

    /** Fails if an object that a pending migration would create already exists. */
    static void check(Connection connection, SchemaLocation location, List<MigrationInfo> pending)
            throws SQLException, SetupException {
        var scripts = pending.stream().map(NameConflicts::script).collect(Collectors.joining("\n"));
        var conflicts = SELECT_CONFLICTS
                .with("schema", location.schema())
                .with("tables", names(TABLES, scripts))
                .with("indexes", names(INDEXES, scripts))
                .with("functions", names(FUNCTIONS, scripts))
                .query(connection, row -> row.getString(1));
        if (!conflicts.isEmpty()) {
            var fix = location.installed()
                    ? "Rename those objects, or move Incumbent's tables to a dedicated schema"
                            + " (see docs/operations/postgresql.md)."
                    : "Set incumbent.schema.name to a dedicated schema, such as incumbent, or rename those objects.";
            throw new SetupException(
                    Diagnosis.of("cannot migrate, because other objects have names that Incumbent needs.", fix)
                            .with("schema", location.schema())
                            .withQuoted("conflicts", String.join(", ", conflicts)));
        }
    }

    private static String script(MigrationInfo migration) {
        return Resources.readString("/db/migration/V%s__%s.sql"
                .formatted(migration.getVersion(), migration.getDescription().replace(' ', '_')));
    }

    private static String[] names(Pattern pattern, String scripts) {
        return pattern.matcher(scripts).results().map(match -> match.group(1)).toArray(String[]::new);
    }
}
