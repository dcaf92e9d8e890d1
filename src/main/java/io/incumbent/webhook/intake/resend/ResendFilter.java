package io.incumbent.webhook.intake.resend;

import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.webhook.intake.row.SignalRow;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
        var keys = RequestKey.of(rows);
        var notFailed = openRequests.notFailed(keys);
        return notFailed.containsAll(keys) ? Optional.of(table.recordNewEvents(rows, notFailed)) : Optional.empty();
    }

    /**
     * Records the requests of a batch. Call {@link #finish} after inserting those that are not duplicates.
     *
     * <p>If a sender had given up before its request was read, its retry may have been read first. Such a request is
     * discarded without a record if an equal one precedes it. A retry that is still to come then becomes a signal.
     */
    public ResendPlan record(Connection connection, List<SignalRow> batch) throws SQLException {
        var keyless = batch.stream().filter(SignalRow::mayBeResend).toList();
        Map<UUID, UUID> discarded = keyless.stream().anyMatch(SignalRow::isAbandoned)
                ? table.lockAndFindEarlierRetries(connection, keyless)
                : Map.of();
        var plan = new ResendPlan(discarded);
        var rows =
                keyless.stream().filter(row -> !discarded.containsKey(row.id())).toList();
        if (!rows.isEmpty()) {
            table.lockAndRecord(connection, rows);
            var incoming = new HashMap<RequestKey, UUID>();
            rows.forEach(row -> incoming.putIfAbsent(RequestKey.of(row.signal()), row.id()));
            match(connection, RequestKey.of(rows), incoming, plan);
        }
        return plan;
    }

    /** Records that the requests have received a success response. Call {@link #finish} afterward. */
    public ResendPlan confirm(Connection connection, List<RequestKey> keys) throws SQLException {
        table.lockAndConfirm(connection, keys);
        var plan = new ResendPlan(Map.of());
        match(connection, keys, Map.of(), plan);
        return plan;
    }

    private void match(Connection connection, List<RequestKey> keys, Map<RequestKey, UUID> incoming, ResendPlan plan)
            throws SQLException {
        table.findRelated(connection, keys, openRequests.notFailed(keys), MAX_RELATED_REQUESTS)
                .forEach((fingerprint, requests) -> plan.add(fingerprint.resends(), requests, incoming));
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
}
