package io.incumbent.election.postgres;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.eligibility.FailureBackoff;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.SqlStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Writes to the {@code work_failures} table, and reads the failures that other statements return. */
record FailureTable(InstanceIdentity identity, FailureBackoff backoff) {

    private static final SqlStatement SAVE = SqlStatement.load("election/work_failures.sql", "save");

    /** Saves the new failures of this instance. A claim never includes this write, so it cannot prevent an election. */
    void save(Connection connection) throws SQLException {
        for (var unsaved : backoff.unsaved()) {
            SAVE.with("instance", identity.instance())
                    .with("number", unsaved.number())
                    .with("group_name", identity.group())
                    .with("name", identity.name())
                    .with("hostname", identity.hostname())
                    .with("term", unsaved.failure().term().number())
                    .with("age_ms", unsaved.age())
                    .with("cause", unsaved.failure().cause().key())
                    .with("exit_code", unsaved.failure().exitCode().orElse(0))
                    .with("quick", unsaved.quick())
                    .with("kept", FailureBackoff.MAX_FAILURES)
                    .execute(connection);
        }
    }

    /** Reads the failures of each instance from three arrays of equal length, which list the oldest failure first. */
    static Map<String, RecentFailures> read(ResultSet row) throws SQLException {
        var failures = new HashMap<String, RecentFailures>();
        var failed = row.getArray("failed_instances");
        if (failed != null) {
            var instances = (String[]) failed.getArray();
            var ages = (Long[]) row.getArray("failure_ages").getArray();
            var quick = (Boolean[]) row.getArray("quick_failures").getArray();
            for (int i = 0; i < instances.length; i++) {
                var earlier = failures.getOrDefault(instances[i], RecentFailures.NONE);
                failures.put(instances[i], earlier.plus(Duration.ofMillis(ages[i]), quick[i]));
            }
        }
        failures.replaceAll((_, all) -> all.after(Duration.ZERO));
        return failures;
    }
}
