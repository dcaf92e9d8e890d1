package io.incumbent.webhook.intake.write;

import io.incumbent.election.Term;
import io.incumbent.platform.database.locks.BodyTransfer;
import io.incumbent.webhook.intake.resend.RequestKey;
import io.incumbent.webhook.intake.resend.ResendFilter;
import io.incumbent.webhook.intake.resend.ResendPlan;
import io.incumbent.webhook.intake.row.SignalArrival;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.write.IdempotentInsert.Stored;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Runs the steps that store a batch within its transaction. Most batches only need {@link IdempotentInsert}. The other
 * steps apply to webhooks whose time of arrival matters, because they were buffered or can be resends.
 */
@Singleton
class BatchTransaction {
    private final IdempotentInsert insert;
    private final DatabaseClock clock;
    private final ResendFilter resends;
    private final RecoveryDelay recovery;
    private final ArrivalOrder order;
    private final LateSignals lateSignals;

    BatchTransaction(
            IdempotentInsert insert,
            DatabaseClock clock,
            ResendFilter resends,
            RecoveryDelay recovery,
            ArrivalOrder order,
            LateSignals lateSignals) {
        this.insert = insert;
        this.clock = clock;
        this.resends = resends;
        this.recovery = recovery;
        this.order = order;
        this.lateSignals = lateSignals;
    }

    /**
     * Returns the outcome for each row, in the same order.
     *
     * @param batch if it has a buffered row with an ordering key, all of its rows have the same source
     * @param term the term that fences the transaction, or empty if it is not fenced
     */
    List<Stored> store(Connection connection, List<SignalRow> batch, Optional<Term> term) throws SQLException {
        if (batch.stream().allMatch(row -> row.arrival().isEmpty())) {
            return insert.store(connection, batch, term);
        }
        var reading = clock.read(connection);
        var rows =
                batch.stream().map(row -> row.withDatabaseTime(reading::timeAt)).toList();
        var delay = lockOrderAndGetDelay(connection, rows, reading.uptime());
        var plan = resends.record(connection, rows);
        var outcomes = insertExceptResends(connection, rows, plan, term);

        // If a duplicate arrived before the request that stored the signal, the signal gets the earlier arrival time.
        // The plan has the arrival times of resends. Add the times of the duplicates that the insert found.
        var arrivals = new ArrayList<>(plan.earlierArrivals());
        var signals = new HashMap<RequestKey, UUID>();
        for (int i = 0; i < rows.size(); i++) {
            var row = rows.get(i);
            var outcome = outcomes.get(i);
            if (outcome instanceof Stored.SameBody(var id)) {
                row.arrivedAt().ifPresent(time -> arrivals.add(new SignalArrival(id, time)));
            }
            if (row.mayBeResend() && !(outcome instanceof Stored.Resent)) {
                signals.put(RequestKey.of(row.signal()), outcome.id());
            }
        }
        order.backdate(connection, arrivals);

        if (SignalRow.areLarge(batch)
                && (delay.isPositive() || !plan.lateSignals().isEmpty())) {
            // Give up the longer stall limit of a large batch, because the next steps lock queue rows.
            BodyTransfer.finish(connection);
        }
        insertLateSignals(connection, plan);
        if (delay.isPositive()) {
            order.delayAndReorder(connection, rows, delay, earliestArrival(rows, arrivals));
        }
        resends.finish(connection, plan, rows, signals);
        return outcomes;
    }

    /**
     * Records the success of requests with one fingerprint, and stores the signals that this shows to be missing.
     *
     * @return whether there were any
     */
    boolean confirm(Connection connection, List<RequestKey> identical) throws SQLException {
        order.lock(List.of(identical.getFirst().source()), /* shared= */ false).execute(connection);
        var plan = resends.confirm(connection, identical);
        order.backdate(connection, plan.earlierArrivals());
        insertLateSignals(connection, plan);
        resends.finish(connection, plan, List.of(), Map.of());
        return !plan.lateSignals().isEmpty();
    }

    private void insertLateSignals(Connection connection, ResendPlan plan) throws SQLException {
        for (var late : plan.lateSignals()) {
            lateSignals.insert(connection, late);
        }
    }

    /**
     * Locks the order of the sources in which the batch may move a signal. Returns how long its buffered signals with
     * an ordering key must wait for the buffers of other instances, or zero if there are none.
     */
    private Duration lockOrderAndGetDelay(Connection connection, List<SignalRow> rows, Duration serverUptime)
            throws SQLException {
        var ordered = rows.stream().filter(SignalRow::isOrderedByArrival).toList();
        if (ordered.isEmpty()) {
            return Duration.ZERO;
        }
        order.lock(ordered.stream().map(row -> row.signal().source()).toList(), /* shared= */ false)
                .execute(connection);
        return ordered.stream()
                .filter(SignalRow::isBuffered)
                .flatMap(row -> row.arrival().stream())
                .findFirst()
                .map(arrival -> recovery.forBatch(arrival.nanos(), serverUptime))
                .orElse(Duration.ZERO);
    }

    private List<Stored> insertExceptResends(
            Connection connection, List<SignalRow> rows, ResendPlan plan, Optional<Term> term) throws SQLException {
        var toInsert =
                rows.stream().filter(row -> plan.originalOf(row).isEmpty()).toList();
        var inserted = insert.store(connection, toInsert, term).iterator();
        var outcomes = new ArrayList<Stored>();
        for (var row : rows) {
            outcomes.add(plan.originalOf(row).<Stored>map(Stored.Resent::new).orElseGet(inserted::next));
        }
        return outcomes;
    }

    private static Instant earliestArrival(List<SignalRow> rows, List<SignalArrival> backdated) {
        var rowTimes = rows.stream().flatMap(row -> row.arrivedAt().stream());
        return Stream.concat(backdated.stream().map(SignalArrival::time), rowTimes)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }
}
