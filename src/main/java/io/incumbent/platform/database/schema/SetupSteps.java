package io.incumbent.platform.database.schema;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.database.connection.PoolerCheck;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.locks.LockInspector;
import io.incumbent.platform.database.locks.StallLimits;
import io.incumbent.platform.database.schema.DatabaseStatus.DatabaseState;
import io.incumbent.platform.database.schema.SchemaVersion.Compatibility;
import io.incumbent.platform.database.waits.TransactionTimeouts;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.flywaydb.core.api.configuration.Configuration;

/** Checks, migrates and validates the schema on one connection. {@link DatabaseSetup} retries after a failure. */
record SetupSteps(
        SchemaConfig config,
        Duration stallLimit,
        RunMode runMode,
        Configuration migrations,
        DatabaseErrorMessage errorMessage,
        InstanceIdentity identity,
        Ticker ticker,
        SetupStatus status) {

    /**
     * The socket timeout, which detects a lost connection. During a migration, it is added to the server's statement
     * timeout. Logins have their own, shorter timeout.
     */
    private static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(10);

    /** Dozens of instances may wait for one migration, and must not slow it down by inspecting its locks. */
    private static final Duration INSPECTION_INTERVAL = Duration.ofSeconds(1);

    /** Waits between two polls while another process is expected to migrate. */
    @FunctionalInterface
    interface PollWait {
        /** Returns false if the setup must give up instead of polling again. */
        boolean await(Duration delay) throws InterruptedException;
    }

    /** Returns whether this process migrates the schema itself, instead of waiting for {@code incumbent migrate}. */
    private boolean shouldMigrate() {
        return runMode == RunMode.MIGRATE || config.mode() == SchemaConfig.Mode.SELF;
    }

    /** Returns why the database cannot be used, or empty if it is ready. */
    Optional<Diagnosis> run(Connection connection, Duration lockTimeout, PollWait wait)
            throws SQLException, SetupException, InterruptedException {
        boolean pooled = configureSession(connection, lockTimeout);
        status.advanceTo(DatabaseState.CHECKING_SCHEMA, "reading the schema version");
        // The delay never grows. It is random, so that the waiting instances do not all poll at the same time.
        var pollDelay = new Backoff(config.pollInterval(), config.pollInterval(), ThreadLocalRandom.current());
        var pending = new Migrations(migrations, config, status::markMigrating);
        var version = readVersion(connection);
        var inspector = new LockInspector(identity.group(), StallLimits.forSchemaLock(stallLimit), ticker);
        var nextInspection = new Deadline(ticker.nanos());
        boolean appliedAll = false;
        while (version.compatibility() == Compatibility.BEHIND && !appliedAll) {
            Optional<Diagnosis> waitReason;
            if (shouldMigrate()) {
                var attempt = tryToMigrate(connection, pending, pooled, lockTimeout);
                appliedAll = attempt.appliedAll();
                waitReason = attempt.lockHolder();
                if (waitReason.isPresent()) {
                    status.markWaiting(
                            DatabaseState.ACQUIRING_LOCK, waitReason.get().toLogMessage());
                    if (nextInspection.hasPassed(ticker.nanos())) {
                        inspector.inspectLocks(connection); // Terminates the lock holder if it has stalled.
                        nextInspection = Deadline.after(INSPECTION_INTERVAL, ticker.nanos());
                    }
                }
            } else {
                var outdated = version.message();
                waitReason = Optional.of(outdated);
                status.markWaiting(DatabaseState.CHECKING_SCHEMA, outdated.toLogMessage());
            }
            if (waitReason.isPresent() && !wait.await(pollDelay.delayAfter(1))) {
                return waitReason;
            }
            version = readVersion(connection);
        }
        return version.compatibility() == Compatibility.TOO_NEW
                ? Optional.of(version.message())
                : validate(connection, version);
    }

    /** Sets the timeouts, and returns whether the connection may go through a pooler. */
    private boolean configureSession(Connection connection, Duration lockTimeout) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(NETWORK_TIMEOUT.toMillis()));
        boolean pooled = PoolerCheck.adaptToPooler(connection);
        SchemaLock.disableNamedStatements(connection);
        // Behind a pooler, session timeouts would affect other clients.
        if (!pooled && shouldMigrate()) {
            SchemaLock.setTimeouts(connection, config, lockTimeout);
        } else {
            new TransactionTimeouts(NETWORK_TIMEOUT).applyTo(connection);
        }
        return pooled;
    }

    /**
     * @param appliedAll whether this attempt applied the last migration. Behind a pooler, an attempt applies only one.
     * @param lockHolder describes the other process that holds the schema lock, if there is one
     */
    private record Attempt(boolean appliedAll, Optional<Diagnosis> lockHolder) {}

    private Attempt tryToMigrate(Connection connection, Migrations pending, boolean pooled, Duration lockTimeout)
            throws SQLException, SetupException {
        SchemaLock.useSingleMessages(connection, true);
        if (pooled) {
            SchemaLock.beginTransaction(connection, config, lockTimeout);
        }
        var lockHolder = SchemaLock.lockOrDescribeHolder(connection, identity.instance());
        boolean appliedAll = lockHolder.isEmpty() && migrate(connection, pending);
        // Commits the transaction, if there is one. After an exception, closing the connection rolls it back.
        connection.setAutoCommit(true);
        SchemaLock.useSingleMessages(connection, false);
        return new Attempt(appliedAll, lockHolder);
    }

    private SchemaVersion readVersion(Connection connection) throws SQLException {
        return SchemaVersion.read(connection, config, identity.version());
    }

    /**
     * Applies pending migrations and returns whether this call applied the last one. If the session is lost, the lock
     * is released and the migration in progress is rolled back.
     */
    private boolean migrate(Connection connection, Migrations pending) throws SQLException, SetupException {
        var version = readVersion(connection);
        if (version.compatibility() != Compatibility.BEHIND) {
            return false; // Another instance migrated before this one acquired the lock.
        }
        var oldInstances = OldInstances.find(connection, version);
        if (oldInstances.isPresent()) {
            throw new SetupException(oldInstances.get());
        }
        status.advanceTo(DatabaseState.MIGRATING, "applying migrations");
        int previousTimeout = connection.getNetworkTimeout();
        var migrationTimeout = config.statementTimeout().plus(NETWORK_TIMEOUT);
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(migrationTimeout.toMillis()));
        boolean done = pending.apply(connection, stallLimit);
        connection.setNetworkTimeout(Runnable::run, previousTimeout);
        return done;
    }

    private Optional<Diagnosis> validate(Connection connection, SchemaVersion version)
            throws SQLException, SetupException {
        status.advanceTo(DatabaseState.VALIDATING, "validating the schema");
        var problem = SchemaCheck.findProblem(connection, errorMessage);
        if (problem.isPresent()) {
            return problem;
        }
        boolean isInstance = runMode != RunMode.MIGRATE;
        var location = SchemaLocation.read(connection, config);
        status.setSchema(location.schema());
        // Older installations may use the same group name in different schemas, each with its own Redis server. To keep
        // them working, the group is checked only if the newer schema.name or schema.allow-multiple is set.
        if (isInstance && (config.name().isPresent() || config.allowMultiple())) {
            location.requireGroupNotElsewhere(connection, identity.group());
        }
        SchemaCheck.warnUnlessDurable(connection);
        Grants.warnAboutUnrelatedRoles(connection, isInstance);
        status.markReady(
                version.compatibility() == Compatibility.NEWER
                        ? version.message().text()
                        : "schema version " + SchemaVersion.REQUIRED_VERSION);
        return Optional.empty();
    }
}
