package io.incumbent.platform.database.schema;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Diagnosis;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Describes where Incumbent's tables are, or where they will be created. Each installation issues its own terms and has
 * its own queue, so an election group must never switch to another installation by accident.
 *
 * @param schema the schema in which the search path finds the tables, or else the configured or current schema
 * @param installed whether the schema contains the tables
 * @param others the other installations in the same database
 */
record SchemaLocation(String schema, boolean installed, List<Installation> others) {

    /** A schema that contains Incumbent's tables. It is readable if this user can read its terms and signals. */
    record Installation(String schema, String quotedSchema, boolean readable) {}

    private static final String SELECT_SCHEMA = """
            SELECT coalesce((SELECT n.nspname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
                              WHERE c.oid = to_regclass(?)), ?::name, current_schema())
            """;

    private static final SqlStatement SELECT_INSTALLATIONS =
            SqlStatement.load("platform/schema.sql", "select_installations");

    /** The caller substitutes {@code {schema}}, because an identifier cannot be bound as a parameter. */
    private static final String HAS_GROUP = """
            SELECT EXISTS (SELECT FROM {schema}.leadership WHERE group_name = ?)
                OR EXISTS (SELECT FROM {schema}.signals WHERE group_name = ?)
            """;

    static SchemaLocation read(Connection connection, SchemaConfig config) throws SQLException {
        var schema = Sql.queryOne(
                connection, SELECT_SCHEMA, row -> row.getString(1), SchemaVersion.HISTORY_TABLE, config.name());
        var all = SELECT_INSTALLATIONS.query(
                connection, row -> new Installation(row.getString(1), row.getString(2), row.getBoolean(3)));
        var others =
                all.stream().filter(found -> !found.schema().equals(schema)).toList();
        return new SchemaLocation(schema, /* installed= */ others.size() < all.size(), others);
    }

    static boolean exists(Connection connection, String schema) throws SQLException {
        return isTrue(connection, "SELECT to_regnamespace(quote_ident(?)) IS NOT NULL", schema);
    }

    private static boolean isTrue(Connection connection, String query, Object... values) throws SQLException {
        return Sql.queryOne(connection, query, row -> row.getBoolean(1), values);
    }

    /** Fails if migrating would add a second installation. Migrations call this under the database-wide schema lock. */
    void requireNoOtherInstallation(SchemaConfig config) throws SetupException {
        if (!config.allowMultiple() && !installed && !others.isEmpty()) {
            throw new SetupException(Diagnosis.of(
                            "Incumbent is already installed in another schema of this database.",
                            "New tables would restart the terms and leave the stored signals undelivered. Set"
                                    + " incumbent.schema.name to the existing schema, or move its tables (see"
                                    + " docs/operations/postgresql.md). For an independent installation with other"
                                    + " election groups, set incumbent.schema.allow-multiple=true.")
                    .with("schema", schema)
                    .with("existing", others.getFirst().schema()));
        }
    }

    /** Fails if the group has never had a leader here, but has terms or signals in another readable installation. */
    void requireGroupNotElsewhere(Connection connection, String group) throws SQLException, SetupException {
        var hasTerm = "SELECT EXISTS (SELECT FROM leadership WHERE group_name = ?)";
        if (others.isEmpty() || isTrue(connection, hasTerm, group)) {
            return;
        }
        for (var other : others) {
            var hasGroup = HAS_GROUP.replace("{schema}", other.quotedSchema());
            if (other.readable() && isTrue(connection, hasGroup, group, group)) {
                throw new SetupException(Diagnosis.of(
                                "the election group already uses another schema of this database.",
                                "Set incumbent.schema.name to the existing schema, or choose another"
                                        + " incumbent.election.group.")
                        .with("group", group)
                        .with("schema", schema)
                        .with("existing", other.schema()));
            }
        }
    }

    /** Creates the schema if it is missing. {@code IF NOT EXISTS} would always require the CREATE privilege. */
    void createIfMissing(Connection connection) throws SQLException, SetupException {
        if (exists(connection, schema)) {
            return;
        }
        requireCreatePrivilege(connection);
        // Only a configured schema can be missing, and its name has been validated.
        Sql.execute(connection, "CREATE SCHEMA \"" + schema + "\"");
    }

    /** Fails if the user cannot create the schema. */
    void requireCreatePrivilege(Connection connection) throws SQLException, SetupException {
        if (!isTrue(connection, "SELECT has_database_privilege(current_database(), 'CREATE')")) {
            throw new SetupException(Diagnosis.of(
                            "the schema does not exist, and the database user cannot create it.",
                            "Check the name, or have an administrator run `CREATE SCHEMA " + schema
                                    + " AUTHORIZATION <user>`.")
                    .with("key", "incumbent.schema.name")
                    .with("value", schema));
        }
    }
}
