package io.incumbent.webhook.intake.write;

import io.incumbent.election.FenceTimeout;
import io.incumbent.election.FencedResult;
import io.incumbent.election.FencedStatement;
import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.TransactionLimits;
import io.incumbent.webhook.intake.resend.ResendFilter;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.write.IdempotentInsert.NewRow;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Stores the signals of a batch that are certainly new, in one round trip. That is nearly all signals.
 * {@link BatchTransaction} handles the rest.
 */
@Singleton
class PlainInsert {

    /** @param term the term that fenced the transaction, or empty if a standby stored the signals */
    record Result(List<NewRow> inserted, Optional<Term> term) {}

    private final Leadership leadership;
    private final ConnectionPool connections;
    private final IdempotentInsert insert;
    private final DatabaseClock clock;
    private final ResendFilter resends;
    private final ArrivalOrder order;
    private final FenceTimeout fenceTimeout;

    PlainInsert(
            Leadership leadership,
            ConnectionPool connections,
            IdempotentInsert insert,
            DatabaseClock clock,
            ResendFilter resends,
            ArrivalOrder order,
            FenceTimeout fenceTimeout) {
        this.leadership = leadership;
        this.connections = connections;
        this.insert = insert;
        this.clock = clock;
        this.resends = resends;
        this.order = order;
        this.fenceTimeout = fenceTimeout;
    }

    /** Returns what was inserted, or empty if the batch is not suitable or leadership was lost. */
    Optional<Result> tryInsert(List<SignalRow> batch) throws SQLException {
        boolean isLeader = leadership.term().isPresent();
        if (SignalRow.areLarge(batch)
                || !batch.stream()
                        .allMatch(row ->
                                isSuitable(row) && (isLeader || row.signal().standbyMayStore()))) {
            return Optional.empty();
        }
        insert.requireRegistration();
        var statement = prepare(withDatabaseTimes(batch)).orElse(null);
        if (statement == null) {
            return Optional.empty();
        }
        if (!isLeader) {
            var inserted = connections.withConnection(connection -> runUnfenced(connection, statement));
            return Optional.of(new Result(inserted, Optional.empty()));
        }
        return leadership.runFenced(statement) instanceof FencedResult.Committed(var inserted, var term)
                ? Optional.of(new Result(inserted, Optional.of(term)))
                : Optional.empty();
    }

    /** A body key needs a query first, and so do the {@link RecoveryDelay} and an abandoned request. */
    private static boolean isSuitable(SignalRow row) {
        return !row.signal().key().isDerivedFromBody()
                && !(row.isBuffered() && row.isOrderedByArrival())
                && !row.isAbandoned();
    }

    private List<SignalRow> withDatabaseTimes(List<SignalRow> batch) throws SQLException {
        if (batch.stream().allMatch(row -> row.arrival().isEmpty())) {
            return batch;
        }
        var recent = clock.recentReading();
        var reading = recent.isPresent() ? recent.get() : connections.withConnection(clock::read);
        return batch.stream().map(row -> row.withDatabaseTime(reading::timeAt)).toList();
    }

    private Optional<FencedStatement<NewRow>> prepare(List<SignalRow> rows) {
        var keyless = rows.stream().filter(SignalRow::mayBeResend).toList();
        if (keyless.isEmpty()) {
            return Optional.of(insert.insertNewStatement(rows, Optional.empty()));
        }
        var orderedSources = keyless.stream()
                .filter(SignalRow::isOrderedByArrival)
                .map(row -> row.signal().source())
                .toList();
        return resends.recordNewEvents(keyless)
                .map(record -> orderedSources.isEmpty()
                        ? record
                        : order.lock(orderedSources, /* shared= */ true).then(record))
                .map(first -> insert.insertNewStatement(rows, Optional.of(first)));
    }

    /** The fence's timeouts still apply, so that a paused standby blocks others for no longer than a leader could. */
    private List<NewRow> runUnfenced(Connection connection, FencedStatement<NewRow> statement) throws SQLException {
        connection.setAutoCommit(false);
        return new TransactionLimits(fenceTimeout.limit())
                .statement(connection)
                .then(statement.statement().apply(Optional.empty()))
                .thenCommit()
                .query(connection, statement.rowMapper().apply(Optional.empty()));
    }
}
