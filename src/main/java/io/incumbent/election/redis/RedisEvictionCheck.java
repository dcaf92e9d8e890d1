package io.incumbent.election.redis;

import static io.incumbent.election.redis.InfoFields.parseField;

import io.incumbent.election.redis.client.RedisClient;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.Log;
import io.vertx.mutiny.redis.client.RedisAPI;
import jakarta.inject.Singleton;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;

/**
 * Warns if Redis may evict the lease when it runs out of memory. The lease has a TTL, so the {@code volatile-*}
 * policies can evict it just as the {@code allkeys-*} policies can. Only {@code noeviction} is safe.
 *
 * <p>The policy is read with INFO, because managed Redis services often disable CONFIG. The warning is repeated only
 * when the settings change.
 */
@Singleton
public class RedisEvictionCheck {

    private static final Log LOG = Log.of(RedisEvictionCheck.class);

    private final Optional<RedisAPI> redis;
    private volatile Optional<Diagnosis> lastWarning = Optional.empty();

    public RedisEvictionCheck(Optional<RedisClient> redis) {
        this.redis = redis.map(RedisClient::commands);
    }

    /** Retries, because the first call on a busy machine can time out and the next check is a minute away. */
    @Timeout
    @Retry(maxRetries = 5, delay = 2, delayUnit = ChronoUnit.SECONDS)
    public void run() {
        var currentWarning = redis.flatMap(
                api -> warningFor(api.infoAndAwait(List.of("memory")).toString()));
        if (!currentWarning.equals(lastWarning)) {
            currentWarning.ifPresent(warning -> LOG.warn(warning.toLogMessage()));
            lastWarning = currentWarning;
        }
    }

    /**
     * Returns the warning for the output of {@code INFO memory}, or empty if Redis never evicts keys or does not report
     * its policy.
     */
    public static Optional<Diagnosis> warningFor(String memoryInfo) {
        var maxMemory = parseField(memoryInfo, "maxmemory").orElse("0");
        return parseField(memoryInfo, "maxmemory_policy")
                .filter(policy -> !policy.equals("noeviction") && !maxMemory.equals("0"))
                .map(policy -> Diagnosis.of(
                                "Redis may evict the lease.",
                                "Under this eviction policy, Redis can delete keys that have a TTL, including the"
                                        + " lease, when it runs out of memory. Set maxmemory-policy to noeviction in"
                                        + " Redis, or use a separate server if this one is also a cache.")
                        .with("key", "maxmemory-policy")
                        .with("value", policy)
                        .with("maxmemory", maxMemory));
    }
}
