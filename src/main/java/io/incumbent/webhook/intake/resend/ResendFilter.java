package io.incumbent.webhook.intake.resend;

import io.incumbent.webhook.intake.resend.RequestTable.Body;
import io.incumbent.webhook.intake.resend.RequestTable.RecordedRequest;
import io.incumbent.webhook.intake.resend.RequestTable.RequestKey;
import io.incumbent.webhook.intake.row.SignalArrival;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.source.RetryBehavior.Resends;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Detects duplicates from providers that resend webhooks without an event ID. Every such request is recorded, and
 * {@link ResendMatcher} groups identical ones into events. A request becomes a signal only if an event still lacks one.
 * Identical signals are interchangeable, so the n-th signal stands for the n-th event, whichever request stored it.
 */
@Singleton
public class ResendFilter {
    /** Far more identical requests than a provider sends. Beyond this number, each one is stored as a new signal. */
    private static final int MAX_RELATED_REQUESTS = 4096;

    /**
     * The decisions for a batch.
     *
     * @param duplicates maps the ID of each row that must not be inserted to the ID of its signal
     * @param earlierArrivals the signals whose time of arrival must be moved back to when their event began
     */
    public record Result(Map<UUID, UUID> duplicates, List<SignalArrival> earlierArrivals) {}

    private final RequestTable table;
    private final Confirmations confirmations;

    public ResendFilter(RequestTable table, Confirmations confirmations) {
        this.table = table;
        this.confirmations = confirmations;
    }

    /** Records the requests. The caller must insert all rows but the duplicates in the same transaction. */
    public Result apply(Connection connection, List<SignalRow> batch) throws SQLException {
        var result = new Result(new HashMap<>(), new ArrayList<>());
        var rows = batch.stream()
                .filter(row -> row.signal().key().resends().isPresent())
                .toList();
        if (rows.isEmpty()) {
            return result;
        }
        table.recordAndLock(connection, rows);
        // A request is confirmed once it has received a success response. Confirmations move from memory to the table,
        // so reading the memory before the table misses none.
        var pendingConfirmations = confirmations.pending();
        var span = rows.stream()
                .map(row -> scheduleOf(row).maxSpan())
                .max(Comparator.naturalOrder())
                .orElseThrow();
        var requestsByBody = table.findRelated(connection, rows, span, MAX_RELATED_REQUESTS);
        var rowsByBody = rows.stream().collect(Collectors.groupingBy(Body::of));
        for (var identical : rowsByBody.values()) {
            var first = identical.getFirst();
            var related = requestsByBody.getOrDefault(Body.of(first), List.of());
            if (related.size() < MAX_RELATED_REQUESTS) {
                var requests = related.stream()
                        .map(request -> new ResendMatcher.Request(
                                request.arrivedAt().toEpochMilli(),
                                request.confirmed() || pendingConfirmations.contains(request.key())))
                        .toList();
                var events = new ResendMatcher(scheduleOf(first)).match(requests);
                decide(identical, related, events, result);
            }
        }
        var newSignals = rows.stream()
                .filter(row -> !result.duplicates().containsKey(row.id()))
                .toList();
        table.assignSignals(connection, newSignals);
        return result;
    }

    /**
     * Decides which of the identical rows become signals, and adds the decisions to the result.
     *
     * @param related all recorded requests with this body, including those of the rows, in order of arrival
     * @param events the event number of each related request. Events are numbered in the order in which they began.
     */
    private static void decide(
            List<SignalRow> rows, List<RecordedRequest> related, List<Integer> events, Result result) {
        var firstRequests = new ArrayList<RecordedRequest>();
        var eventByRequest = new HashMap<RequestKey, Integer>();
        var signalByRequest = new HashMap<RequestKey, SignalArrival>();
        for (int i = 0; i < related.size(); i++) {
            var request = related.get(i);
            boolean beginsEvent = events.get(i) == firstRequests.size();
            if (beginsEvent) {
                firstRequests.add(request);
            }
            eventByRequest.put(request.key(), events.get(i));
            request.signal().ifPresent(signal -> signalByRequest.put(request.key(), signal));
        }
        var duplicates = addMissingSignals(rows, firstRequests, signalByRequest);

        // A signal may have been stored by a resend. Backdate it to the first request of the event that it stands for.
        var signals = signalByRequest.values().stream()
                .sorted(Comparator.comparing(SignalArrival::time))
                .toList();
        for (int event = 0; event < Math.min(signals.size(), firstRequests.size()); event++) {
            var signal = signals.get(event);
            var began = firstRequests.get(event).arrivedAt();
            if (began.isBefore(signal.time())) {
                result.earlierArrivals().add(new SignalArrival(signal.id(), began));
            }
        }

        for (var row : duplicates) {
            var key = keyOf(row);
            var ownSignal = signalByRequest.get(key);
            var event = eventByRequest.get(key);
            if (ownSignal != null) { // The same request arrived twice, and the other copy became a signal.
                result.duplicates().put(row.id(), ownSignal.id());
            } else if (event != null) { // It is null only if the database's clock was set back in this transaction.
                result.duplicates().put(row.id(), signals.get(event).id());
            }
        }
    }

    /**
     * Adds rows to {@code signalByRequest} until it has a signal for each event, and returns the other rows. Rows that
     * began an event are preferred.
     */
    private static List<SignalRow> addMissingSignals(
            List<SignalRow> rows, List<RecordedRequest> firstRequests, Map<RequestKey, SignalArrival> signalByRequest) {
        var firstKeys = firstRequests.stream().map(RecordedRequest::key).collect(Collectors.toSet());
        var candidates = new ArrayList<>(rows);
        candidates.sort(Comparator.comparingInt(row -> firstKeys.contains(keyOf(row)) ? 0 : 1));
        var duplicates = new ArrayList<SignalRow>();
        for (var row : candidates) {
            var key = keyOf(row);
            if (signalByRequest.size() < firstRequests.size() && !signalByRequest.containsKey(key)) {
                signalByRequest.put(
                        key, new SignalArrival(row.id(), row.arrivedAt().orElseThrow()));
            } else {
                duplicates.add(row);
            }
        }
        return duplicates;
    }

    private static Resends scheduleOf(SignalRow row) {
        return row.signal().key().resends().orElseThrow();
    }

    private static RequestKey keyOf(SignalRow row) {
        return RequestKey.of(row.signal());
    }
}
