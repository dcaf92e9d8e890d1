package io.incumbent.api.events;

import io.incumbent.api.access.Visibility;
import io.incumbent.api.http.Problem;
import io.incumbent.election.protocol.Timing;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.EventLoop;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves {@code GET /leadership/events}. This is a Vert.x route instead of a REST resource, because the REST layer
 * keeps buffering events for a client that does not read them.
 */
@ApplicationScoped
class EventsRoute {

    static final String PATH = "/leadership/events";

    /** Places the route before the REST resources. */
    private static final int ROUTE_ORDER = -3;

    /** Keep-alive comments stop proxies from closing an idle stream. This is at most half of their usual timeout. */
    private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(15);

    private static final String KEEP_ALIVE_COMMENT = ":\n\n";

    /** Far more than a typical deployment needs. Each stream uses about 20 kB. */
    private static final int MAX_STREAMS = 2_000;

    private static final int RETRY_SECONDS = 5;

    private final LeadershipEvents events;
    private final Visibility visibility;
    private final Duration keepAliveInterval;
    private final Duration trustEventInterval;
    private final int maxStreams;
    private final Counter droppedStreams;

    /**
     * The open streams, grouped by event loop. A broadcast submits one task per loop rather than one per client, which
     * keeps it cheap for the election thread.
     */
    private final Map<EventLoop, Set<EventStream>> streamsByLoop = new ConcurrentHashMap<>();

    private final AtomicInteger openStreams = new AtomicInteger();

    @Inject
    EventsRoute(LeadershipEvents events, Visibility visibility, Timing timing, MeterRegistry registry) {
        this(events, visibility, KEEP_ALIVE_INTERVAL, timing.renewInterval(), MAX_STREAMS, registry);
    }

    /** @param trustEventInterval how often the leader sends its remaining validity period */
    EventsRoute(
            LeadershipEvents events,
            Visibility visibility,
            Duration keepAliveInterval,
            Duration trustEventInterval,
            int maxStreams,
            MeterRegistry registry) {
        this.events = events;
        this.visibility = visibility;
        this.keepAliveInterval = keepAliveInterval;
        this.trustEventInterval = trustEventInterval;
        this.maxStreams = maxStreams;
        this.droppedStreams = registry.counter("incumbent.event.streams.dropped");
        registry.gauge("incumbent.event.streams", openStreams);
        events.subscribe(this::broadcast);
    }

    void install(@Observes Router router) {
        router.get(PATH).order(ROUTE_ORDER).handler(this::open);
        router.head(PATH)
                .order(ROUTE_ORDER)
                .handler(context -> setHeaders(context.response()).end());
    }

    private void open(RoutingContext context) {
        if (openStreams.incrementAndGet() > maxStreams) {
            openStreams.decrementAndGet();
            var detail = "This instance has reached its limit of %d event streams.".formatted(maxStreams)
                    + " Connect to another instance or retry later.";
            Problem.of(503, "too-many-streams", detail)
                    .withRetryAfter(RETRY_SECONDS)
                    .send(context.response());
            return;
        }
        var recent = events.refresh();
        var request = context.request();
        // Missed events are history, so a client that may not see details starts with the current state.
        Optional<String> lastEventId = visibility.showsDetails(request)
                ? Optional.ofNullable(request.getHeader("Last-Event-ID"))
                : Optional.empty();
        var stream = new EventStream(
                request, visibility, droppedStreams::increment, events.resumePosition(lastEventId, recent));
        // Register the stream before reading the events again, so that a concurrent change is either included or sent
        // afterward.
        var loopStreams = streamsByLoop.computeIfAbsent(stream.eventLoop(), _ -> ConcurrentHashMap.newKeySet());
        loopStreams.add(stream);
        var vertx = context.vertx();
        long keepAliveTimer =
                vertx.setPeriodic(keepAliveInterval.toMillis(), _ -> stream.write(Buffer.buffer(KEEP_ALIVE_COMMENT)));
        long trustTimer = vertx.setPeriodic(
                trustEventInterval.toMillis(),
                _ -> events.trustEvent(stream.showsDetails()).ifPresent(stream::write));
        context.addEndHandler(_ -> {
            loopStreams.remove(stream);
            vertx.cancelTimer(keepAliveTimer);
            vertx.cancelTimer(trustTimer);
            openStreams.decrementAndGet();
        });
        setHeaders(context.response()).setChunked(true);
        stream.send(events.recent(), events::encode);
    }

    private static HttpServerResponse setHeaders(HttpServerResponse response) {
        return response.putHeader(HttpHeaders.CONTENT_TYPE, "text/event-stream;charset=UTF-8")
                .putHeader("X-Accel-Buffering", "no"); // Disables response buffering in nginx.
    }

    private void broadcast() {
        streamsByLoop.forEach((loop, loopStreams) -> {
            if (!loopStreams.isEmpty()) {
                try {
                    loop.execute(() -> send(loopStreams));
                } catch (RejectedExecutionException _) {
                    // The server has shut down, so all streams are already closed.
                }
            }
        });
    }

    private void send(Set<EventStream> loopStreams) {
        var recent = events.recent();
        loopStreams.forEach(stream -> stream.send(recent, events::encode));
    }
}
