package io.incumbent.webhook.intake.write;

import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.webhook.intake.row.KeyText;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.signal.StoredHeaders;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Adapts a signal to a database whose encoding lacks some of its characters. Whether a value is replaced depends only
 * on that value, so every instance derives the same keys. The body is stored as bytes, and never changes.
 */
final class DatabaseEncoding {

    private DatabaseEncoding() {}

    /** Returns the signal with hashes instead of the keys that cannot be stored, and without such headers. */
    static PendingSignal adapt(Connection connection, PendingSignal pending) throws SQLException {
        var row = pending.row();
        return new PendingSignal(
                row.withSignal(adapt(connection, row.signal())), pending.completion(), /* adapted= */ true);
    }

    private static NewSignal adapt(Connection connection, NewSignal signal) throws SQLException {
        var key = signal.key();
        var orderingKey = signal.orderingKey();
        var headers = signal.headers();
        return new NewSignal(
                signal.source(),
                canStore(connection, Optional.of(key.text())) ? key : key.hashed(),
                signal.bodyDigest(),
                canStore(connection, orderingKey) ? orderingKey : orderingKey.map(KeyText::hash),
                canStore(connection, signal.contentType()) ? signal.contentType() : Optional.empty(),
                signal.trace(),
                canStore(connection, headers.map(StoredHeaders::text))
                        ? headers
                        : headers.map(StoredHeaders::onlyAscii),
                signal.json(),
                signal.standbyMayStore(),
                signal.body());
    }

    private static boolean canStore(Connection connection, Optional<String> text) throws SQLException {
        try {
            return Sql.queryOne(connection, "SELECT ?::text", _ -> true, text.orElse(""));
        } catch (SQLException e) {
            if (SqlStates.isUntranslatable(e)) {
                return false;
            }
            throw e;
        }
    }
}
