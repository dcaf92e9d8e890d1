package io.incumbent.webhook.intake;

import io.quarkus.runtime.configuration.MemorySize;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Settings for webhook ingestion through {@code POST /signals}. */
@ConfigMapping(prefix = "incumbent.signals")
public interface SignalsConfig {

    /**
     * How webhooks are authenticated if their source has no {@code scheme}: {@code standard-webhooks}, {@code bearer},
     * or {@code none}. If unset, the {@code prod} profile rejects them, and other profiles accept them.
     */
    Optional<Authentication> authentication();

    /**
     * The signing secrets that verify incoming webhooks when {@code incumbent.signals.authentication} is
     * {@code standard-webhooks}. Each secret is {@code whsec_} followed by 24 to 64 bytes in Base64.
     */
    Optional<List<String>> secrets();

    /**
     * The tokens that webhook senders can use when {@code incumbent.signals.authentication} is {@code bearer}. Each
     * token must be at least 16 characters long.
     */
    Optional<List<String>> bearerTokens();

    /**
     * Whether the {@code ?source=} query parameter is accepted with {@code standard-webhooks} authentication. The
     * signature does not cover it, so anyone who captures a signed request can replay it for a different source.
     */
    @WithDefault("false")
    boolean unsignedSource();

    /**
     * The maximum difference between a signed webhook's timestamp and this host's clock. A larger tolerance widens the
     * window for replay attacks.
     */
    @WithDefault("5m")
    Duration tolerance();

    /** A JSON Pointer (RFC 6901) to the idempotency key in the webhook body. A key in a header takes precedence. */
    Optional<String> keyPointer();

    /**
     * How to handle a webhook that reuses a stored idempotency key with a different body. The value is {@code refuse}
     * (HTTP 409) or {@code duplicate} (HTTP 200). Use {@code duplicate} for senders that change the body when they
     * retry.
     */
    @WithDefault("refuse")
    KeyConflict keyConflict();

    /** A JSON Pointer to the ordering key in the webhook body. Signals that share it are processed in order. */
    Optional<String> orderingPointer();

    /**
     * How a standby handles an incoming webhook: {@code retry} (respond with HTTP 503), {@code store}, or
     * {@code reject} (discard it and respond with HTTP 200).
     */
    @WithDefault("retry")
    StandbyPolicy standbyPolicy();

    /**
     * How long an instance keeps a webhook in memory if PostgreSQL is unavailable and the sender is not known to retry.
     * If unset, it is 5 minutes, but only for webhooks whose resends can be recognized. A value applies to all such
     * senders, and {@code 0s} disables the buffer.
     */
    Optional<Duration> outageBuffer();

    /** Returns how long a buffered webhook is kept, which is zero if the buffer is disabled. */
    default Duration outageBufferTime() {
        return outageBuffer().orElse(standbyPolicy() == StandbyPolicy.REJECT ? Duration.ZERO : Duration.ofMinutes(5));
    }

    /**
     * The maximum size of a webhook body, up to 64 MB and 1/16 of the maximum heap size. If unset, it is that share or
     * 25 MB, whichever is smaller.
     */
    Optional<MemorySize> maxBody();

    /** Returns the effective body size limit in bytes. */
    default long maxBodyBytes() {
        long defaultLimit = 25L * 1024 * 1024;
        long heapLimit = Runtime.getRuntime().maxMemory() / 16;
        return maxBody().map(MemorySize::asLongValue).orElse(Math.min(defaultLimit, heapLimit));
    }

    /** The maximum number of webhook requests in progress. Additional requests receive HTTP 503. */
    @WithDefault("1024")
    int maxWaiting();

    /** The {@code Retry-After} value, in whole seconds, for a webhook that is rejected with HTTP 503. */
    @WithDefault("2s")
    Duration retryAfter();

    /**
     * The maximum number of signals stored in one transaction. Larger batches increase throughput under load, but make
     * each transaction longer.
     */
    @WithDefault("100")
    int batchSize();

    /** The number of transactions that can store signals concurrently. Each one uses its own database connection. */
    @WithDefault("2")
    int writers();

    /**
     * How long a signal and its idempotency key are kept after the signal is completed. A later resend becomes a new
     * signal.
     */
    @WithDefault("7d")
    Duration retention();

    /**
     * How long every webhook without an idempotency key is dropped if it has the body of a stored one, even if it is a
     * separate event. With 0s, only the resend of a failed request is a duplicate. The value cannot exceed
     * {@code incumbent.signals.retention}.
     */
    @WithDefault("0s")
    Duration bodyWindow();

    /** How long a dead-lettered signal and its idempotency key are kept. If unset, they are kept indefinitely. */
    Optional<Duration> deadRetention();

    enum Authentication {
        STANDARD_WEBHOOKS,
        BEARER,
        NONE
    }

    enum KeyConflict {
        REFUSE,
        DUPLICATE
    }

    enum StandbyPolicy {
        /** Responds with 503 and {@code Retry-After}, so that the sender retries. */
        RETRY,
        /** Stores the signal for the leader to process. */
        STORE,
        /**
         * Responds with 200 and {@code rejected}, so that the sender does not retry. This suits senders that send every
         * webhook to all instances.
         */
        REJECT
    }
}
