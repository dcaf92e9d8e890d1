package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.Sql;
import io.incumbent.platform.database.connection.SqlStatement;
import io.incumbent.platform.database.locks.BodyTransfer;
import io.incumbent.webhook.signal.SignalBody;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Reads the bodies that a claim has left out because of their size. The claim has been committed, so neither the fence
 * nor any row is locked while they travel. If the read fails, the claims expire as they do after a lost response.
 */
final class LargeBodies {

    private static final SqlStatement SELECT_BODIES = SqlStatement.of("""
            SELECT s.id, s.body FROM (SELECT) route, signals s WHERE s.id = ANY (:signals::uuid[])
               FOR KEY SHARE OF route
            """);

    private LargeBodies() {}

    /** Returns the signals with their bodies. A signal that has been deleted since its claim is left out. */
    static List<ClaimedSignal> read(ConnectionPool connections, List<ClaimedSignal> signals) throws SQLException {
        var select = SELECT_BODIES.with("signals", Sql.column(signals, UUID[]::new, signal -> signal.handle()
                .signal()));
        var rows = connections.withConnection(connection -> {
            connection.setAutoCommit(false);
            return BodyTransfer.begin(connections.statementTimeout())
                    .then(select)
                    .thenCommit()
                    .query(connection, row -> Map.entry(row.getObject("id", UUID.class), row.getBytes("body")));
        });
        var bodies = new HashMap<UUID, SignalBody>();
        rows.forEach(row -> bodies.put(row.getKey(), new SignalBody(row.getValue())));
        return signals.stream()
                .flatMap(signal ->
                        Optional.ofNullable(bodies.get(signal.handle().signal())).map(signal::withBody).stream())
                .toList();
    }
}
