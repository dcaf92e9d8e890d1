package io.incumbent.platform.database.schema;

import io.incumbent.platform.database.schema.DatabaseStatus.DatabaseState;
import io.incumbent.platform.database.schema.DatabaseStatus.MigrationProgress;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import java.time.Instant;
import java.util.Optional;
import org.jboss.logging.Logger.Level;

/** Tracks and logs the status of the database setup. One thread updates it, and any thread can read it. */
final class SetupStatus {

    private static final Log LOG = Log.of(SetupStatus.class);

    private volatile DatabaseStatus status = new DatabaseStatus(
            DatabaseState.UNINITIALIZED, Optional.empty(), "setup has not started", Instant.now(), 0, Optional.empty());
    private volatile Optional<String> schema = Optional.empty();
    private Optional<MigrationProgress> progress = Optional.empty();
    private Optional<Diagnosis> lastError = Optional.empty();
    private int attempts;
    private DatabaseState furthestState = DatabaseState.UNINITIALIZED;
    private String lastLoggedText = "";

    DatabaseStatus status() {
        return status;
    }

    /** Returns the schema that contains the tables, once it has been validated. */
    Optional<String> schema() {
        return schema;
    }

    void setSchema(String name) {
        schema = Optional.of(name);
    }

    void markConnecting(int attempt) {
        attempts = attempt;
        advanceTo(DatabaseState.CONNECTING, lastError.map(Diagnosis::text).orElse("connecting"));
    }

    /** Advances to a setup step. A step is logged only once, even if retries reach it again. */
    void advanceTo(DatabaseState state, String message) {
        transitionTo(state, message);
        if (state.compareTo(furthestState) > 0) {
            furthestState = state;
            LOG.info(LogMessage.of("database " + state + ": " + message).with("attempts", attempts));
        }
    }

    void markReady(String message) {
        lastError = Optional.empty();
        advanceTo(DatabaseState.READY, message);
    }

    void markMigrating(MigrationProgress current) {
        progress = Optional.of(current);
        var text = current.done() == current.total()
                ? "%d migrations applied".formatted(current.total())
                : "migration %d of %d: %s".formatted(current.done() + 1, current.total(), current.migration());
        markWaiting(DatabaseState.MIGRATING, LogMessage.of(text));
    }

    void markWaiting(DatabaseState state, LogMessage message) {
        transitionTo(state, message.text());
        logIfChanged(Level.INFO, message);
    }

    /** @param isTransient whether the error may resolve without intervention */
    void markFailed(Diagnosis error, boolean isTransient) {
        lastError = Optional.of(error);
        transitionTo(isTransient ? DatabaseState.CONNECTING : DatabaseState.ERROR, error.text());
        logIfChanged(Level.WARN, error.toLogMessage());
    }

    private void transitionTo(DatabaseState state, String message) {
        var since = state == status.state() ? status.since() : Instant.now();
        status = new DatabaseStatus(state, progress, message, since, attempts, lastError);
    }

    private void logIfChanged(Level level, LogMessage event) {
        if (!event.text().equals(lastLoggedText)) {
            LOG.log(level, event);
            lastLoggedText = event.text();
        }
    }
}
