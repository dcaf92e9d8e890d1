package io.incumbent.proxy;

import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tracks the requests that may have reached an application, and ends them when their route's term is over. */
final class SentRequests {

    /** How long a response may take after the term has ended, so that the client learns the outcome of its work. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(2);

    /** How long an application has to react to an Expect header. HTTP/1.0 servers never do. */
    private static final Duration CONTINUE_TIMEOUT = Duration.ofSeconds(1);

    record Sent(Exchange exchange, Route route, long at) {

        boolean isOlderThan(Duration age, long now) {
            return now - at >= age.toNanos();
        }

        boolean wasSentAfter(long time) {
            return at - time > 0;
        }
    }

    private final Routes routes;
    private final Map<Exchange, Sent> sent = new HashMap<>();
    private final Map<Exchange, Deadline> graceEnds = new HashMap<>();

    SentRequests(Routes routes) {
        this.routes = routes;
    }

    void add(Exchange exchange, Route route, long now) {
        sent.put(exchange, new Sent(exchange, route, now));
    }

    /** Returns the route on which the request was sent, if any. */
    Optional<Route> remove(Exchange exchange) {
        graceEnds.remove(exchange);
        return Optional.ofNullable(sent.remove(exchange)).map(Sent::route);
    }

    /** Returns the local requests that a handover waits for. It ignores streams, and clients that may have left. */
    List<Sent> inProgress(long now) {
        return sent.values().stream()
                .filter(it -> it.route() instanceof Route.Local)
                .filter(it -> !it.exchange().connection().isIdleFor(GRACE_PERIOD, now))
                .filter(it ->
                        !it.exchange().isAnswered() && !it.exchange().response().isStream())
                .toList();
    }

    void closeStreams() {
        sent.keySet().stream()
                .filter(it -> it.response().isStream())
                .toList()
                .forEach(it -> it.fail(Rejection.NO_RESPONSE, ""));
    }

    void enforceTimeouts(long now) {
        for (var request : List.copyOf(sent.values())) {
            if (hasExpired(request.exchange(), request.route(), now)) {
                request.exchange().fail(Rejection.NO_RESPONSE, "the term has ended");
            } else if (request.route() instanceof Route.Local && request.isOlderThan(CONTINUE_TIMEOUT, now)) {
                request.exchange().sendOverdueContinue();
            }
        }
    }

    /** A stream expires with its term. Other requests get a grace period once this method sees that the term ended. */
    private boolean hasExpired(Exchange exchange, Route route, long now) {
        boolean stream = exchange.response().isStream();
        // The former leader may already have sent the whole response, which only a slow client is holding up. The grace
        // period therefore starts over whenever the client's connection is not writable.
        boolean heldUpByClient = route instanceof Route.Remote
                && !stream
                && !exchange.connection().channel().isWritable();
        if (exchange.isAnswered() || !routes.isOver(route) || heldUpByClient) {
            graceEnds.remove(exchange);
            return false;
        }
        return stream
                || graceEnds
                        .computeIfAbsent(exchange, _ -> Deadline.after(GRACE_PERIOD, now))
                        .hasPassed(now);
    }
}
