package io.incumbent.webhook.intake.write;

import io.incumbent.election.FenceException;
import io.incumbent.election.FenceTimeout;
import io.incumbent.election.FencedResult;
import io.incumbent.election.FencedUpload;
import io.incumbent.election.FencedWork;
import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.locks.BodyTransfer;
import io.incumbent.platform.database.sql.TransactionLimits;
import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.RejectReason;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.SignalsConfig.StandbyPolicy;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.write.IdempotentInsert.NewRow;
import io.incumbent.webhook.intake.write.IdempotentInsert.Stored;
import io.incumbent.webhook.signal.LocalWakeup;
import io.incumbent.webhook.transfer.TransferCutoff;
import io.incumbent.webhook.transfer.TransferSize;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Stores a batch of signals in one transaction and completes their requests. The leader uses a fenced transaction. A
 * standby uses an unfenced one, for the signals that it is allowed to store.
 */
@Singleton
public class SignalWriter {

    /**
     * How long a request without a key waits before it is compared with others, if the outcome is in doubt. In that
     * time, another instance stores a request that it has just read, or records a success that it has just sent.
     */
    private static final Duration SETTLING_TIME = Confirmations.BATCH_INTERVAL.multipliedBy(3);

    /** What a transaction does to store its rows. */
    private interface Steps {
        List<Stored> run(Connection connection, List<SignalRow> rows, Optional<Term> term) throws SQLException;
    }

    private final Leadership leadership;
    private final ConnectionPool connections;
    private final PlainInsert plainInsert;
    private final BatchTransaction transaction;
    private final LocalWakeup wakeup;
    private final IntakeMeters meters;
    private final StoredResults results;
    private final Ticker ticker;
    private final SignalsConfig signalsConfig;
    private final FenceTimeout fenceTimeout;
    private final SeparateBodies bodies;
    private final WaitingResends resends;
    private final UploadParts parts;
    private final WriteFailures failures;

    SignalWriter(
            Leadership leadership,
            InstanceIdentity identity,
            ConnectionPool connections,
            PlainInsert plainInsert,
            BatchTransaction transaction,
            LocalWakeup wakeup,
            IntakeMeters meters,
            StoredResults results,
            Ticker ticker,
            SignalsConfig signalsConfig,
            FenceTimeout fenceTimeout) {
        this.leadership = leadership;
        this.connections = connections;
        this.plainInsert = plainInsert;
        this.transaction = transaction;
        this.wakeup = wakeup;
        this.meters = meters;
        this.results = results;
        this.ticker = ticker;
        this.signalsConfig = signalsConfig;
        this.fenceTimeout = fenceTimeout;
        var size = TransferSize.ofUploads(fenceTimeout.limit());
        this.bodies = new SeparateBodies(identity.group(), transaction, size, fenceTimeout.limit(), ticker);
        this.resends = new WaitingResends(identity.group(), connections, size, this::storeResends);
        this.parts = new UploadParts(size, resends, ticker, this::store);
        this.failures = new WriteFailures(connections, meters, parts, this::store);
    }

    /** Lets the writer complete the resends in the queue ahead of their turn, while the link is slow. */
    public void completeResendsIn(BatchQueue<PendingSignal> queue) {
        resends.watch(queue);
    }

    /**
     * Stores a batch and blocks until each of its requests has a response. This method never throws. An unexpected
     * exception completes the requests exceptionally instead.
     */
    public void write(List<PendingSignal> batch) {
        try {
            var toStore = new ArrayList<PendingSignal>(batch.size());
            for (var pending : batch) {
                // A sender whose request has timed out will retry, so its signal is skipped. A signal that a standby
                // may store is never skipped, because its sender might not retry.
                boolean timedOut = pending.completion().isDone();
                if (timedOut && !pending.row().signal().standbyMayStore()) {
                    // The sender already has a response, so this only frees the request's place in the intake.
                    pending.completion().complete(new IntakeResult.Unavailable());
                } else {
                    toStore.add(pending);
                }
            }
            if (!toStore.isEmpty()) {
                parts.store(toStore);
            }
        } catch (RuntimeException | Error e) {
            batch.forEach(pending -> pending.completion().fail(e));
        }
    }

    /**
     * First tries a plain insert, which takes one round trip and succeeds for new signals, then deduplicates the rest.
     *
     * @return false if the database was unavailable
     */
    private boolean store(List<PendingSignal> batch) {
        var remaining = batch;
        long startNanos = ticker.nanos();
        try {
            var result = insertNew(batch);
            if (result.isPresent()) {
                remaining = completeInserted(batch, result.get());
            }
            if (rows(remaining).stream()
                    .anyMatch(row -> row.mayBeResend() && (result.isPresent() || row.isAbandoned()))) {
                LockSupport.parkNanos(SETTLING_TIME.toNanos());
            }
            if (!remaining.isEmpty()) {
                storeWithDeduplication(remaining, this::storeWithBodies);
            }
            parts.recordSuccess(batch, Duration.ofNanos(ticker.nanos() - startNanos));
            return true;
        } catch (FenceException | PoolExhaustedException | SQLException e) {
            return failures.handle(remaining, e, Duration.ofNanos(ticker.nanos() - startNanos));
        }
    }

    private List<Stored> storeWithBodies(Connection connection, List<SignalRow> rows, Optional<Term> term)
            throws SQLException {
        if (rows.getFirst().upload()) {
            return bodies.upload(connection, rows, term);
        }
        return SignalRow.areLarge(rows)
                ? TransferCutoff.run(connection, _ -> transaction.store(connection, rows, term))
                : transaction.store(connection, rows, term);
    }

    private void storeResends(List<PendingSignal> batch) throws SQLException {
        if (rows(batch).stream().anyMatch(SignalRow::mayBeResend)) {
            LockSupport.parkNanos(SETTLING_TIME.toNanos());
        }
        storeWithDeduplication(batch, bodies::copy);
    }

    private Optional<PlainInsert.Result> insertNew(List<PendingSignal> batch) throws SQLException {
        long startNanos = ticker.nanos();
        boolean attempted = true;
        try {
            var result = plainInsert.tryInsert(rows(batch));
            attempted = result.isPresent();
            return result;
        } finally {
            if (attempted) {
                meters.recordTransaction(batch.size(), ticker.nanos() - startNanos);
            }
        }
    }

    /** Completes the requests whose signals were inserted, and returns the others. */
    private List<PendingSignal> completeInserted(List<PendingSignal> batch, PlainInsert.Result result) {
        var inserted = result.inserted();
        var remaining = new ArrayList<PendingSignal>();
        boolean allInserted = inserted.size() == batch.size();
        for (var pending : batch) {
            var id = pending.row().id();
            if (allInserted || inserted.stream().anyMatch(row -> row.id().equals(id))) {
                complete(pending, new Stored.Inserted(id), result.term());
            } else {
                remaining.add(pending);
            }
        }
        recordSuccess(inserted.stream().anyMatch(row -> !row.blocked()));
        if (inserted.stream().anyMatch(NewRow::blocked)) {
            wakeup.notifySignalsBlocked();
        }
        return remaining;
    }

    /**
     * Stores the new signals and resolves duplicates and conflicts. If this instance is no longer the leader, it stores
     * only the signals that a standby may store, without the fence.
     */
    private void storeWithDeduplication(List<PendingSignal> batch, Steps steps) throws SQLException {
        var storable = batch;
        var term = Optional.<Term>empty();
        List<Stored> stored = List.of();
        long startNanos = ticker.nanos();
        try {
            switch (leadership.runFenced(fencedStore(rows(batch), steps))) {
                case FencedResult.Committed(var outcomes, var currentTerm) -> {
                    stored = outcomes;
                    term = Optional.of(currentTerm);
                }
                case FencedResult.NotLeader<List<Stored>> _, FencedResult.LostLeadership<List<Stored>> _ -> {
                    storable = rejectSignalsThatNeedLeader(batch);
                    var rows = rows(storable);
                    if (!rows.isEmpty()) {
                        stored = connections.withConnection(connection -> storeUnfenced(connection, rows, steps));
                    }
                }
            }
        } finally {
            meters.recordTransaction(batch.size(), ticker.nanos() - startNanos);
        }

        stored = withoutOwnDuplicates(storable, stored);
        // The transaction of a resend can also store a late signal.
        recordSuccess(stored.stream()
                .anyMatch(row -> !(row instanceof Stored.SameBody || row instanceof Stored.DifferentBody)));
        for (int i = 0; i < storable.size(); i++) {
            complete(storable.get(i), stored.get(i), term);
        }
    }

    /** A row that matches itself was inserted by an earlier attempt whose outcome was unknown. */
    private static List<Stored> withoutOwnDuplicates(List<PendingSignal> batch, List<Stored> outcomes) {
        var corrected = new ArrayList<Stored>(outcomes.size());
        for (int i = 0; i < outcomes.size(); i++) {
            var outcome = outcomes.get(i);
            boolean matched = outcome instanceof Stored.SameBody || outcome instanceof Stored.Resent;
            boolean own = outcome.id().equals(batch.get(i).row().id());
            corrected.add(matched && own ? new Stored.Inserted(outcome.id()) : outcome);
        }
        return corrected;
    }

    /**
     * Rejects the signals that a standby may not store, and returns the others. During a handover, load balancers may
     * still send the leader's requests here, so under the retry policy this instance then stores all signals.
     */
    private List<PendingSignal> rejectSignalsThatNeedLeader(List<PendingSignal> batch) {
        boolean storesAll = signalsConfig.standbyPolicy() == StandbyPolicy.RETRY && leadership.isHandingOver();
        var storable = new ArrayList<PendingSignal>();
        for (var pending : batch) {
            if (storesAll || pending.row().signal().standbyMayStore()) {
                storable.add(pending);
            } else {
                pending.completion().complete(new IntakeResult.Rejected(RejectReason.LOST_LEADERSHIP));
            }
        }
        return storable;
    }

    private FencedWork<List<Stored>> fencedStore(List<SignalRow> rows, Steps steps) {
        FencedWork<List<Stored>> work = (connection, term) -> steps.run(connection, rows, Optional.of(term));
        return SignalRow.areLarge(rows) ? new FencedUpload<>(work) : work;
    }

    private static List<SignalRow> rows(List<PendingSignal> batch) {
        return batch.stream().map(PendingSignal::row).toList();
    }

    /**
     * Stores signals without the fence. The fence's timeouts still apply, so that a paused instance cannot block other
     * transactions on the same key for longer than a leader could.
     */
    private List<Stored> storeUnfenced(Connection connection, List<SignalRow> rows, Steps steps) throws SQLException {
        if (SignalRow.areLarge(rows)) {
            BodyTransfer.beginUpload(connection, fenceTimeout.limit());
        } else {
            new TransactionLimits(fenceTimeout.limit()).begin(connection);
        }
        var stored = steps.run(connection, rows, Optional.empty());
        connection.commit();
        return stored;
    }

    private void complete(PendingSignal pending, Stored stored, Optional<Term> term) {
        pending.completion().complete(results.resolve(pending.row().signal(), stored, term));
    }

    private void recordSuccess(boolean anyDue) {
        meters.recordStoreSuccess();
        if (anyDue) {
            wakeup.notifySignalsDue();
        }
    }
}
