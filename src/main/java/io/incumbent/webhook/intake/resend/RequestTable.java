package io.incumbent.webhook.intake.resend;

import static java.util.Objects.requireNonNull;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.database.sql.TransactionLimits;
import io.incumbent.webhook.intake.row.Fingerprint;
import io.incumbent.webhook.intake.row.SignalArrival;
import io.incumbent.webhook.intake.row.SignalColumns;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.source.Resends;
import jakarta.inject.Singleton;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads and writes the {@code signal_requests} table. */
@Singleton
public class RequestTable {
    private static final String FILE = "webhook/requests.sql";
    private static final SqlStatement LOCK_BODIES = SqlStatement.load(FILE, "lock_bodies");
    private static final SqlStatement RECORD_NEW_EVENTS = SqlStatement.load(FILE, "record_new_events");
    private static final SqlStatement SELECT_EARLIER = SqlStatement.load(FILE, "select_earlier");
    private static final SqlStatement RECORD = SqlStatement.load(FILE, "record");
    private static final SqlStatement SELECT_RELATED = SqlStatement.load(FILE, "select_related");
    private static final SqlStatement ASSIGN_SIGNALS = SqlStatement.load(FILE, "assign_signals");
    private static final SqlStatement KEEP_CONTENT = SqlStatement.load(FILE, "keep_content");
    private static final SqlStatement SET_OPEN_UNTIL = SqlStatement.load(FILE, "set_open_until");
    private static final SqlStatement CONFIRM = SqlStatement.load(FILE, "confirm");
    private static final SqlStatement CONFIRM_UNLESS_MATCHED = SqlStatement.load(FILE, "confirm_unless_matched");

    /** Bodies share this many locks of each kind, so that a large batch cannot exhaust the lock table. */
    private static final int LOCKS = 64;

    /**
     * The two locks of a body. Matching requests takes both. Recording a new event and recording a success need not
     * exclude each other: an unseen success only makes the former leave its request to be matched.
     */
    private enum Lock {
        REQUESTS,
        SUCCESSES
    }

    private final String group;

    public RequestTable(InstanceIdentity identity) {
        this.group = identity.group();
    }

    /** The locks are taken in order, which prevents deadlocks. */
    @SuppressWarnings("EnumOrdinal") // The order of the constants is the order of locking.
    private SqlStatement lock(List<RequestKey> keys, Lock... locks) {
        var stripes = keys.stream()
                .map(key -> Byte.toUnsignedInt(key.fingerprint().digest().get(0)) % LOCKS)
                .flatMap(stripe -> Stream.of(locks).map(lock -> lock.ordinal() * LOCKS + stripe))
                .distinct()
                .sorted();
        return LOCK_BODIES.with("group_name", group).with("stripes", stripes.toArray(Integer[]::new));
    }

    private SqlStatement bindKeys(SqlStatement statement, List<RequestKey> keys) {
        return statement
                .with("group_name", group)
                .with("sources", Sql.column(keys, String[]::new, RequestKey::source))
                .with("keys", Sql.column(keys, String[]::new, RequestKey::text));
    }

    private static Object digests(List<RequestKey> keys) {
        return Sql.column(keys, byte[][]::new, key -> key.fingerprint().digest().array());
    }

    private static Object periods(List<RequestKey> keys) {
        return Sql.column(
                keys, Long[]::new, key -> key.fingerprint().resends().period().toMillis());
    }

    /** @param notFailed the requests that this instance knows not to have failed */
    SqlStatement recordNewEvents(List<SignalRow> rows, Set<RequestKey> notFailed) {
        var keys = RequestKey.of(rows);
        return lock(keys, Lock.REQUESTS)
                .then(bindKeys(RECORD_NEW_EVENTS, keys)
                        .with("digests", digests(keys))
                        .with("arrival_times", SignalColumns.arrivalTimes(rows))
                        .with("periods_ms", periods(keys))
                        .with("signals", SignalColumns.ids(rows))
                        .with(
                                "unmatchable",
                                notFailed.stream().map(RequestKey::text).toArray(String[]::new)));
    }

    /**
     * Locks the bodies of all rows, and returns the abandoned ones whose retry may have been read before them. The
     * result maps the ID of each such row to the signal of that retry.
     */
    Map<UUID, UUID> lockAndFindEarlierRetries(Connection connection, List<SignalRow> rows) throws SQLException {
        var abandoned = rows.stream().filter(SignalRow::isAbandoned).toList();
        var keys = RequestKey.of(abandoned);
        var select = SELECT_EARLIER
                .with("group_name", group)
                .with("sources", Sql.column(keys, String[]::new, RequestKey::source))
                .with("digests", digests(keys))
                .with("arrival_times", SignalColumns.arrivalTimes(abandoned))
                .with(
                        "spans_ms",
                        Sql.column(
                                abandoned,
                                Long[]::new,
                                row -> row.abandonedFor().toMillis()));
        return lock(RequestKey.of(rows), Lock.values())
                .then(select)
                .query(
                        connection,
                        row -> Map.entry(abandoned.get(row.getInt("n") - 1).id(), row.getObject("signal", UUID.class)))
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Inserts new requests as unconfirmed. A known request keeps its earliest time of arrival. */
    void lockAndRecord(Connection connection, List<SignalRow> rows) throws SQLException {
        var keys = RequestKey.of(rows);
        lock(keys, Lock.values())
                .then(bindKeys(RECORD, keys)
                        .with("digests", digests(keys))
                        .with("arrival_times", SignalColumns.arrivalTimes(rows)))
                .execute(connection);
    }

    /**
     * Returns the given requests and all others that could belong to the same events, in order of arrival.
     *
     * @param notFailed the requests that count as confirmed, whatever the table says
     * @param limit the most requests to return for each fingerprint
     */
    Map<Fingerprint, List<RecordedRequest>> findRelated(
            Connection connection, List<RequestKey> keys, Set<RequestKey> notFailed, int limit) throws SQLException {
        var resendsBySource = new HashMap<String, Resends>();
        keys.forEach(key -> resendsBySource.put(key.source(), key.fingerprint().resends()));
        return bindKeys(SELECT_RELATED, keys)
                .with("periods_ms", periods(keys))
                .with("limit", limit)
                .query(connection, row -> read(row, resendsBySource, notFailed))
                .stream()
                .collect(Collectors.groupingBy(request -> request.key().fingerprint()));
    }

    private static RecordedRequest read(ResultSet row, Map<String, Resends> resendsBySource, Set<RequestKey> notFailed)
            throws SQLException {
        var source = row.getString("source");
        var digest = ByteBuffer.wrap(row.getBytes("body_digest"));
        var key = new RequestKey(
                new Fingerprint(source, digest, requireNonNull(resendsBySource.get(source))), row.getString("key"));
        var arrivedAt = Sql.instant(row, "arrived_at");
        var receivedAt = Sql.optionalInstant(row, "received_at").orElse(arrivedAt); // The signal may be deleted.
        return new RecordedRequest(
                key,
                arrivedAt,
                row.getBoolean("confirmed") || notFailed.contains(key),
                Sql.optionalInstant(row, "open_until"),
                Optional.ofNullable(row.getObject("signal", UUID.class)).map(id -> new SignalArrival(id, receivedAt)),
                Optional.ofNullable(row.getObject("reserved_id", UUID.class)));
    }

    /** Records the signals of the requests that have none yet, and erases the content that was kept for them. */
    void assignSignals(Connection connection, Map<RequestKey, UUID> signals) throws SQLException {
        var keys = List.copyOf(signals.keySet());
        if (!keys.isEmpty()) {
            bindKeys(ASSIGN_SIGNALS, keys)
                    .with("signals", Sql.column(keys, UUID[]::new, signals::get))
                    .execute(connection);
        }
    }

    void setOpenUntil(Connection connection, Map<RequestKey, Optional<Instant>> times) throws SQLException {
        var entries = List.copyOf(times.entrySet());
        if (!entries.isEmpty()) {
            bindKeys(SET_OPEN_UNTIL, entries.stream().map(Map.Entry::getKey).toList())
                    .with(
                            "times",
                            Sql.column(
                                    entries,
                                    String[]::new,
                                    entry -> entry.getValue()
                                            .map(Instant::toString)
                                            .orElse(null)))
                    .execute(connection);
        }
    }

    /** Stores everything that each duplicate needs to become a signal later. */
    void keepContent(Connection connection, List<SignalRow> rows, Sql.ColumnExtractor<SignalRow> original)
            throws SQLException {
        if (!rows.isEmpty()) {
            SignalColumns.bindContent(SignalColumns.bindKeys(KEEP_CONTENT, group, rows), rows)
                    .with("originals", Sql.column(rows, UUID[]::new, original))
                    .with("ids", SignalColumns.ids(rows))
                    .with("digests", SignalColumns.bodyDigests(rows))
                    .uncached() // As for the insert of large bodies in IdempotentInsert.
                    .execute(connection);
        }
    }

    void lockAndConfirm(Connection connection, List<RequestKey> keys) throws SQLException {
        lock(keys, Lock.values()).then(bindKeys(CONFIRM, keys)).execute(connection);
    }

    /**
     * Confirms the requests whose success changes no earlier decision, in one round trip, and returns the others.
     *
     * @param limits the limits of the transaction, which this method begins and commits
     */
    public List<RequestKey> confirmUnlessMatched(Connection connection, TransactionLimits limits, List<RequestKey> keys)
            throws SQLException {
        connection.setAutoCommit(false);
        return limits.statement(connection)
                .then(lock(keys, Lock.SUCCESSES))
                .then(bindKeys(CONFIRM_UNLESS_MATCHED, keys).withGenericPlan())
                .thenCommit()
                .query(connection, row -> keys.get(row.getInt("n") - 1));
    }
}
