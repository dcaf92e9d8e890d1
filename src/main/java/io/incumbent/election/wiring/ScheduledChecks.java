package io.incumbent.election.wiring;

import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.postgres.AbandonedSignalsCheck;
import io.incumbent.election.postgres.RedisOutageCheck;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.redis.RedisEvictionCheck;
import io.incumbent.platform.logging.Log;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.Scheduled.ConcurrentExecution;
import io.quarkus.scheduler.ScheduledExecution;
import jakarta.inject.Singleton;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.commons.lang3.function.FailableRunnable;

/** Runs each check when this instance has joined the election, and then once a minute until it stops. */
@Singleton
final class ScheduledChecks {

    private static final Log LOG = Log.of(ScheduledChecks.class);

    private final RedisEvictionCheck redisEviction;
    private final AbandonedSignalsCheck abandonedSignals;
    private final RedisOutageCheck redisOutage;

    ScheduledChecks(
            RedisEvictionCheck redisEviction, AbandonedSignalsCheck abandonedSignals, RedisOutageCheck redisOutage) {
        this.redisEviction = redisEviction;
        this.abandonedSignals = abandonedSignals;
        this.redisOutage = redisOutage;
    }

    @Scheduled(every = "1m", concurrentExecution = ConcurrentExecution.SKIP, skipExecutionIf = ElectionStopped.class)
    CompletionStage<Void> checkRedisEviction() {
        return runAsync("RedisEvictionCheck", redisEviction::run);
    }

    @Scheduled(every = "1m", concurrentExecution = ConcurrentExecution.SKIP, skipExecutionIf = ElectionStopped.class)
    CompletionStage<Void> checkAbandonedSignals() {
        return runAsync("AbandonedSignalsCheck", abandonedSignals::run);
    }

    @Scheduled(every = "1m", concurrentExecution = ConcurrentExecution.SKIP, skipExecutionIf = ElectionStopped.class)
    CompletionStage<Void> checkRedisOutage() {
        return runAsync("RedisOutageCheck", redisOutage::run);
    }

    /** Runs a check on a new virtual thread, because Quarkus would wait for one of its worker threads at shutdown. */
    private static CompletionStage<Void> runAsync(String name, FailableRunnable<Exception> check) {
        Runnable task = () -> {
            try {
                check.run();
            } catch (Exception e) {
                // Log at debug level only, because the election already logs store outages.
                LOG.debug("background task failed: " + name, e);
            }
        };
        return CompletableFuture.runAsync(task, Thread::startVirtualThread);
    }

    /** Skips the checks after this instance has left the election, because the stores may already be closed. */
    @Singleton
    static final class ElectionStopped implements Scheduled.SkipPredicate {

        private final CurrentRole currentRole;

        ElectionStopped(CurrentRole currentRole) {
            this.currentRole = currentRole;
        }

        @Override
        public boolean test(ScheduledExecution execution) {
            return currentRole.get() instanceof Role.Stopped;
        }
    }
}
