package io.incumbent.stores;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.flywaydb.core.Flyway;

/** A real PostgreSQL server on the loopback address that tests can restart, crash, pause and replicate. */
public final class PostgresServer implements AutoCloseable {

    public static final String USER = "postgres";

    /** The empty password for trust authentication. Only servers in a {@link ProcessGroup} require a password. */
    private static final String NO_PASSWORD = "";

    private static final Pattern CHANGES_FUTURE_SESSIONS = Pattern.compile("(?i)ALTER\\s+(ROLE|USER|DATABASE)");

    private final int port;
    private final String password;
    private final PostgresDataDirectory files;
    private final List<PostgresStandby> standbys = new ArrayList<>();

    /** The name of the migrated template database, or empty until it is first needed. */
    private String templateDatabase = "";

    private volatile boolean shared;

    private PostgresServer(int port, String password, PostgresDataDirectory files) {
        this.port = port;
        this.password = password;
        this.files = files;
    }

    /**
     * Starts a non-durable server, which is faster but may lose commits in a crash. Use {@link #startDurable} to test
     * durability or performance.
     */
    public static PostgresServer start() {
        return start(Map.of());
    }

    /**
     * Returns a server that is shared by all tests that need only a database. It must not be stopped, paused or
     * reconfigured.
     */
    public static PostgresServer shared() {
        return Shared.SERVER;
    }

    /** Starts a server with fsync and synchronous commits, as in production. */
    public static PostgresServer startDurable() {
        return start(Map.of("fsync", "on", "synchronous_commit", "on", "full_page_writes", "on"));
    }

    /** Starts a server with the given settings, such as {@code max_connections}. */
    public static PostgresServer start(Map<String, String> settings) {
        var dataDirectory = Path.of(System.getProperty("java.io.tmpdir"), "incumbent-pg-" + UUID.randomUUID());
        PostgresTemplate.copyTo(dataDirectory);
        var builder = PostgresBinaries.serverBuilder()
                .setDataDirectory(dataDirectory)
                .setPort(Ports.free())
                .setCleanDataDirectory(false) // Otherwise initdb would recreate it.
                // An unusual time zone exposes code that assumes that the server's zone matches the JVM's.
                .setServerConfig("timezone", "Pacific/Chatham")
                .setServerConfig("unix_socket_directories", "")
                .setServerConfig("listen_addresses", "127.0.0.1")
                .setRegisterShutdownHook(false) // Our own hook also handles crashed and paused servers.
                .setPGStartupWait(Duration.ofSeconds(30));
        settings.forEach(builder::setServerConfig);
        try {
            int port = builder.start().getPort();
            var server = new PostgresServer(port, NO_PASSWORD, PostgresDataDirectory.of(dataDirectory));
            Runtime.getRuntime().addShutdownHook(new Thread(server::destroy));
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Starts a server that is stopped and deleted when the process group closes. Each group supports only one
     * PostgreSQL server.
     *
     * @param name the name of an empty database to create, which is also used as the password
     */
    public static PostgresServer start(ProcessGroup processes, int port, String name) throws IOException {
        var server = new PostgresServer(port, name, PostgresInstallation.start(processes, port, USER, name));
        try {
            server.createDatabase(name);
        } catch (SQLException e) {
            throw new IOException("PostgreSQL on port %d: %s".formatted(port, e.getMessage()), e);
        }
        return server;
    }

    public int port() {
        return port;
    }

    public int majorVersion() {
        return files.majorVersion();
    }

    public String user() {
        return USER;
    }

    /** Returns the password, or an empty string if none is required. */
    public String password() {
        return password;
    }

    /** Returns the URL of the default database. */
    public String url() {
        return url(USER);
    }

    public String url(String database) {
        return "jdbc:postgresql://127.0.0.1:" + port() + "/" + database;
    }

    /** Creates an empty database and returns its URL. */
    public String newDatabase() {
        return newDatabase("");
    }

    /** Like {@link #newDatabase()}, but with the given server encoding. */
    public String newDatabaseWithEncoding(String encoding) {
        return newDatabase(" TEMPLATE template0 LOCALE 'C' ENCODING '" + encoding + "'");
    }

    /**
     * Creates a database with Incumbent's tables and returns its URL. It is copied from a template, which is much
     * faster than running the migrations.
     */
    public synchronized String migratedDatabase() {
        if (templateDatabase.isEmpty()) {
            var url = newDatabase();
            migrate(url);
            templateDatabase = databaseName(url);
        }
        return newDatabase(" TEMPLATE " + templateDatabase);
    }

    /** Like {@link #migratedDatabase()}, but with the given server encoding. */
    public String migratedDatabase(String encoding) {
        var url = newDatabaseWithEncoding(encoding);
        migrate(url);
        return url;
    }

    private void migrate(String url) {
        Flyway.configure().dataSource(url, USER, password).load().migrate();
    }

    /** Creates a copy of a database that has no sessions, and returns its URL. */
    public String copyDatabase(String url) {
        return newDatabase(" TEMPLATE " + databaseName(url));
    }

    /** Drops a database, and terminates its sessions. */
    public void dropDatabase(String url) {
        execute(url(), "DROP DATABASE " + databaseName(url) + " WITH (FORCE)");
    }

    private static String databaseName(String url) {
        return url.substring(url.lastIndexOf('/') + 1);
    }

    private String newDatabase(String options) {
        var name = "t" + UUID.randomUUID().toString().replace("-", "");
        try {
            // Copying files takes less than half of the CPU time, but its checkpoints would affect durability tests.
            createDatabase(name + options + (shared ? " STRATEGY FILE_COPY" : ""));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        if (shared) {
            TestConnections.allowReuse(url(name));
        }
        return url(name);
    }

    private void createDatabase(String definition) throws SQLException {
        try (var connection = DriverManager.getConnection(url(), USER, password);
                var statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE " + definition);
        }
    }

    /** Shuts the server down with a checkpoint and starts it again. */
    public void restart() {
        stop();
        startAgain();
    }

    public void stop() {
        requireExclusive();
        files.stop("fast");
    }

    /** Stops the server immediately, as in a power failure. Anything that was not durable is lost. */
    public void crash() {
        requireExclusive();
        files.stop("immediate");
    }

    /** Starts the server again on the same port after {@link #stop} or {@link #crash}. */
    public void startAgain() {
        files.start();
    }

    /** Freezes all server processes. The kernel still accepts connections for them. */
    public void pause() {
        requireExclusive();
        files.signal("STOP");
    }

    private void requireExclusive() {
        if (shared) {
            throw new IllegalStateException("Other tests use this server. Use PostgresServer.start() to disrupt one.");
        }
    }

    public void resume() {
        files.signal("CONT");
    }

    /** Starts a hot standby that streams from this server. */
    public PostgresStandby standby() {
        var standby = PostgresStandby.of(this, files);
        standbys.add(standby);
        return standby;
    }

    /** Opens an unpooled connection for test queries. The server must not require a password. */
    public static Connection connect(String url) throws SQLException {
        return DriverManager.getConnection(url, USER, NO_PASSWORD);
    }

    public static void execute(String url, String... statements) {
        if (Arrays.stream(statements).anyMatch(CHANGES_FUTURE_SESSIONS.asPredicate())) {
            TestConnections.forbidReuse(url);
        }
        TestConnections.use(url, connection -> {
            try (var statement = connection.createStatement()) {
                for (var sql : statements) {
                    statement.execute(sql);
                }
            }
            return true;
        });
    }

    /** Applies a setting to future sessions of {@link #USER} in the given database. */
    public static void setForUser(String url, String setting) {
        alterUser(url, "SET " + setting);
    }

    public static void resetForUser(String url) {
        alterUser(url, "RESET ALL");
    }

    private static void alterUser(String url, String change) {
        execute(url, "ALTER ROLE %s IN DATABASE %s %s".formatted(USER, databaseName(url), change));
    }

    /** Stops the server, whatever its state, and deletes its files. The shared server runs until the JVM exits. */
    @Override
    public void close() {
        if (!shared) {
            destroy();
        }
    }

    private synchronized void destroy() {
        standbys.forEach(PostgresStandby::close);
        standbys.clear();
        files.signal("CONT");
        files.stop("immediate"); // The data is discarded, so skip the checkpoint.
        files.delete();
    }

    private static final class Shared {
        /** Autovacuum is disabled, because it would keep scanning the hundreds of databases that tests leave behind. */
        private static final PostgresServer SERVER = start(Map.of("max_connections", "300", "autovacuum", "off"));

        static {
            SERVER.shared = true;
        }
    }
}
