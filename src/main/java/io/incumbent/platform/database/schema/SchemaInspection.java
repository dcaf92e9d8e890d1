package io.incumbent.platform.database.schema;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.logging.Diagnosis;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.flywaydb.core.api.configuration.Configuration;

/**
 * Runs the checks of {@link DatabaseSetup} without changing the database. Each method takes a connection in autocommit
 * mode.
 */
public record SchemaInspection(
        SchemaConfig config, Configuration migrations, DatabaseErrorMessage errorMessage, InstanceIdentity identity) {

    /** Migrations create objects in the schema and, after the first one, alter the existing tables. */
    private static final String SELECT_MISSING_MIGRATION_PRIVILEGE = """
            SELECT 'CREATE on schema ' || quote_ident(nspname) FROM pg_namespace
             WHERE nspname = ? AND NOT has_schema_privilege(oid, 'CREATE')
             UNION ALL
            SELECT 'ownership of the tables' FROM pg_class
             WHERE oid = to_regclass(?) AND NOT pg_has_role(relowner, 'USAGE')
            """;

    /** Lists the roles that default privileges would give access to the current user's new tables. */
    private static final String SELECT_DEFAULT_GRANTEES = """
            SELECT string_agg(DISTINCT coalesce(quote_ident(r.rolname), 'PUBLIC'), ', ')
              FROM pg_namespace n JOIN pg_default_acl d ON d.defaclnamespace IN (0, n.oid),
                   aclexplode(d.defaclacl) a LEFT JOIN pg_roles r ON r.oid = a.grantee
             WHERE n.nspname = ? AND d.defaclobjtype = 'r' AND pg_get_userbyid(d.defaclrole) = current_user
               AND a.grantee <> d.defaclrole
               AND CASE WHEN a.grantee = 0 THEN true ELSE has_schema_privilege(a.grantee, n.oid, 'USAGE') END
            HAVING count(*) > 0
            """;

    /** Returns whether an instance applies pending migrations itself. */
    public boolean migratesAtStartup() {
        return config.mode() == SchemaConfig.Mode.SELF;
    }

    public SchemaVersion version(Connection connection) throws SQLException {
        return SchemaVersion.read(connection, config, identity.version());
    }

    /** Returns why the tables do not belong in the selected schema. */
    public Optional<Diagnosis> findLocationProblem(Connection connection) throws SQLException {
        var location = SchemaLocation.read(connection, config);
        try {
            location.requireNoOtherInstallation(config);
            // Older installations in one database may share a group name, each with its own Redis server. To keep them
            // working, the group is checked only if schema.name or schema.allow-multiple, both added later, is set.
            if (location.installed() && (config.name().isPresent() || config.allowMultiple())) {
                location.requireGroupNotElsewhere(connection, identity.group());
            }
            return Optional.empty();
        } catch (SetupException e) {
            return Optional.of(e.problem());
        }
    }

    /** Returns the running instances that prevent the pending migrations. */
    public Optional<Diagnosis> findOldInstances(Connection connection, SchemaVersion version) throws SQLException {
        return OldInstances.find(connection, version);
    }

    /** Returns the existing objects that have the same names as objects that the pending migrations create. */
    public Optional<Diagnosis> findNameConflicts(Connection connection) throws SQLException {
        var location = SchemaLocation.read(connection, config);
        if (!SchemaLocation.exists(connection, location.schema())) {
            return Optional.empty();
        }
        // Flyway changes session settings. The rollback keeps them from reaching other clients of a pooler.
        connection.setAutoCommit(false);
        try {
            new Migrations(migrations, config, _ -> {}).checkNames(connection, location);
            return Optional.empty();
        } catch (SetupException e) {
            return Optional.of(e.problem());
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    /** Returns why the user cannot apply migrations. */
    public Optional<Diagnosis> findMigrationPrivilegeProblem(Connection connection) throws SQLException {
        var location = SchemaLocation.read(connection, config);
        try {
            if (!SchemaLocation.exists(connection, location.schema())) {
                location.requireCreatePrivilege(connection);
            }
        } catch (SetupException e) {
            return Optional.of(e.problem());
        }
        return Sql.queryFirst(
                connection,
                SELECT_MISSING_MIGRATION_PRIVILEGE,
                row -> Diagnosis.of(
                                "the database user cannot apply the migrations.",
                                "Grant the missing privilege, or run `incumbent migrate` as the owner of the schema"
                                        + " and set incumbent.schema.mode=external.")
                        .withQuoted("missing", row.getString(1)),
                location.schema(),
                SchemaVersion.HISTORY_TABLE);
    }

    /** Returns the objects, privileges or policies that are missing from a migrated schema. */
    public Optional<Diagnosis> findAccessProblem(Connection connection) throws SQLException {
        return SchemaCheck.findProblem(connection, errorMessage);
    }

    /** Returns the other roles that can access the tables, or that will be able to once the tables are created. */
    public Optional<Diagnosis> findExposure(Connection connection) throws SQLException {
        var location = SchemaLocation.read(connection, config);
        if (location.installed()) {
            return Grants.findUnrelatedAccess(connection, /* isInstance= */ true);
        }
        return Sql.queryFirst(
                connection,
                SELECT_DEFAULT_GRANTEES,
                row -> Diagnosis.of(
                                "default privileges will give other roles access to Incumbent's tables.",
                                "Set incumbent.schema.name to a dedicated schema, such as incumbent, or remove the"
                                        + " grants with `ALTER DEFAULT PRIVILEGES`.")
                        .with("schema", location.schema())
                        .withQuoted("roles", row.getString(1)),
                location.schema());
    }

    /** Returns the server settings that let PostgreSQL lose committed transactions. */
    public List<Diagnosis> findDurabilityProblems(Connection connection) throws SQLException {
        return SchemaCheck.findDurabilityProblems(connection);
    }
}
