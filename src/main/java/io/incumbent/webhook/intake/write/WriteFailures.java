package io.incumbent.webhook.intake.write;

import io.incumbent.election.FenceException;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.driver.TransferTimeoutException;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Completes the requests of a batch whose transaction failed, so that one invalid signal does not fail the others. */
final class WriteFailures {

    private final ConnectionPool connections;
    private final IntakeMeters meters;
    private final UploadParts parts;
    private final Predicate<List<PendingSignal>> store;

    /** @param store tries a part of the batch again, and returns false if the database was unavailable */
    WriteFailures(
            ConnectionPool connections, IntakeMeters meters, UploadParts parts, Predicate<List<PendingSignal>> store) {
        this.connections = connections;
        this.meters = meters;
        this.parts = parts;
        this.store = store;
    }

    /**
     * Bisects the batch if PostgreSQL certainly rejected its data, and repeats it in smaller parts if it ran out of
     * time. After any other failure, responds that the database is unavailable and returns false, although a commit
     * whose outcome is unknown may have stored the signals.
     */
    boolean handle(List<PendingSignal> batch, Exception error, Duration elapsed) {
        var cause = error instanceof FenceException ? error.getCause() : error;
        if (cause instanceof SQLException sqlException
                && SqlStates.isDataError(sqlException)
                && !(error instanceof FenceException.OutcomeUnknown)) {
            return bisect(batch, sqlException);
        }
        var failure = error;
        if (cause instanceof SQLException sqlException
                && TransferTimeoutException.classify(sqlException, elapsed)
                        instanceof TransferTimeoutException timeout) {
            if (UploadParts.canRepeat(batch)) {
                return parts.repeat(batch);
            }
            parts.recordFinalTimeout(batch);
            failure = timeout;
        }
        meters.recordStoreFailure(failure);
        completeAll(batch, new IntakeResult.Unavailable());
        return false;
    }

    /** Stores each half separately, to isolate the invalid signal. Returns false if the database was unavailable. */
    private boolean bisect(List<PendingSignal> batch, SQLException error) {
        int size = batch.size();
        if (size == 1 && SqlStates.isUntranslatable(error) && !batch.getFirst().adapted()) {
            return storeAdapted(batch.getFirst());
        }
        if (size == 1) {
            // A primary key violation means that an earlier attempt to store this signal has committed.
            completeAll(
                    batch,
                    SqlStates.isUniqueViolation(error, "signals_pk")
                            ? new IntakeResult.Accepted(batch.getFirst().row().id(), Optional.empty())
                            : new InvalidRequest.Malformed("The database rejected a value in this signal (SQLSTATE "
                                    + error.getSQLState() + ")."));
            return true;
        }
        var secondHalf = batch.subList(size / 2, size);
        if (store.test(batch.subList(0, size / 2))) {
            return store.test(secondHalf);
        }
        completeAll(secondHalf, new IntakeResult.Unavailable()); // These signals must not overtake the first half.
        return false;
    }

    private boolean storeAdapted(PendingSignal pending) {
        try {
            var adapted = connections.withConnection(connection -> DatabaseEncoding.adapt(connection, pending));
            return store.test(List.of(adapted));
        } catch (PoolExhaustedException | SQLException e) {
            meters.recordStoreFailure(e);
            pending.completion().complete(new IntakeResult.Unavailable());
            return false;
        }
    }

    private static void completeAll(List<PendingSignal> batch, IntakeResult result) {
        batch.forEach(pending -> pending.completion().complete(result));
    }
}
