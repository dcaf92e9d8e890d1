package io.incumbent.api.observer;

import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.RateLimitedLog;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jboss.logging.Logger.Level;
import org.jspecify.annotations.Nullable;

/** Shares one recent reading of the groups among all requests, so that more clients cause no more database load. */
@Singleton
final class GroupListCache {

    private static final Log LOG = Log.of(GroupListCache.class);
    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    private final QueryRunner runner;
    private final DatabaseErrorMessage errors;
    private final Ticker ticker;
    private final RateLimitedLog log;

    private @Nullable CompletableFuture<Reading> latest;

    private record Reading(Optional<GroupList> groups, Deadline expiry) {}

    GroupListCache(QueryRunner runner, DatabaseErrorMessage errors, Ticker ticker) {
        this.runner = runner;
        this.errors = errors;
        this.ticker = ticker;
        this.log = new RateLimitedLog(LOG, ticker::nanos);
    }

    /** Returns the groups, or empty if they cannot be read. A failure never falls back to an earlier reading. */
    Optional<GroupList> get() {
        return current().join().groups();
    }

    private synchronized CompletableFuture<Reading> current() {
        if (latest == null
                || latest.isCompletedExceptionally()
                || (latest.isDone() && latest.join().expiry().hasPassed(ticker.nanos()))) {
            // The query timeout can abort a socket read only on a virtual thread.
            latest = CompletableFuture.supplyAsync(
                    () -> new Reading(read(), Deadline.after(MAX_AGE, ticker.nanos())), Thread::startVirtualThread);
        }
        return latest;
    }

    private Optional<GroupList> read() {
        try {
            return Optional.of(GroupList.read(runner));
        } catch (DatabaseUnavailableException | PoolExhaustedException e) {
            logFailure(e);
            return Optional.empty();
        }
    }

    void logFailure(RuntimeException failure) {
        var cause = GroupList.explain(failure, errors);
        log.log(Level.WARN, "groups", LogMessage.of("cannot read the groups").with("error", cause), null);
    }
}
