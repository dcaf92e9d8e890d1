package io.incumbent.webhook.intake.write;

import io.incumbent.election.Term;
import io.incumbent.platform.database.locks.BodyTransfer;
import io.incumbent.webhook.intake.resend.ResendFilter;
import io.incumbent.webhook.intake.row.SignalArrival;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.write.IdempotentInsert.Stored;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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

    BatchTransaction(
            IdempotentInsert insert,
            DatabaseClock clock,
            ResendFilter resends,
            RecoveryDelay recovery,
            ArrivalOrder order) {
        this.insert = insert;
        this.clock = clock;
        this.resends = resends;
        this.recovery = recovery;
        this.order = order;
    }

    /**
     * Returns the outcome for each row, in the same order.
     *
     * @param batch if one row is from the outage buffer, all are, and they have the same source
     * @param term the term that fences the transaction, or empty if it is not fenced
     */
    List<Stored> store(Connection connection, List<SignalRow> batch, Optional<Term> term) throws SQLException {
        if (batch.stream().allMatch(row -> row.arrival().isEmpty())) {
            return insert.store(connection, batch, term);
        }
        var reading = clock.read(connection);
        var rows = batch.stream().map(row -> row.onClock(reading::timeAt)).toList();
        var delay = Duration.ZERO;
        var ordered = firstOrderedArrival(rows);
        if (ordered.isPresent()) {
            order.lock(connection, rows.getFirst().signal().source());
            delay = recovery.forBatch(ordered.get().nanos(), reading.uptime());
        }

        var filtered = resends.apply(connection, rows);
        var toInsert = rows.stream()
                .filter(row -> !filtered.duplicates().containsKey(row.id()))
                .toList();
        var inserted = insert.store(connection, toInsert, term).iterator();
        var outcomes = new ArrayList<Stored>();
        var arrivals = new ArrayList<>(filtered.earlierArrivals());
        for (var row : rows) {
            var original = filtered.duplicates().get(row.id());
            var outcome = original == null ? inserted.next() : new Stored.Resent(original);
            if (outcome instanceof Stored.SameBody(var id)) {
                row.arrivedAt().ifPresent(time -> arrivals.add(new SignalArrival(id, time)));
            }
            outcomes.add(outcome);
        }

        order.backdate(connection, arrivals);
        if (delay.isPositive()) {
            if (SignalRow.areLarge(batch)) {
                BodyTransfer.finish(connection);
            }
            var times = Stream.concat(
                    arrivals.stream().map(SignalArrival::time), rows.stream().flatMap(row -> row.arrivedAt().stream()));
            order.delayAndReorder(
                    connection,
                    rows,
                    delay,
                    times.min(Comparator.naturalOrder()).orElseThrow());
        }
        return outcomes;
    }

    private static Optional<SignalRow.Arrival> firstOrderedArrival(List<SignalRow> rows) {
        return rows.stream()
                .filter(row -> row.signal().orderingKey().isPresent())
                .flatMap(row -> row.arrival().stream())
                .filter(SignalRow.Arrival::buffered)
                .findFirst();
    }
}
