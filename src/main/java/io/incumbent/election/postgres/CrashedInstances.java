package io.incumbent.election.postgres;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Releases the term and the signal claims of crashed instances. No other election code writes to the rows of another
 * instance.
 */
record CrashedInstances(InstanceIdentity identity) {

    private static final String FILE = "election/crashed_instances.sql";
    private static final SqlStatement RELEASE = SqlStatement.load(FILE, "release");
    private static final SqlStatement EXPIRE_SIGNAL_CLAIMS = SqlStatement.load(FILE, "expire_signal_claims");

    void release(Connection connection, List<String> instances) throws SQLException {
        RELEASE.with("group_name", identity.group())
                .with("instances", instances.toArray(String[]::new))
                .execute(connection);
    }

    /** Expires the instances' signal claims and returns the number of signals that were requeued. */
    int expireSignalClaims(Connection connection, List<String> instances) throws SQLException {
        return EXPIRE_SIGNAL_CLAIMS
                .with("group_name", identity.group())
                .with("instances", instances.toArray(String[]::new))
                .execute(connection);
    }
}
