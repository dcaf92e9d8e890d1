package io.incumbent.webhook.intake.resend;

import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.source.Resends;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Detects duplicates among the requests that have no idempotency key. Every such request is recorded, and identical
 * ones are grouped into events. A request becomes a signal only if its event lacks one.
 *
 * <p>The methods that return a plan lock the requests' bodies for the transaction. The caller must carry out the plan
 * in that transaction.
 */
@Singleton
public class ResendFilter {

    /** Bounds the work for one body. A request that is further from the first open one is stored as a new signal. */
    private static final int MAX_RELATED_REQUESTS = 4096;

    private final RequestTable table;
    private final OpenRequests openRequests;

    public ResendFilter(RequestTable table, OpenRequests openRequests) {
        this.table = table;
        this.openRequests = openRequests;
    }

    /**
     * Returns a statement that records those of the rows that are certainly new events, which is the usual case.
     * Returns empty if one of the requests has already failed, because its resend may have been stored.
     *
     * @param rows requests without a key, with their times of arrival
     */
    public Optional<SqlStatement> recordNewEvents(List<SignalRow> rows) {
        var keys = keysOf(rows);
        var notFailed = openRequests.notFailed(keys);
        return notFailed.containsAll(keys) ? Optional.of(table.recordNewEvents(rows, notFailed)) : Optional.empty();
    }

    /** Records the requests of a batch. Call {@link #finish} after inserting those that are not duplicates. */
    public ResendPlan record(Connection connection, List<SignalRow> batch) throws SQLException {
        var rows = batch.stream().filter(SignalRow::mayBeResend).toList();
        if (rows.isEmpty()) {
            return new ResendPlan();
        }
        var keys = keysOf(rows);
        var notFailed = openRequests.notFailed(keys);
        table.lockAndRecord(
                connection,
                keys,
                rows.stream().map(row -> earliestArrival(row, notFailed)).toList());
        var incoming = new HashMap<RequestKey, UUID>();
        rows.forEach(row -> incoming.putIfAbsent(RequestKey.of(row.signal()), row.id()));
        return plan(connection, keys, incoming);
    }

    /**
     * While this process was paused, a sender may have given up and retried. A request that has failed must then count
     * as earlier than that retry. A provider with a schedule does not resend after a timeout.
     */
    private static Instant earliestArrival(SignalRow row, Set<RequestKey> notFailed) {
        var key = RequestKey.of(row.signal());
        boolean mayBeRetried = !notFailed.contains(key) && key.fingerprint().resends() instanceof Resends.Unscheduled;
        return row.arrivedAt().orElseThrow().minus(mayBeRetried ? row.unreadFor() : Duration.ZERO);
    }

    /** Records that the requests have received a success response. Call {@link #finish} afterward. */
    public ResendPlan confirm(Connection connection, List<RequestKey> keys) throws SQLException {
        table.lockAndConfirm(connection, keys);
        return plan(connection, keys, Map.of());
    }

    private ResendPlan plan(Connection connection, List<RequestKey> keys, Map<RequestKey, UUID> incoming)
            throws SQLException {
        var plan = new ResendPlan();
        table.findRelated(connection, keys, openRequests.notFailed(keys), MAX_RELATED_REQUESTS)
                .forEach((fingerprint, requests) -> plan.add(fingerprint.resends(), requests, incoming));
        return plan;
    }

    /**
     * Records which signal each request has become, and keeps the content of the duplicates.
     *
     * @param signals the signal that was inserted or found for each request that is not a duplicate
     */
    public void finish(Connection connection, ResendPlan plan, List<SignalRow> batch, Map<RequestKey, UUID> signals)
            throws SQLException {
        var owners = new HashMap<>(signals);
        plan.lateSignals()
                .forEach(late -> owners.put(late.request(), late.signal().id()));
        table.assignSignals(connection, owners);
        table.setOpenUntil(connection, plan.openUntil());
        var duplicates =
                batch.stream().filter(row -> plan.originalOf(row).isPresent()).toList();
        table.keepContent(connection, duplicates, row -> plan.originalOf(row).orElseThrow());
    }

    private static List<RequestKey> keysOf(List<SignalRow> rows) {
        return rows.stream().map(row -> RequestKey.of(row.signal())).toList();
    }
}
