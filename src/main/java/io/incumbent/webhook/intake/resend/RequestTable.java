package io.incumbent.webhook.intake.resend;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalArrival;
import io.incumbent.webhook.intake.row.SignalColumns;
import io.incumbent.webhook.intake.row.SignalRow;
import jakarta.inject.Singleton;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** Reads and writes the {@code signal_requests} table. */
@Singleton
public class RequestTable {
    private static final String FILE = "webhook/requests.sql";
    private static final SqlStatement LOCK_BODIES = SqlStatement.load(FILE, "lock_bodies");
    private static final SqlStatement RECORD = SqlStatement.load(FILE, "record");
    private static final SqlStatement SELECT_RELATED = SqlStatement.load(FILE, "select_related");
    private static final SqlStatement ASSIGN_SIGNALS = SqlStatement.load(FILE, "assign_signals");
    private static final SqlStatement CONFIRM =
            SqlStatement.load(FILE, "confirm").expendable();

    /** Identifies a request, including the copies that a load balancer has made of it. */
    public record RequestKey(String source, String key) {
        public static RequestKey of(NewSignal signal) {
            return new RequestKey(signal.source(), signal.key().text());
        }
    }

    /** Identifies a body within a source. Requests with the same body may be resends of one event. */
    public record Body(String source, ByteBuffer digest) {
        static Body of(SignalRow row) {
            return new Body(row.signal().source(), ByteBuffer.wrap(row.signal().bodyDigest()));
        }
    }

    /** @param signal the signal that was stored for this request, or empty if there is none */
    record RecordedRequest(
            RequestKey key, Body body, Instant arrivedAt, boolean confirmed, Optional<SignalArrival> signal) {}

    private final String group;

    public RequestTable(InstanceIdentity identity) {
        this.group = identity.group();
    }

    /** Locks the bodies for this transaction, and inserts new requests as unconfirmed (no success response yet). */
    void recordAndLock(Connection connection, List<SignalRow> rows) throws SQLException {
        LOCK_BODIES
                .with("group_name", group)
                .with("digests", SignalColumns.bodyDigests(rows))
                .then(SignalColumns.bindKeys(RECORD, group, rows)
                        .with("digests", SignalColumns.bodyDigests(rows))
                        .with("arrival_times", SignalColumns.arrivalTimes(rows)))
                .execute(connection);
    }

    /**
     * Returns the given requests and all others that could belong to the same events, in order of arrival.
     *
     * @param span how long resends are expected after an event's first request
     * @param limit the most requests to return for each body
     */
    Map<Body, List<RecordedRequest>> findRelated(Connection connection, List<SignalRow> rows, Duration span, int limit)
            throws SQLException {
        return SignalColumns.bindKeys(SELECT_RELATED, group, rows)
                .with("span_ms", span)
                .with("limit", limit)
                .query(connection, RequestTable::read)
                .stream()
                .collect(Collectors.groupingBy(RecordedRequest::body));
    }

    private static RecordedRequest read(ResultSet row) throws SQLException {
        var source = row.getString("source");
        var arrivedAt = Sql.instant(row, "arrived_at");
        var receivedAt = Sql.optionalInstant(row, "received_at").orElse(arrivedAt); // The signal may be deleted.
        return new RecordedRequest(
                new RequestKey(source, row.getString("key")),
                new Body(source, ByteBuffer.wrap(row.getBytes("body_digest"))),
                arrivedAt,
                row.getBoolean("confirmed"),
                Optional.ofNullable(row.getObject("signal", UUID.class)).map(id -> new SignalArrival(id, receivedAt)));
    }

    /** Records that each of the requests becomes a signal with the ID of its row. */
    void assignSignals(Connection connection, List<SignalRow> rows) throws SQLException {
        SignalColumns.bindKeys(ASSIGN_SIGNALS, group, rows)
                .with("signals", SignalColumns.ids(rows))
                .execute(connection);
    }

    /** Records that success responses were sent. Returns the keys of locked rows, which the caller must retry. */
    List<RequestKey> confirm(Connection connection, List<RequestKey> keys) throws SQLException {
        return CONFIRM.with("group_name", group)
                .with("sources", Sql.column(keys, String[]::new, RequestKey::source))
                .with("keys", Sql.column(keys, String[]::new, RequestKey::key))
                .query(connection, row -> new RequestKey(row.getString("source"), row.getString("key")));
    }
}
