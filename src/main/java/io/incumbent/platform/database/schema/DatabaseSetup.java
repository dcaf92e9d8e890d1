package io.incumbent.platform.database.schema;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.database.connection.FreshConnections;
import io.incumbent.platform.database.connection.SearchPath;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.quarkus.runtime.Quarkus;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.commons.lang3.function.FailableRunnable;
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

    private static final Duration SHORT_BACKOFF = Duration.ofSeconds(2);

    private final SchemaConfig config;
    private final LockTimeouts lockTimeouts;
    private final RunMode runMode;
    private final FreshConnections directConnections;
    /** Fails if the traffic pool cannot connect. The setup's own connection may use another URL, and still work. */
    private final FailableRunnable<SQLException> trafficPoolProbe;

    private final SetupSteps steps;
    private final DatabaseErrorMessage errorMessage;
    private final Ticker ticker;
    private final SetupStatus status = new SetupStatus();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    private volatile Optional<Deadline> deadline;
    private volatile Duration maxBackoff;

    /**
     * @param directConnections opens connections that bypass any connection pooler, if a direct URL is configured
     * @param identity provides the version of this release and the ID that others see as the holder of the schema lock
     */
    DatabaseSetup(
            SchemaConfig config,
            LockTimeouts lockTimeouts,
            RunMode runMode,
            FreshConnections directConnections,
            FailableRunnable<SQLException> trafficPoolProbe,
            Configuration migrations,
            DatabaseErrorMessage errorMessage,
            InstanceIdentity identity,
            Ticker ticker) {
        this.config = config;
        this.lockTimeouts = lockTimeouts;
        this.runMode = runMode;
        this.directConnections = new SearchPath(config.name()).appliedTo(directConnections);
        this.trafficPoolProbe = trafficPoolProbe;
        this.steps = new SetupSteps(
                config, lockTimeouts.stall(), runMode, migrations, errorMessage, identity, ticker, status);
        this.errorMessage = errorMessage;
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
        return status.schema();
    }

    /**
     * Removes the time limit and keeps the backoff short. A caller with a deadline of its own uses this, so that the
     * setup succeeds even if the database recovers just before that deadline. Call this before {@link #start}.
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
        deadline = Optional.of(new Deadline(ticker.nanos())); // It has passed when the first attempt ends.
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
            // Even a permanent problem is retried. Only `incumbent migrate` gives up, because a user is waiting for it.
            boolean isFatal = runMode == RunMode.MIGRATE && !problem.isTransient();
            boolean isLastAttempt = isPastDeadline() || isFatal;
            var message = isFatal ? problem.message().withoutRetry() : problem.message();
            status.markFailed(message, problem.isTransient() && !isLastAttempt);
            if (isLastAttempt || awaitStop(backoff.delayAfter(attempt))) {
                return;
            }
        }
    }

    /** Why an attempt failed. A transient problem, such as a database that is starting, may resolve automatically. */
    private record Problem(Diagnosis message, boolean isTransient) {

        static Problem permanent(Diagnosis message) {
            return new Problem(message, false);
        }
    }

    /** Returns why the attempt failed, or empty if the database is ready. */
    private Optional<Problem> attemptSetup(Duration lockTimeout) throws InterruptedException {
        try (var connection = directConnections.open()) {
            trafficPoolProbe.run();
            SetupSteps.PollWait pollWait = delay -> !isPastDeadline() && !awaitStop(delay);
            return steps.run(connection, lockTimeout, pollWait).map(Problem::permanent);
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

    private boolean isPastDeadline() {
        return deadline.filter(limit -> limit.hasPassed(ticker.nanos())).isPresent();
    }

    /** Waits for up to the timeout, and returns whether the setup was stopped. */
    private boolean awaitStop(Duration timeout) throws InterruptedException {
        return stopped.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private boolean isStopped() {
        return stopped.getCount() == 0;
    }
}
