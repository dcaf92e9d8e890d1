package io.incumbent.webhook.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.Sha256;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.search.Matches;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Stores the bulk operations of one kind, and the signals that they have selected, in the caller's transaction. */
record OperationTable(Connection connection, String group, SignalChange change) {

    /** How long a dry run can be confirmed. */
    private static final Duration DRY_RUN_LIFETIME = Duration.ofHours(1);

    /** How long any other operation can be continued. */
    private static final Duration LIFETIME = Duration.ofHours(24);

    private static final String FILE = "webhook/bulk_operations.sql";
    private static final SqlStatement LOCK_BEGINNINGS = SqlStatement.load(FILE, "lock_beginnings");
    private static final SqlStatement SELECT_BY_KEY = SqlStatement.load(FILE, "select_by_key");
    private static final SqlStatement SELECT_UNFINISHED = SqlStatement.load(FILE, "select_unfinished");
    private static final SqlStatement SELECT_PREDECESSOR = SqlStatement.load(FILE, "select_predecessor");
    private static final SqlStatement INSERT = SqlStatement.load(FILE, "insert");
    private static final SqlStatement SUPERSEDE = SqlStatement.load(FILE, "supersede");
    private static final SqlStatement MAKE_RESUMABLE = SqlStatement.load(FILE, "make_resumable");
    private static final SqlStatement LOCK = SqlStatement.load(FILE, "lock");
    private static final SqlStatement SAVE = SqlStatement.load(FILE, "save");
    private static final SqlStatement ADD_SIGNALS = SqlStatement.load(FILE, "add_signals");
    private static final SqlStatement TAKE_OVER_SIGNALS =
            SqlStatement.load(FILE, "take_over_signals").uncached();
    private static final SqlStatement SELECT_NEWEST_SIGNALS = SqlStatement.load(FILE, "select_newest_signals");
    private static final SqlStatement TAKE_SIGNALS =
            SqlStatement.load(FILE, "take_signals").uncached();

    /**
     * One batch of a predecessor's remaining signals. It does not count those that were already selected.
     *
     * @param changed the signals that were not added because their state has changed, by their current status
     * @param nextArrival where the next batch starts, or empty if there is none
     */
    record TakenOver(StatusCounts added, StatusCounts changed, Optional<Long> nextArrival) {}

    /** Blocks the start and the confirmation of other operations until the commit. Returns the database's time. */
    Instant lockBeginnings() throws SQLException {
        return LOCK_BEGINNINGS.with("group_name", group).queryOne(connection, row -> Sql.instant(row, "at"));
    }

    Optional<Operation> lockByKey(Optional<String> idempotencyKey) throws SQLException {
        return lockFirst(scoped(SELECT_BY_KEY).with("key", digest(idempotencyKey)));
    }

    /** Returns the operation that a command with this name continues. */
    Optional<Operation> lockPredecessor(Optional<OperationName> name, BulkRequest request) throws SQLException {
        return lockFirst(withCaller(named(scoped(SELECT_PREDECESSOR), name), request));
    }

    Optional<Operation> lockUnfinished(BulkRequest request, Optional<String> key) throws SQLException {
        return lockFirst(
                named(scoped(SELECT_UNFINISHED), OperationName.of(request)).with("key", digest(key)));
    }

    /** Returns the operation, or empty if it has expired, or belongs to another group or kind. */
    Optional<Operation> lock(UUID id) throws SQLException {
        return scoped(LOCK).with("id", id).queryFirst(connection, OperationTable::read);
    }

    Operation insert(BulkRequest request, Instant startedAt, Optional<String> key, Optional<UUID> predecessor)
            throws SQLException {
        var id = UUID.randomUUID();
        withCaller(scoped(INSERT), request)
                .with("id", id)
                .with("filter", request.filter().unchangedSince(startedAt).describe())
                .with("key", digest(key))
                .with("predecessor", predecessor)
                .with("started_at", startedAt)
                .with("lifetime_ms", DRY_RUN_LIFETIME)
                .execute(connection);
        return lock(id).orElseThrow();
    }

    /** Records that the operation replaces others with its name. A caller with a cursor can still finish its own. */
    void supersedeOthers(Operation operation, BulkRequest request) throws SQLException {
        named(scoped(SUPERSEDE), OperationName.of(request))
                .with("caller", request.command().issuedBy())
                .with("id", operation.id())
                .with("predecessor", operation.predecessor())
                .with("started_at", operation.startedAt())
                .execute(connection);
    }

    /** Extends the lifetime of an operation that is not a dry run, and lets anyone continue it by the name. */
    void makeResumable(Operation operation, Optional<OperationName> name) throws SQLException {
        named(MAKE_RESUMABLE, name)
                .with("id", operation.id())
                .with("lifetime_ms", LIFETIME)
                .execute(connection);
    }

    void save(Operation operation) throws SQLException {
        SAVE.with("id", operation.id())
                .with("phase", operation.phase().name())
                .with("scan_before", operation.scanBefore())
                .with("next_arrival", operation.nextArrival())
                .with("pending", operation.pending().toJson().encode())
                .with("changed", operation.changed())
                .with("unchanged", operation.left().toJson().encode())
                .with("command", operation.command())
                .execute(connection);
    }

    void addSignals(Operation operation, Matches matches) throws SQLException {
        ADD_SIGNALS
                .with("id", operation.id())
                .with("status", matches.status())
                .with("arrivals", matches.arrivals())
                .with("signals", matches.signals())
                .with("attempts", matches.attempts())
                .execute(connection);
    }

    TakenOver takeOverSignals(Operation operation, int limit) throws SQLException {
        return TAKE_OVER_SIGNALS
                .with("id", operation.id())
                .with("predecessor", operation.predecessor().orElseThrow())
                .with("next_arrival", operation.nextArrival())
                .with("limit", limit)
                .queryOne(
                        connection,
                        row -> new TakenOver(
                                StatusCounts.parse(row.getString("added")),
                                StatusCounts.parse(row.getString("changed")),
                                Optional.ofNullable(row.getObject("next_arrival", Long.class))));
    }

    List<UUID> newestSignals(Operation operation, int limit) throws SQLException {
        return SELECT_NEWEST_SIGNALS
                .with("id", operation.id())
                .with("limit", limit)
                .query(connection, row -> row.getObject("signal", UUID.class));
    }

    /** Removes and returns the selected signals that arrived first. */
    List<SelectedSignal> takeSignals(Operation operation, int limit) throws SQLException {
        return TAKE_SIGNALS
                .with("id", operation.id())
                .with("next_arrival", operation.nextArrival())
                .with("limit", limit)
                .query(connection, SelectedSignal::fromRow);
    }

    private static SqlStatement named(SqlStatement statement, Optional<OperationName> name) {
        return statement.with("name_digest", digest(name.map(OperationName::text)));
    }

    private static SqlStatement withCaller(SqlStatement statement, BulkRequest request) {
        return statement.with("caller", request.command().issuedBy()).with("principal", request.principal());
    }

    private SqlStatement scoped(SqlStatement statement) {
        return statement.with("group_name", group).with("action", change.action);
    }

    private Optional<Operation> lockFirst(SqlStatement query) throws SQLException {
        var id = query.queryFirst(connection, row -> row.getObject("id", UUID.class));
        return id.isPresent() ? lock(id.get()) : Optional.empty();
    }

    /** Only digests of names and keys are stored, so that they can have any length and content. */
    private static Optional<String> digest(Optional<String> text) {
        return text.map(value -> HexFormat.of().formatHex(Sha256.of(value.getBytes(UTF_8))));
    }

    private static Operation read(ResultSet row) throws SQLException {
        return new Operation(
                row.getObject("id", UUID.class),
                row.getString("signal_filter"),
                Optional.ofNullable(row.getObject("predecessor", UUID.class)),
                Sql.instant(row, "started_at"),
                Operation.Phase.valueOf(row.getString("phase")),
                Optional.ofNullable(row.getObject("scan_before", UUID.class)),
                row.getLong("next_arrival"),
                StatusCounts.parse(row.getString("pending")),
                row.getLong("changed"),
                StatusCounts.parse(row.getString("unchanged")),
                Optional.ofNullable(row.getObject("command", Long.class)));
    }
}
