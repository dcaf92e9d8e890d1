package io.incumbent.webhook.intake.write;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.row.SignalColumns;
import io.incumbent.webhook.intake.row.SignalRow;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Assigns sequence numbers to idempotency keys that are derived from a body, so that the same body can be stored again
 * after the deduplication window. Each stored occurrence of a key is called a use, and the pair of key and use number
 * is unique. Concurrent duplicates read the same last use and try to insert the same number, so only one succeeds.
 *
 * <p>The last use must not be deleted between the lookup and the insert, or a concurrent duplicate would start again at
 * 1. An expired last use is therefore locked, which makes {@code Retention} skip it. An unexpired one needs no lock,
 * because the retention period is never shorter than the window.
 *
 * <p>The lock is taken on the delivery row, because the application role is allowed to lock it and retention checks it.
 * The lock does not block recording a delivery outcome. A concurrent claim skips the locked delivery and picks it up
 * the next time.
 */
@Singleton
class BodyKeyUses {

    /**
     * The sequence numbers for storing a signal under its key.
     *
     * @param last the number of the last stored use, or 0 if there is none
     * @param number the number to insert. It is {@code last + 1} if the last use has expired or there is none, and
     *     otherwise {@code last}, which makes the signal a duplicate. It is always 0 for a key supplied by the sender.
     */
    record Use(int last, int number) {

        static final Use SENDER_KEY = new Use(0, 0);
    }

    private static final SqlStatement SELECT_LAST_USES = SqlStatement.load("webhook/intake.sql", "select_last_uses");

    private final InstanceIdentity identity;
    private final SignalsConfig config;

    BodyKeyUses(InstanceIdentity identity, SignalsConfig config) {
        this.identity = identity;
        this.config = config;
    }

    /**
     * Returns the use for each row whose key is derived from its body, indexed by row ID. Expired last uses stay locked
     * until the transaction ends.
     */
    Map<UUID, Use> findAndLock(Connection connection, List<SignalRow> batch) throws SQLException {
        var rows = batch.stream()
                .filter(row -> row.signal().key().isDerivedFromBody())
                .toList();
        if (rows.isEmpty()) {
            return Map.of();
        }
        Sql.RowMapper<Map.Entry<UUID, Use>> readUse = result -> {
            int position = result.getInt(1);
            int lastUse = result.getInt(2);
            boolean expired = result.getBoolean(3);
            return Map.entry(rows.get(position - 1).id(), new Use(lastUse, expired ? lastUse + 1 : lastUse));
        };
        return SignalColumns.bindKeys(SELECT_LAST_USES, identity.group(), rows)
                .with("arrival_times", SignalColumns.arrivalTimes(rows))
                .with("window_seconds", Sql.column(rows, Integer[]::new, this::windowSeconds))
                .query(connection, readUse)
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Returns the window in seconds, limited to the retention period and at least one second. */
    private int windowSeconds(SignalRow row) {
        var window = row.signal().key().window().orElseThrow();
        return (int) Math.max(1, ComparableUtils.min(window, config.retention()).toSeconds());
    }
}
