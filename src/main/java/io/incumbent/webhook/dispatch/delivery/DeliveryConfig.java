package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.webhook.signal.Expire;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/** Settings for deliveries to the target: timeouts, signatures, retries and the circuit breaker. */
@ConfigMapping(prefix = "incumbent.delivery")
public interface DeliveryConfig {

    /**
     * The timeout for connecting to the delivery target, including the DNS lookup, all of its addresses and the TLS
     * handshake.
     */
    @WithDefault("2s")
    Duration connectTimeout();

    /** The timeout for a delivery, from sending the request to receiving the complete response. */
    @WithDefault("15s")
    Duration timeout();

    /** A PEM file with the CA certificates for verifying an HTTPS delivery target. */
    Optional<Path> ca();

    /**
     * A PEM file with the client certificate and its chain, for mutual TLS with a target. It requires
     * {@code incumbent.delivery.key}.
     */
    Optional<Path> certificate();

    /** A PEM file with the private key for {@code incumbent.delivery.certificate}, without a passphrase. */
    Optional<Path> key();

    /**
     * The value of the {@code Authorization} header in delivery requests, such as {@code Bearer} followed by a token.
     */
    Optional<String> authorization();

    /**
     * The secrets used to sign delivery requests according to the Standard Webhooks specification. Each secret adds one
     * signature.
     */
    Optional<List<String>> secrets();

    /** The maximum delay before Incumbent first retries a failed delivery. The actual delay is random. */
    @WithDefault("5s")
    Duration initialBackoff();

    /** The factor by which the maximum retry delay grows after each failed delivery attempt. */
    @WithDefault("3")
    double backoffMultiplier();

    /** The maximum delay between two delivery attempts. */
    @WithDefault("10h")
    Duration maxBackoff();

    /** The age at which a signal is dead-lettered if its delivery still fails. */
    @WithDefault("76h")
    Duration maxAge();

    /**
     * Which signals {@code incumbent.delivery.max-age} applies to. With {@code failed}, a signal's age is checked only
     * after a delivery attempt fails. With {@code always}, a signal that has reached the maximum age is never delivered
     * or handed to a worker.
     */
    @WithDefault("failed")
    Expire expire();

    /**
     * How to handle an HTTP 4xx response from the delivery target, other than 408, 410, 412, 425, and 429:
     * {@code retry} or {@code dead} (dead-letter the signal).
     */
    @WithDefault("retry")
    ClientError clientError();

    /** The HTTP status codes, from 400 to 599, that dead-letter a signal immediately, in addition to 410. */
    Optional<List<Integer>> deadStatuses();

    /**
     * The maximum number of requests per second from this instance to the delivery target. If unset, there is no fixed
     * limit.
     */
    OptionalDouble rate();

    /**
     * A JSON Pointer to the tenant ID in the signal body, for example {@code /tenant_id}. {@code Retry-After} then
     * delays all of a tenant's signals.
     */
    Optional<String> tenantPointer();

    /**
     * The number of consecutive signals that must fail on their first attempt before the circuit breaker opens. This
     * key also sets the number of probes.
     */
    @WithDefault("5")
    int breakerFailures();

    /**
     * The maximum delay before an open circuit breaker first probes the delivery target. This maximum doubles each time
     * a round of probes fails, up to {@code incumbent.delivery.breaker-max-delay}.
     */
    @WithDefault("1s")
    Duration breakerInitialDelay();

    /** The maximum time that the circuit breaker stays open before it probes the delivery target. */
    @WithDefault("30s")
    Duration breakerMaxDelay();

    enum ClientError {
        DEAD,
        RETRY
    }
}
