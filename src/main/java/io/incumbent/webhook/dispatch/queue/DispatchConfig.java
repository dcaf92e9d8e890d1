package io.incumbent.webhook.dispatch.queue;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Settings for the queue: which instances process it, where signals are delivered, and how workers authenticate. */
@ConfigMapping(prefix = "incumbent.dispatch")
public interface DispatchConfig {

    /**
     * The URL of the delivery target, which receives each signal as a POST request. If unset, signals wait for a pull
     * worker.
     */
    Optional<URI> url();

    /**
     * Which instances process the queue: {@code leader} or {@code all}. With {@code all}, deliveries carry no term
     * (fencing token).
     */
    @WithDefault("leader")
    Workers workers();

    /** The maximum number of concurrent deliveries from this instance. */
    @WithDefault("32")
    int maxInFlight();

    /** The maximum number of signals claimed at once. The larger the batch, the more signals a crash delays. */
    @WithDefault("100")
    int batch();

    /**
     * How long an instance's claim on a signal lasts unless the claim is extended. A shorter claim frees a crashed
     * instance's signals sooner.
     */
    @WithDefault("15s")
    Duration claimLease();

    /** How often the queue is polled, in case the notification of a new signal was missed. */
    @WithDefault("5s")
    Duration pollInterval();

    /**
     * The maximum time to wait for deliveries in progress during a handover or shutdown. Signals that were claimed but
     * not yet sent return to the queue immediately.
     */
    @WithDefault("5s")
    Duration drainTimeout();

    /**
     * How clients that read, claim, or retry signals are authenticated: {@code bearer} or {@code none}. With
     * {@code bearer}, {@code GET /status} and {@code GET /instances} need a token even from localhost. With
     * {@code none}, every client is a viewer and a worker. If unset, the {@code prod} profile requires a token from
     * {@code incumbent.access.*} for signals, and other profiles do not.
     */
    Optional<Authentication> authentication();

    /**
     * The tokens that grant the worker role when {@code incumbent.dispatch.authentication} is {@code bearer}. Each
     * token must be at least 16 characters long.
     */
    Optional<List<String>> bearerTokens();

    enum Workers {
        LEADER,
        ALL
    }

    enum Authentication {
        BEARER,
        NONE
    }
}
