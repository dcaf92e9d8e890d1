package io.incumbent.check.store;

import io.incumbent.check.Result;
import io.incumbent.check.Result.Status;
import io.incumbent.platform.database.schema.SchemaInspection;
import io.incumbent.platform.database.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.postgresql.jdbc.SslMode;

/**
 * Checks the PostgreSQL server and the connection to it. Some queries end in {@code FOR KEY SHARE}, which locks nothing
 * in them but keeps a pooler such as Pgpool-II from sending them to a standby.
 */
final class ServerChecks {

    static final String ACTIVITY = "postgresql.activity";

    private static final int MIN_MAJOR_VERSION = 15;

    private ServerChecks() {}

    static Result login(Connection connection) throws SQLException {
        return Sql.queryOne(
                connection,
                "SELECT current_database(), session_user",
                row -> Result.ok(
                        "postgresql.connection",
                        "Connected to database %s as user %s.".formatted(row.getString(1), row.getString(2))));
    }

    static Result version(Connection connection) throws SQLException {
        var name = "postgresql.version";
        var server = connection.getMetaData();
        var version = "PostgreSQL " + server.getDatabaseProductVersion();
        return server.getDatabaseMajorVersion() >= MIN_MAJOR_VERSION
                ? Result.ok(name, version + " is supported.")
                : Result.warning(
                        name,
                        version + " is not supported, so an instance may not work.",
                        "Upgrade to PostgreSQL " + MIN_MAJOR_VERSION + " or later.");
    }

    static boolean isStandby(Connection connection) throws SQLException {
        return Sql.queryOne(connection, "SELECT pg_is_in_recovery() FOR KEY SHARE", row -> row.getBoolean(1));
    }

    static Result primary(Connection connection, boolean standby) throws SQLException {
        var name = "postgresql.primary";
        if (standby) {
            return Result.failed(
                    name,
                    "The server is a standby.",
                    "Set incumbent.database.url to the primary, or list all hosts in it.");
        }
        var readOnlyQuery = "SELECT current_setting('transaction_read_only')::boolean FOR KEY SHARE";
        return Sql.queryOne(connection, readOnlyQuery, row -> row.getBoolean(1))
                ? Result.failed(
                        name,
                        "Transactions are read-only.",
                        "Turn off default_transaction_read_only for the user and the database.")
                : Result.ok(name, "The server is a primary.");
    }

    static Result tls(Connection connection, boolean pooled) throws SQLException {
        // LoginDriver puts the TLS settings that are in effect into the URL.
        var properties =
                Objects.requireNonNull(Driver.parseURL(connection.getMetaData().getURL(), null));
        // Behind a pooler, pg_stat_ssl describes the pooler's own connection.
        var query = "SELECT EXISTS (SELECT FROM pg_stat_ssl WHERE pid = pg_backend_pid() AND ssl)";
        return tls(properties, !pooled && Sql.queryOne(connection, query, row -> row.getBoolean(1)));
    }

    /** Evaluates the driver properties, given whether the server reports that the connection is encrypted. */
    static Result tls(Properties properties, boolean encrypted) throws SQLException {
        var name = "postgresql.tls";
        var mode = SslMode.of(properties);
        boolean trustsAll =
                String.valueOf(PGProperty.SSL_FACTORY.getOrDefault(properties)).endsWith("NonValidatingFactory");
        if (mode.verifyPeerName() && !trustsAll) {
            return Result.ok(name, "TLS is in use, and the certificate and host name are verified.");
        }
        var hosts = String.valueOf(PGProperty.PG_HOST.getOrDefault(properties));
        if (Stream.of(hosts.split(",")).allMatch(ServerChecks::isLoopback)) {
            return Result.ok(name, "The connection is local, so it does not need verified TLS.");
        }
        String problem;
        if (mode.verifyCertificate() && !trustsAll) {
            problem = "TLS is in use, but the host name is not verified.";
        } else if (encrypted || mode.requireEncryption()) {
            problem = "TLS is in use, but the server's certificate is not verified.";
        } else {
            problem = "The connection may be unencrypted, because TLS is not required.";
        }
        return Result.warning(
                name,
                problem,
                (trustsAll ? "Remove sslfactory from the URL. " : "")
                        + "Add sslmode=verify-full to incumbent.database.url, and sslrootcert=FILE for a private CA.");
    }

    /** A connection to such a host needs no TLS, because it never leaves the machine. */
    static boolean isLoopback(String host) {
        return host.matches("(?i)localhost|127(\\.\\d+){3}|\\[?::1]?");
    }

    static Result activity(Connection connection) throws SQLException {
        var query = "SELECT current_setting('track_activities')::boolean FOR KEY SHARE";
        return Sql.queryOne(connection, query, row -> row.getBoolean(1))
                ? Result.ok(ACTIVITY, "track_activities is on.")
                : Result.warning(
                        ACTIVITY,
                        "track_activities is off, so Incumbent cannot end the transaction of a lost host, which can"
                                + " then block the election.",
                        "Turn on track_activities for the server, and remove any override for the user or the"
                                + " database.");
    }

    static List<Result> durability(Connection connection, SchemaInspection schema) throws SQLException {
        var name = "postgresql.durability";
        var problems = schema.findDurabilityProblems(connection);
        if (!problems.isEmpty()) {
            return problems.stream()
                    .map(problem -> Result.of(name, Status.WARNING, problem))
                    .toList();
        }
        var commit = Sql.queryOne(connection, "SELECT current_setting('synchronous_commit')", row -> row.getString(1));
        var note = List.of("off", "local").contains(commit) ? ", which Incumbent raises to on for its writes" : "";
        return List.of(
                Result.ok(name, "fsync and full_page_writes are on. synchronous_commit is " + commit + note + "."));
    }
}
