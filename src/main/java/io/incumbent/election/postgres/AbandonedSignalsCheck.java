package io.incumbent.election.postgres;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.faulttolerance.Timeout;

/**
 * Warns about signals that are queued in a group with no running instance and would therefore never be delivered. This
 * happens when {@code incumbent.election.group} or the Helm release name changes. Each group is reported once.
 */
@Singleton
public class AbandonedSignalsCheck {

    private static final Log LOG = Log.of(AbandonedSignalsCheck.class);

    private static final SqlStatement SELECT_ABANDONED_GROUPS =
            SqlStatement.load("election/abandoned_signals.sql", "select_abandoned_groups");

    private final ConnectionPool connections;
    private final String group;
    private final Set<String> reportedGroups = ConcurrentHashMap.newKeySet();

    private record AbandonedGroup(String name, long signals, String moveStatement) {}

    public AbandonedSignalsCheck(ConnectionPool connections, InstanceIdentity identity) {
        this.connections = connections;
        this.group = identity.group();
    }

    /** Runs the check. The query counts the entire queue, so a timeout keeps it from tying up a pool connection. */
    @Timeout(value = 5, unit = ChronoUnit.SECONDS)
    public void run() throws SQLException {
        Sql.RowMapper<AbandonedGroup> mapper =
                row -> new AbandonedGroup(row.getString("group_name"), row.getLong("signals"), row.getString("format"));
        var abandonedGroups = connections.withTemporaryConnection(
                connection -> SELECT_ABANDONED_GROUPS.with("group_name", group).query(connection, mapper));
        for (var abandoned : abandonedGroups) {
            if (reportedGroups.add(abandoned.name())) {
                var name = LogText.sanitizeValue(abandoned.name());
                LOG.warn(LogMessage.of("signals are queued in a group that has no running instance and will not"
                                + " be delivered")
                        .with("signals", abandoned.signals())
                        .with("group", name)
                        .append(". If incumbent.election.group was previously "
                                + name
                                + ", move them to the current group by running this statement as the table owner: "
                                + abandoned.moveStatement()));
            }
        }
    }
}
