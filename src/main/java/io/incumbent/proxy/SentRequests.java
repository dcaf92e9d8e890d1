package io.incumbent.proxy;

import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Tracks the requests that may have reached an application, and ends them when its term is over. */
final class SentRequests {

    /** How long a response may still take, so that a client learns the outcome of work that has already been done. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(2);

    private final Routes routes;
    private final Map<Exchange, Route> sent = new HashMap<>();
    private final Map<Exchange, Deadline> expiring = new HashMap<>();

    SentRequests(Routes routes) {
        this.routes = routes;
    }

    void add(Exchange exchange, Route route) {
        sent.put(exchange, route);
    }

    /** Returns the route on which the request was sent, if any. */
    Optional<Route> remove(Exchange exchange) {
        expiring.remove(exchange);
        return Optional.ofNullable(sent.remove(exchange));
    }

    /** Returns whether this instance's application has no request left that would end on its own. */
    boolean isDrained() {
        return sent.entrySet().stream()
                .noneMatch(it ->
                        it.getValue() instanceof Route.Local && !it.getKey().isStream());
    }

    void closeStreams() {
        sent.keySet().stream().filter(Exchange::isStream).toList().forEach(it -> it.fail(Rejection.NO_RESPONSE));
    }

    void closeExpired(long now) {
        var expired = new ArrayList<Exchange>();
        sent.forEach((exchange, route) -> {
            if (hasExpired(exchange, route, now)) {
                expired.add(exchange);
            }
        });
        expired.forEach(exchange -> exchange.fail(Rejection.NO_RESPONSE));
    }

    private boolean hasExpired(Exchange exchange, Route route, long now) {
        // A slow client may still be reading a response that the former leader has sent in full.
        boolean onlyClientIsLate = route instanceof Route.Remote && !exchange.isStream() && !exchange.isClientReading();
        if (!routes.isOver(route) || onlyClientIsLate) {
            expiring.remove(exchange);
            return false;
        }
        return exchange.isStream()
                || expiring.computeIfAbsent(exchange, _ -> Deadline.after(GRACE_PERIOD, now))
                        .hasPassed(now);
    }
}
