package io.incumbent.webhook.intake;

import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.quarkus.runtime.Startup;
import io.quarkus.runtime.configuration.ConfigurationException;
import jakarta.inject.Singleton;
import java.time.Duration;

/** Validates the {@code incumbent.signals} settings at startup. */
@Singleton
@Startup // Validate eagerly, because an invalid configuration would otherwise be detected only on the first request.
class SignalsSettings {

    private static final int MAX_BATCH_SIZE = 10_000;
    private static final int MAX_WAITING_REQUESTS = 1_000_000;
    private static final long MEGABYTE = 1024 * 1024;
    private static final long MAX_BODY_BYTES = 64 * MEGABYTE;

    /**
     * The heap needed per byte of body. With a 128 MB heap, a 10 MB webhook was stored but a 12 MB one crashed the
     * process.
     */
    private static final int HEAP_BYTES_PER_BODY_BYTE = 16;

    private static final Duration MAX_RETRY_AFTER = Duration.ofDays(1);
    private static final Duration TEN_YEARS = Duration.ofDays(3650);

    /** @throws ConfigurationException if a setting is invalid */
    SignalsSettings(SignalsConfig config, ConnectionPool connections) {
        validate(config, connections.size(), Runtime.getRuntime().maxMemory());
    }

    static void validate(SignalsConfig config, int poolSize, long heapBytes) {
        // The last argument of each rule is the example value for its error message.
        ConfigRules.requireBetween("incumbent.signals.batch-size", config.batchSize(), 1, MAX_BATCH_SIZE, 100);
        ConfigRules.requireBetween("incumbent.signals.max-waiting", config.maxWaiting(), 1, MAX_WAITING_REQUESTS, 1024);
        ConfigRules.requireBetween("incumbent.signals.max-body", config.maxBodyBytes(), 1L, MAX_BODY_BYTES, MEGABYTE);
        config.maxBody().ifPresent(size -> checkBodyFitsHeap(size.asLongValue(), heapBytes));
        if (config.writers() < 1 || config.writers() > poolSize) {
            throw new ConfigurationException(("incumbent.signals.writers (%d) must be at least 1 and must not exceed"
                            + " incumbent.pool.max-size (%d), because each writer uses one connection")
                    .formatted(config.writers(), poolSize));
        }

        var retryAfter = config.retryAfter();
        if (!retryAfter.isPositive()
                || retryAfter.toMillis() % 1000 != 0
                || retryAfter.compareTo(MAX_RETRY_AFTER) > 0) {
            throw new ConfigurationException(
                    "incumbent.signals.retry-after is " + ConfigRules.formatDuration(retryAfter)
                            + ", but it must be a whole number of seconds from 1s to 1d, for example 2s");
        }
        ConfigRules.requireAtLeast(
                "incumbent.signals.tolerance", config.tolerance(), Duration.ofMillis(1), Duration.ofMinutes(5));

        var window = config.bodyWindow();
        if (!window.isZero() && (window.compareTo(Duration.ofSeconds(1)) < 0 || window.compareTo(TEN_YEARS) > 0)) {
            throw new ConfigurationException("incumbent.signals.body-window is " + ConfigRules.formatDuration(window)
                    + ", but it must be either 0 or from 1s to 3650d, for example 5m");
        }
        checkRetention("incumbent.signals.retention", config.retention(), 7);
        config.deadRetention()
                .ifPresent(retention -> checkRetention("incumbent.signals.dead-retention", retention, 90));
        config.outageBuffer()
                .filter(duration -> !duration.isZero())
                .ifPresent(duration -> checkOutageBuffer(duration, config.standbyPolicy()));
    }

    private static void checkOutageBuffer(Duration duration, SignalsConfig.StandbyPolicy policy) {
        // With a shorter time, a webhook could expire while its sender is still waiting for the response.
        ConfigRules.requireBetween(
                "incumbent.signals.outage-buffer",
                duration,
                Duration.ofSeconds(5),
                Duration.ofDays(1),
                Duration.ofMinutes(5));
        if (policy == SignalsConfig.StandbyPolicy.REJECT) {
            throw new ConfigurationException("incumbent.signals.outage-buffer cannot be combined with"
                    + " incumbent.signals.standby-policy=reject, because an instance must be able to store its"
                    + " buffered webhooks as a standby. Remove one of the settings.");
        }
    }

    private static void checkBodyFitsHeap(long bodyBytes, long heapBytes) {
        if (bodyBytes > heapBytes / HEAP_BYTES_PER_BODY_BYTE) {
            long megabytes = Math.ceilDiv(bodyBytes, MEGABYTE);
            // Recommend some headroom, because the garbage collector may reserve part of the heap.
            long recommendedHeapMegabytes = megabytes * (HEAP_BYTES_PER_BODY_BYTE + 1);
            throw new ConfigurationException(
                    ("incumbent.signals.max-body is %d MB, but the heap is only %d MB. Parsing and"
                                    + " storing a signal takes up to %d times its size in memory. Lower the"
                                    + " limit to %d MB or less, or increase the heap to at least %d MB"
                                    + " (-Xmx, or memory.heapMi in the Helm chart).")
                            .formatted(
                                    megabytes,
                                    heapBytes / MEGABYTE,
                                    HEAP_BYTES_PER_BODY_BYTE,
                                    heapBytes / HEAP_BYTES_PER_BODY_BYTE / MEGABYTE,
                                    recommendedHeapMegabytes));
        }
    }

    private static void checkRetention(String key, Duration retention, int exampleDays) {
        ConfigRules.requireBetween(key, retention, Duration.ofSeconds(1), TEN_YEARS, Duration.ofDays(exampleDays));
    }
}
