package io.incumbent.check;

import io.incumbent.platform.database.connection.Sql;
import io.incumbent.platform.database.schema.SchemaInspection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks whether commits wait for standbys, and whether those standbys are available. */
final class ReplicationChecks {

    private static final String NAME = "postgresql.replication";

    private static final String SELECT_STANDBY_NAMES =
            "SELECT current_setting('synchronous_standby_names') FOR KEY SHARE";

    /** Only a logical replication client is connected to a database. The state requires pg_read_all_stats. */
    private static final String SELECT_CLIENTS = """
            SELECT r.application_name, r.state,
                   a.datid IS NULL AND r.application_name NOT IN ('pg_basebackup', 'pg_receivewal') AS is_standby
              FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid), (SELECT) route FOR KEY SHARE OF route
            """;

    /** The long form of {@code synchronous_standby_names}. A plain list requires one standby. */
    private static final Pattern COUNT_AND_LIST =
            Pattern.compile("(?is)\\s*(?:ANY|FIRST)?\\s*(\\d+)\\s*\\((.*)\\)\\s*");

    private static final Pattern STANDBY_NAME = Pattern.compile("\"((?:[^\"]|\"\")*)\"|[^\\s,\"]+");

    /** A replication client, which can also be a backup or a logical subscriber. */
    private record Client(String name, Optional<String> state, boolean isStandby) {}

    private ReplicationChecks() {}

    static Result replication(Connection connection) throws SQLException {
        var standbyNames = standbyNames(connection);
        var clients = clients(connection);
        if (!standbyNames.isBlank()) {
            return synchronous(standbyNames, clients);
        }
        return clients.stream().anyMatch(Client::isStandby)
                ? Result.warning(
                        NAME,
                        "Replication is asynchronous, so a PostgreSQL failover can lose accepted signals.",
                        "If a standby can be promoted, set synchronous_standby_names. Commits then block while too few"
                                + " standbys are connected; see docs/disaster-recovery.md.")
                : Result.ok(NAME, "No standby is connected.");
    }

    private static Result synchronous(String standbyNames, List<Client> clients) {
        var longForm = COUNT_AND_LIST.matcher(standbyNames);
        int required = longForm.matches() ? Integer.parseInt(longForm.group(1)) : 1;
        var names = STANDBY_NAME
                .matcher(longForm.matches() ? longForm.group(2) : standbyNames)
                .results()
                .map(name ->
                        name.group(1) == null ? name.group() : name.group(1).replace("\"\"", "\""))
                .toList();
        var available = clients.stream()
                .filter(client -> names.contains("*") || names.stream().anyMatch(client.name()::equalsIgnoreCase))
                .filter(client -> client.state().map("streaming"::equals).orElse(true))
                .toList();
        var counts = "(required: %d, available: %d)".formatted(required, available.size());
        if (available.size() < required) {
            // Incumbent commits synchronously, whatever synchronous_commit says.
            return Result.failed(
                    NAME,
                    "Commits block, because too few of the standbys in synchronous_standby_names are streaming "
                            + counts + ".",
                    "Start the missing standbys, and check that their application_name is listed in: " + standbyNames);
        }
        return available.stream().allMatch(client -> client.state().isPresent())
                ? Result.ok(NAME, "Replication is synchronous " + counts + ".")
                : Result.skipped(
                        NAME,
                        "Enough synchronous standbys are connected " + counts
                                + ", but only a member of pg_read_all_stats can see whether they have caught up.");
    }

    /** Reports whether PostgreSQL is durable enough to be the only store that prevents a second leader. */
    static Result lease(Connection connection, SchemaInspection schema) throws SQLException {
        boolean replicatesAsynchronously = standbyNames(connection).isBlank()
                && clients(connection).stream().anyMatch(Client::isStandby);
        return lease(schema.findDurabilityProblems(connection).isEmpty(), replicatesAsynchronously);
    }

    static Result lease(boolean durable, boolean replicatesAsynchronously) {
        var name = "postgresql.lease";
        var mode = "The lease is stored in PostgreSQL";
        if (!durable) {
            return Result.warning(
                    name,
                    mode + ", which can lose commits if its host crashes. Two leaders could then overlap.",
                    "Turn on fsync and full_page_writes.");
        }
        return replicatesAsynchronously
                ? Result.warning(
                        name,
                        mode + ", whose replication is asynchronous. Two leaders could overlap after a PostgreSQL"
                                + " failover.",
                        "If a standby can be promoted, set synchronous_standby_names.")
                : Result.ok(
                        name,
                        mode + ". At most one leader depends on PostgreSQL keeping its commits across a failover.");
    }

    private static String standbyNames(Connection connection) throws SQLException {
        return Sql.queryOne(connection, SELECT_STANDBY_NAMES, row -> row.getString(1));
    }

    private static List<Client> clients(Connection connection) throws SQLException {
        return Sql.query(
                connection,
                SELECT_CLIENTS,
                row -> new Client(
                        row.getString("application_name"),
                        Sql.optionalString(row, "state"),
                        row.getBoolean("is_standby")));
    }
}
