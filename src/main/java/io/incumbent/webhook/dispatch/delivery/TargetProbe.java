package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.delivery.http.HttpTarget;
import io.incumbent.webhook.dispatch.delivery.http.Route;
import io.incumbent.webhook.dispatch.delivery.http.SendResult;
import io.incumbent.webhook.dispatch.delivery.http.TargetClient;
import io.vertx.core.Vertx;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Connects to a target in the same way as a delivery, but sends no request. */
public final class TargetProbe {

    private final Route route;
    private final TargetClient client;
    private final Duration timeout;

    /** Creates a probe for a valid target URL. The environment variables select the proxy. */
    public TargetProbe(URI url, DeliveryConfig config, Map<String, String> environment, Vertx vertx, Ticker ticker) {
        this.route = DeliverySettings.route(HttpTarget.of(url), environment);
        this.timeout = config.connectTimeout();
        this.client = new TargetClient(route, DeliverySettings.tls(config), timeout, vertx, ticker);
    }

    public Route route() {
        return route;
    }

    /** Performs the DNS lookup, the TCP connection and the TLS handshake. Returns the problem, if there is one. */
    public Optional<String> connect() {
        // The client connects first, and then sends only if the last argument returns true.
        var result = client.send(Map.of(), new byte[0], timeout, () -> false).join();
        return result instanceof SendResult.NotConnected(var reason) ? Optional.of(reason) : Optional.empty();
    }
}
