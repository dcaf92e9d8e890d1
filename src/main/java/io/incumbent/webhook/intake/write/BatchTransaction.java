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
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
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
     * @param batch either has no rows from the outage buffer, or only such rows of a single source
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
        var filtered = resends.apply(connection, rows);
        var outcomes = insertExceptResends(connection, rows, filtered.duplicates(), term);

        // If a duplicate arrived before the request that stored the signal, the signal gets the earlier arrival time.
        // The filter has returned the arrival times of resends. Add the times of the duplicates that the insert found.
        var arrivals = new ArrayList<>(filtered.earlierArrivals());
        for (int i = 0; i < rows.size(); i++) {
            if (outcomes.get(i) instanceof Stored.SameBody(var id)) {
                rows.get(i).arrivedAt().ifPresent(time -> arrivals.add(new SignalArrival(id, time)));
            }
        }
        order.backdate(connection, arrivals);

        if (delay.isPositive()) {
            if (SignalRow.areLarge(batch)) {
                // Give up the longer stall limit of a large batch, because the next step locks queue rows.
                BodyTransfer.finish(connection);
            }
            order.delayAndReorder(connection, rows, delay, earliestArrival(rows, arrivals));
        }
        return outcomes;
    }

    /**
     * If the batch has buffered signals with an ordering key, locks the order of their source and returns how long they
     * must wait for the buffers of other instances. Otherwise, returns zero.
     */
    private Duration lockOrderAndGetDelay(Connection connection, List<SignalRow> rows, Duration serverUptime)
            throws SQLException {
        var firstOrdered = rows.stream()
                .filter(row -> row.signal().orderingKey().isPresent())
                .flatMap(row -> row.arrival().stream())
                .filter(SignalRow.Arrival::buffered)
                .findFirst();
        if (firstOrdered.isEmpty()) {
            return Duration.ZERO;
        }
        order.lock(connection, rows.getFirst().signal().source());
        return recovery.forBatch(firstOrdered.get().nanos(), serverUptime);
    }

    /** @param originals maps the row ID of each resend to the ID of its signal */
    private List<Stored> insertExceptResends(
            Connection connection, List<SignalRow> rows, Map<UUID, UUID> originals, Optional<Term> term)
            throws SQLException {
        var toInsert =
                rows.stream().filter(row -> !originals.containsKey(row.id())).toList();
        var inserted = insert.store(connection, toInsert, term).iterator();
        var outcomes = new ArrayList<Stored>();
        for (var row : rows) {
            var original = originals.get(row.id());
            outcomes.add(original == null ? inserted.next() : new Stored.Resent(original));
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
