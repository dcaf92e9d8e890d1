package io.incumbent.check.store;

import io.incumbent.check.Result;
import io.incumbent.check.Result.Status;
import io.incumbent.check.store.CheckSession.Query;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.platform.database.schema.SchemaInspection;
import io.incumbent.platform.database.schema.SchemaVersion;
import io.incumbent.platform.database.schema.SchemaVersion.Compatibility;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.logging.Diagnosis;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks the version of the schema, and the privileges on its objects. Call {@link #checkVersion} first. */
final class SchemaChecks {

    private static final String SCHEMA = "postgresql.schema";
    private static final String PRIVILEGES = "postgresql.privileges";

    /** A lease contains the ID of its database. A database without tables gets this ID, which matches no lease. */
    private static final String NO_DATABASE_ID = "";

    private final CheckSession session;
    private final Connection connection;
    private final SchemaInspection schema;
    private final SearchPath searchPath;
    private final Optional<FreshConnections> directConnections;

    /** Set by {@link #checkVersion}. It stays null if the version cannot be read. */
    private @Nullable Compatibility compatibility;

    SchemaChecks(
            CheckSession session,
            SchemaInspection schema,
            SearchPath searchPath,
            Optional<FreshConnections> directConnections) {
        this.session = session;
        this.connection = session.connection();
        this.schema = schema;
        this.searchPath = searchPath;
        this.directConnections = directConnections;
    }

    boolean isVersionKnown() {
        return compatibility != null;
    }

    /** Returns whether an instance could use the schema without migrating it. */
    boolean isUsable() {
        return compatibility == Compatibility.CURRENT || compatibility == Compatibility.NEWER;
    }

    /** @param onDatabaseId receives the ID of the database, or empty if the user may not read it */
    void checkVersion(Consumer<Optional<String>> onDatabaseId) throws SQLException {
        session.check(SCHEMA, () -> {
            searchPath.apply(connection);
            var version = schema.version(connection);
            compatibility = version.compatibility();
            var misplaced = schema.findLocationProblem(connection);
            onDatabaseId.accept(readDatabaseId());
            return misplaced.isPresent() ? Result.of(SCHEMA, Status.FAILED, misplaced.get()) : evaluate(version);
        });
    }

    private Result evaluate(SchemaVersion version) throws SQLException {
        return switch (version.compatibility()) {
            case CURRENT -> Result.ok(SCHEMA, "The schema is at version " + SchemaVersion.REQUIRED_VERSION + ".");
            case NEWER -> Result.warning(SCHEMA, version.message().text(), "Upgrade this instance.");
            case TOO_NEW -> Result.of(SCHEMA, Status.FAILED, version.message());
            case BEHIND -> pendingMigrations(version);
        };
    }

    private Result pendingMigrations(SchemaVersion version) throws SQLException {
        var oldInstances = schema.findOldInstances(connection, version);
        if (oldInstances.isPresent()) {
            return Result.of(SCHEMA, Status.FAILED, oldInstances.get());
        }
        var message = "Migrations are pending (schema version: %s, required: %d)."
                .formatted(version.message().details().fields().get("found"), SchemaVersion.REQUIRED_VERSION);
        return schema.migratesAtStartup()
                ? Result.ok(SCHEMA, message + " An instance applies them when it starts.")
                : Result.failed(SCHEMA, message, "Run `incumbent migrate` as the owner of the schema.");
    }

    private Optional<String> readDatabaseId() throws SQLException {
        var mayRead = """
                    SELECT has_table_privilege(oid, 'SELECT') FROM pg_class WHERE oid = to_regclass('database_identity')
                    """;
        var readable = Sql.queryFirst(connection, mayRead, row -> row.getBoolean(1));
        if (readable.isEmpty()) { // The table does not exist.
            return Optional.of(NO_DATABASE_ID);
        }
        return readable.get()
                ? Sql.queryFirst(connection, "SELECT id::text FROM database_identity", row -> row.getString(1))
                : Optional.empty();
    }

    void checkObjects() throws SQLException {
        if (!isVersionKnown()) {
            session.skip(PRIVILEGES, "The schema could not be read.");
            return;
        }
        if (compatibility == Compatibility.BEHIND) {
            var passed = "No existing object has a name that the migrations need.";
            check("postgresql.names", () -> schema.findNameConflicts(connection), Status.FAILED, passed);
        }
        checkPrivileges();
        var passed = "No other role is granted access to the tables.";
        check("postgresql.exposure", () -> schema.findExposure(connection), Status.WARNING, passed);
    }

    private void checkPrivileges() throws SQLException {
        if (isUsable()) {
            var passed = "The user has all required privileges.";
            check(PRIVILEGES, () -> schema.findAccessProblem(connection), Status.FAILED, passed);
        } else if (compatibility == Compatibility.BEHIND && schema.migratesAtStartup()) {
            check(PRIVILEGES, this::findMigrationPrivilegeProblem, Status.FAILED, "The user can apply the migrations.");
        } else {
            session.skip(PRIVILEGES, "The schema is not ready.");
        }
    }

    /** Migrations use the direct URL, which can have its own user. */
    private Optional<Diagnosis> findMigrationPrivilegeProblem() throws SQLException {
        if (directConnections.isEmpty()) {
            return schema.findMigrationPrivilegeProblem(connection);
        }
        try (var direct = searchPath.appliedTo(directConnections.get()).open()) {
            return schema.findMigrationPrivilegeProblem(direct);
        }
    }

    private void check(String name, Query<Optional<Diagnosis>> findProblem, Status severity, String passedMessage)
            throws SQLException {
        session.check(name, () -> {
            var problem = findProblem.run();
            return problem.isPresent() ? Result.of(name, severity, problem.get()) : Result.ok(name, passedMessage);
        });
    }
}
