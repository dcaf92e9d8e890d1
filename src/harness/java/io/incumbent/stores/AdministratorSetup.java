package io.incumbent.stores;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.flywaydb.core.Flyway;

/**
 * Prepares the {@code incumbent} database with the same SQL scripts that an administrator runs. The scripts run with
 * only the privileges that managed PostgreSQL services grant, and they run twice to show that they are idempotent.
 */
public final class AdministratorSetup {

    public static final String APPLICATION = "incumbent";
    public static final String OWNER = "incumbent_owner";

    private static final String ADMINISTRATOR = "administrator";
    private static final Path SCRIPT_DIRECTORY = Path.of("deploy/postgresql");

    private final String url;

    private AdministratorSetup(PostgresServer server) {
        this(server.url(), server.url("incumbent"));
    }

    private AdministratorSetup(String serverUrl, String url) {
        PostgresServer.execute(serverUrl, "CREATE ROLE administrator LOGIN CREATEROLE CREATEDB");
        PostgresServer.execute(serverUrl + "?user=" + ADMINISTRATOR, "CREATE DATABASE incumbent");
        this.url = url;
    }

    /** Sets up one role that owns the tables and another that uses them. */
    public static AdministratorSetup twoRoles(PostgresServer server) {
        return twoRoles(server.url(), server.url("incumbent"));
    }

    static AdministratorSetup twoRoles(String serverUrl, String databaseUrl) {
        var setup = new AdministratorSetup(serverUrl, databaseUrl);
        setup.runScript("setup.sql", ADMINISTRATOR);
        setup.runScript("setup.sql", ADMINISTRATOR);
        setup.migrate(OWNER);
        setup.runScript("grants.sql", OWNER);
        return setup;
    }

    /** Sets up a single role that both owns and uses the tables. */
    public static AdministratorSetup oneRole(PostgresServer server) {
        var setup = new AdministratorSetup(server);
        setup.runScript("setup-self.sql", ADMINISTRATOR);
        setup.runScript("setup-self.sql", ADMINISTRATOR);
        setup.migrate(APPLICATION);
        return setup;
    }

    /**
     * Runs the given setup script without applying migrations. The script runs as the superuser, because scripts from
     * older versions may require it.
     */
    public static AdministratorSetup withScript(PostgresServer server, Path file) {
        var setup = new AdministratorSetup(server);
        setup.runScript(file.toAbsolutePath().toString(), PostgresServer.USER);
        return setup;
    }

    /** Returns the database URL for the superuser. */
    public String url() {
        return url;
    }

    /** Returns the database URL for a role. A user in the URL overrides the one configured for a pool or a test. */
    public String urlOf(String role) {
        return url + "?user=" + role;
    }

    /** Runs a SQL script as the given role. */
    public void runScript(String file, String role) {
        try (var connection = DriverManager.getConnection(urlOf(role));
                var statement = connection.createStatement()) {
            statement.execute(Files.readString(SCRIPT_DIRECTORY.resolve(file)).replace("\\set ON_ERROR_STOP on", ""));
        } catch (SQLException e) {
            throw new IllegalStateException(file, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Flyway flyway(String role) {
        return Flyway.configure()
                .dataSource(url, role, "")
                .table("incumbent_schema_history")
                .load();
    }

    private void migrate(String role) {
        flyway(role).migrate();
    }
}
