package io.incumbent.platform.database.schema;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.database.connection.DatabaseErrorMessage;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.PoolerCheck;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.platform.database.locks.LockInspector;
import io.incumbent.platform.database.locks.StallLimits;
import io.incumbent.platform.database.schema.DatabaseStatus.DatabaseState;
import io.incumbent.platform.database.schema.SchemaVersion.Compatibility;
import io.incumbent.platform.database.waits.TransactionTimeouts;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.quarkus.runtime.Quarkus;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.flywaydb.core.api.configuration.Configuration;

/**
 * Sets up the database on a background thread, so that the HTTP server and the probes can respond in the meantime. The
 * package documentation describes the procedure.
 */
public final class DatabaseSetup implements DatabaseReadiness {

    /** The CDI identifier of the bean that provides the leadership validity period, which caps the lock timeout. */
    public static final String LEADERSHIP_VALIDITY = "leadership-validity";

    /** The CDI identifier of the bean that provides the renewal timeout, which limits the default lock timeout. */
    public static final String RENEWAL_TIMEOUT = "renewal-timeout";

    private static final Log LOG = Log.of(DatabaseSetup.class);

    /**
     * The socket timeout, which detects a lost connection. During a migration, it is added to the server's statement
     * timeout. Logins have their own, shorter timeout.
     */
    private static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration SHORT_BACKOFF = Duration.ofSeconds(2);

    /** Dozens of instances may wait for one migration, and must not slow it down by inspecting its locks. */
    private static final Duration INSPECTION_INTERVAL = Duration.ofSeconds(1);

    /** Fails if the traffic pool cannot connect, which the direct connection does not reveal. */
    @FunctionalInterface
    interface PoolProbe {
        void check() throws SQLException;
    }

    private final SchemaConfig config;
    private final LockTimeouts lockTimeouts;
    private final RunMode runMode;
    private final boolean shouldMigrate;
    private final FreshConnections directConnections;
    private final PoolProbe trafficPoolProbe;
    private final Configuration migrations;
    private final DatabaseErrorMessage errorMessage;
    private final InstanceIdentity identity;
    private final Ticker ticker;
    private final SetupStatus status = new SetupStatus();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    private volatile Optional<Deadline> deadline;
    private volatile Duration maxBackoff;
    private volatile Optional<String> schema = Optional.empty();

    /**
     * Creates the setup without starting it.
     *
     * @param directConnections opens connections that bypass any connection pooler, if a direct URL is configured
     * @param identity provides the version of this release and the ID that others see as the holder of the schema lock
     */
    DatabaseSetup(
            SchemaConfig config,
            LockTimeouts lockTimeouts,
            RunMode runMode,
            FreshConnections directConnections,
            PoolProbe trafficPoolProbe,
            Configuration migrations,
            DatabaseErrorMessage errorMessage,
            InstanceIdentity identity,
            Ticker ticker) {
        this.config = config;
        this.lockTimeouts = lockTimeouts;
        this.runMode = runMode;
        this.shouldMigrate = runMode == RunMode.MIGRATE || config.mode() == SchemaConfig.Mode.SELF;
        this.directConnections = new SearchPath(config.name()).appliedTo(directConnections);
        this.trafficPoolProbe = trafficPoolProbe;
        this.migrations = migrations;
        this.errorMessage = errorMessage;
        this.identity = identity;
        this.ticker = ticker;
        this.maxBackoff = config.maxBackoff();
        this.deadline = config.giveUpAfter().map(timeout -> Deadline.after(timeout, ticker.nanos()));
    }

    @Override
    public DatabaseStatus status() {
        return status.status();
    }

    @Override
    public Optional<String> schema() {
        return schema;
    }

    /**
     * Removes the time limit and keeps the backoff short, for a caller that has a deadline of its own and must notice
     * a recovery just before it. Call this before {@link #start}.
     */
    public void retryUntilStopped() {
        deadline = Optional.empty();
        maxBackoff = Duration.ofNanos(Math.clamp(
                SHORT_BACKOFF.toNanos(),
                config.initialBackoff().toNanos(),
                config.maxBackoff().toNanos()));
    }

    /** Runs the setup without retries, and returns whether the database is ready. */
    public boolean tryOnce() {
        deadline = Optional.of(new Deadline(ticker.nanos()));
        start(() -> {});
        return awaitReady();
    }

    /** Waits for the setup to finish and returns whether the database is ready. */
    public boolean awaitReady() {
        return outcome.join();
    }

    /**
     * Starts the setup in the background.
     *
     * @param onFailure called on the setup thread if the setup fails and will not be retried
     */
    public void start(Runnable onFailure) {
        Thread.ofPlatform().name("database-setup").daemon().start(() -> {
            try {
                run();
                outcome.complete(isReady());
                if (!isReady() && !isStopped()) {
                    onFailure.run();
                }
            } catch (InterruptedException | RuntimeException | Error e) {
                outcome.completeExceptionally(e);
                LOG.fatal("database setup failed; exiting", e);
                Quarkus.asyncExit(1);
            }
        });
    }

    /** Signals the setup to stop, without waiting. A running statement is aborted when the process exits. */
    public void stop() {
        stopped.countDown();
    }

    /** Retries the setup until it succeeds, fails permanently, reaches its deadline, or is stopped. */
    private void run() throws InterruptedException {
        var backoff = new Backoff(config.initialBackoff(), maxBackoff, ThreadLocalRandom.current());
        for (int attempt = 1; ; attempt++) {
            status.markConnecting(attempt);
            var failure = attemptSetup(lockTimeouts.forAttempt(attempt));
            if (failure.isEmpty() || isStopped()) {
                return;
            }
            var problem = failure.get();
            // A user is waiting for the result of `incumbent migrate`, so it retries only transient errors.
            boolean isFatal = runMode == RunMode.MIGRATE && !problem.isTransient();
            boolean isLastAttempt = isPastDeadline() || isFatal;
            var message = isFatal ? problem.message().withoutRetry() : problem.message();
            status.markFailed(message, problem.isTransient() && !isLastAttempt);
            if (isLastAttempt || awaitStop(backoff.delayAfter(attempt))) {
                return;
            }
        }
    }

    /**
     * The reason why an attempt failed.
     *
     * @param isTransient whether the problem may resolve without operator action, for example because the database is
     *     still starting
     */
    private record Problem(Diagnosis message, boolean isTransient) {

        static Problem permanent(Diagnosis message) {
            return new Problem(message, false);
        }
    }

    /** Returns why the attempt failed, or empty if the database is ready. */
    private Optional<Problem> attemptSetup(Duration lockTimeout) throws InterruptedException {
        try (var connection = directConnections.open()) {
            connection.setNetworkTimeout(Runnable::run, Math.toIntExact(NETWORK_TIMEOUT.toMillis()));
            return setUp(connection, lockTimeout).map(Problem::permanent);
        } catch (SetupException e) {
            return Optional.of(Problem.permanent(e.problem()));
        } catch (SQLException | RuntimeException e) {
            // A failure to close the connection does not undo a successful setup.
            return isReady() ? Optional.empty() : Optional.of(classify(e));
        }
    }

    private Problem classify(Exception error) {
        for (var cause : Causes.of(error).toList()) {
            if (cause instanceof SearchPath.MismatchException mismatch) {
                return Problem.permanent(mismatch.diagnosis());
            }
        }
        return new Problem(errorMessage.explain(error), errorMessage.isTransient(error));
    }

    /** Returns why the database cannot be used, or empty if it is ready. */
    private Optional<Diagnosis> setUp(Connection connection, Duration lockTimeout)
            throws SQLException, SetupException, InterruptedException {
        trafficPoolProbe.check();
        // Behind a pooler, session timeouts would affect other clients.
        boolean pooled = PoolerCheck.adaptToPooler(connection);
        if (!pooled && shouldMigrate) {
            SchemaLock.setTimeouts(connection, config, lockTimeout);
        } else {
            new TransactionTimeouts(NETWORK_TIMEOUT).applyTo(connection);
        }
        status.advanceTo(DatabaseState.CHECKING_SCHEMA, "reading the schema version");
        var pollDelay = new Backoff(config.pollInterval(), config.pollInterval(), ThreadLocalRandom.current());
        var pending = new Migrations(migrations, config, status::markMigrating);
        var version = readVersion(connection);
        var inspector = new LockInspector(identity.group(), StallLimits.forSchemaLock(lockTimeouts.stall()), ticker);
        var nextInspection = new Deadline(ticker.nanos());
        boolean migrated = false;
        while (version.compatibility() == Compatibility.BEHIND && !migrated) {
            SchemaLock.useSingleMessages(connection, true);
            if (shouldMigrate && pooled) {
                SchemaLock.beginTransaction(connection, config, lockTimeout);
            }
            var waitReason = shouldMigrate
                    ? SchemaLock.tryLock(connection, identity.instance())
                    : Optional.of(version.message());
            // Another instance may have migrated in the meantime.
            if (waitReason.isEmpty() && readVersion(connection).compatibility() == Compatibility.BEHIND) {
                migrated = migrate(connection, pending);
            }
            // Commits the transaction, if there is one. After an exception, closing the connection rolls it back.
            connection.setAutoCommit(true);
            SchemaLock.useSingleMessages(connection, false);
            if (waitReason.isPresent()) {
                status.markWaiting(
                        shouldMigrate ? DatabaseState.ACQUIRING_LOCK : DatabaseState.CHECKING_SCHEMA,
                        waitReason.get().toLogMessage());
                if (shouldMigrate && nextInspection.hasPassed(ticker.nanos())) {
                    inspector.inspect(connection);
                    nextInspection = Deadline.after(INSPECTION_INTERVAL, ticker.nanos());
                }
                if (isPastDeadline() || awaitStop(pollDelay.delayAfter(1))) {
                    return waitReason;
                }
            }
            version = readVersion(connection);
        }
        return version.compatibility() == Compatibility.TOO_NEW
                ? Optional.of(version.message())
                : validate(connection, version);
    }

    private SchemaVersion readVersion(Connection connection) throws SQLException {
        return SchemaVersion.read(connection, config, identity.version());
    }

    /**
     * Applies pending migrations and returns whether all are done. If the session is lost, the lock is released and the
     * migration in progress is rolled back.
     */
    private boolean migrate(Connection connection, Migrations pending) throws SQLException, SetupException {
        status.advanceTo(DatabaseState.MIGRATING, "applying migrations");
        int previousTimeout = connection.getNetworkTimeout();
        var migrationTimeout = config.statementTimeout().plus(NETWORK_TIMEOUT);
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(migrationTimeout.toMillis()));
        boolean done = pending.apply(connection, lockTimeouts.stall());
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
        schema = Optional.of(location.schema());
        // Installations that predate these settings may reuse a group name with separate Redis servers.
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

    private boolean isPastDeadline() {
        return deadline.filter(limit -> limit.hasPassed(ticker.nanos())).isPresent();
    }

    private boolean awaitStop(Duration timeout) throws InterruptedException {
        return stopped.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private boolean isStopped() {
        return stopped.getCount() == 0;
    }
}
