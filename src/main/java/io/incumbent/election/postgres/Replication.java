package io.incumbent.election.postgres;

import io.incumbent.platform.database.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * How the PostgreSQL primary replicates. In the queries, {@code FOR KEY SHARE} and the dummy table {@code route} lock
 * nothing. They keep a pooler such as Pgpool-II from sending a query to a replica.
 *
 * @param standbyNames the value of {@code synchronous_standby_names}
 */
public record Replication(String standbyNames, List<Client> clients) {

    private static final String SELECT_STANDBY_NAMES =
            "SELECT current_setting('synchronous_standby_names') FOR KEY SHARE";

    /** Only logical replication clients have a database ({@code datid}). Reading state needs pg_read_all_stats. */
    private static final String SELECT_CLIENTS = """
            SELECT r.application_name, r.state,
                   a.datid IS NULL AND r.application_name NOT IN ('pg_basebackup', 'pg_receivewal') AS is_standby
              FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid), (SELECT) route FOR KEY SHARE OF route
            """;

    /** Uses the same functions as {@code incumbent_timeline()}, which may not have been created yet. */
    private static final String SELECT_WAL_FILE = "SELECT pg_walfile_name(pg_current_wal_lsn()) FOR KEY SHARE";

    /** The long form of {@code synchronous_standby_names}, as in {@code ANY 2 (a, b)}. */
    private static final Pattern COUNT_AND_LIST =
            Pattern.compile("(?is)\\s*(?:ANY|FIRST)?\\s*(?<count>\\d+)\\s*\\((?<list>.*)\\)\\s*");

    /** A name in double quotes, in which a quote is doubled, or a bare name. */
    private static final Pattern STANDBY_NAME = Pattern.compile("\"(?<quoted>(?:[^\"]|\"\")*)\"|[^\\s,\"]+");

    /** A replication client, which can also be a backup or a logical subscriber. */
    public record Client(String name, Optional<String> state, boolean isStandby) {}

    public static Replication read(Connection connection) throws SQLException {
        return new Replication(
                Sql.queryOne(connection, SELECT_STANDBY_NAMES, row -> row.getString(1)),
                Sql.query(
                        connection,
                        SELECT_CLIENTS,
                        row -> new Client(
                                row.getString("application_name"),
                                Sql.optionalString(row, "state"),
                                row.getBoolean("is_standby"))));
    }

    /** Returns whether this user can read the timeline. The connection must be in autocommit mode. */
    public static boolean revealsTimeline(Connection connection) throws SQLException {
        try {
            return Sql.queryOne(connection, SELECT_WAL_FILE, row -> row.getString(1) != null);
        } catch (SQLException e) {
            if (connection.isClosed()) {
                throw e;
            }
            return false;
        }
    }

    public boolean isSynchronous() {
        return !standbyNames.isBlank();
    }

    /** Returns how many of the listed clients a synchronous commit waits for. A plain list requires one. */
    public int requiredStandbys() {
        var longForm = COUNT_AND_LIST.matcher(standbyNames);
        return longForm.matches() ? Integer.parseInt(longForm.group("count")) : 1;
    }

    public boolean isListed(Client client) {
        var longForm = COUNT_AND_LIST.matcher(standbyNames);
        return STANDBY_NAME
                .matcher(longForm.matches() ? longForm.group("list") : standbyNames)
                .results()
                .map(Replication::unquote)
                .anyMatch(name -> name.equals("*") || name.equalsIgnoreCase(client.name()));
    }

    private static String unquote(MatchResult name) {
        var quoted = name.group("quoted");
        return quoted == null ? name.group() : quoted.replace("\"\"", "\"");
    }

    /** Returns whether a replica is connected for which no commit ever waits. */
    public boolean hasAsynchronousStandby() {
        return clients.stream().anyMatch(client -> client.isStandby() && !isListed(client));
    }
}
