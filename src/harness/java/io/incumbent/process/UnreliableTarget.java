package io.incumbent.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.HttpReceiver.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The delivery target for the chaos tests. It honors idempotency keys, but randomly responds slowly, fails, or drops
 * the connection, both before and after processing a request.
 */
public final class UnreliableTarget implements ReceivedRequests, AutoCloseable {

    /** The target rejects every Nth signal with a permanent error until {@link #recover} is called. */
    private static final int REJECTION_INTERVAL = 97;

    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpReceiver receiver = HttpReceiver.start();
    private final ConcurrentLinkedQueue<String> orderingViolations = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> attempts = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> effects = new ConcurrentHashMap<>();
    private volatile boolean recovered;
    private final Set<Long> disconnectedRequests = ConcurrentHashMap.newKeySet();
    private volatile boolean down;

    public UnreliableTarget() {
        receiver.respondWith(this::respond);
    }

    public String url() {
        return receiver.url().toString();
    }

    public static boolean isPermanentlyRejected(int number) {
        return number % REJECTION_INTERVAL == 5;
    }

    /** Disables fault injection, so that all subsequent requests succeed unless the target is down. */
    public void recover() {
        recovered = true;
    }

    /** Sets whether the target is down, in which case it drops every connection without examining the request. */
    public void setDown(boolean down) {
        this.down = down;
    }

    @Override
    public List<DeliveryRequest> requests() {
        return receiver.requests().stream().map(UnreliableTarget::parse).toList();
    }

    @Override
    public List<String> orderingViolations() {
        return List.copyOf(orderingViolations);
    }

    @Override
    public Map<Integer, Integer> effectCounts() {
        return Collections.unmodifiableMap(effects);
    }

    @Override
    public long processingOrder(String signal) {
        var request = receiver.processed().get(signal);
        return request == null ? 0 : request.order();
    }

    /** Returns the idempotency keys of the signals that took effect. */
    public Set<String> processed() {
        return receiver.processed().keySet();
    }

    @Override
    public boolean wasDisconnected(DeliveryRequest delivery) {
        return disconnectedRequests.contains(delivery.order());
    }

    private Reply respond(Request request) {
        var reply = chooseReply(request);
        if (reply instanceof Reply.Disconnect
                || (reply instanceof Reply.Delayed(var _, var delayed) && delayed instanceof Reply.Disconnect)) {
            disconnectedRequests.add(request.order());
        }
        return reply;
    }

    private Reply chooseReply(Request request) {
        if (down) {
            return new Reply.Disconnect();
        }
        var delivery = parse(request);
        checkOrdering(request);
        int earlierAttempts = attempts.merge(delivery.signal(), 1, Integer::sum) - 1;
        var random = new SplittableRandom(delivery.number() * 1_000_003L + earlierAttempts);
        int roll = recovered ? 100 : random.nextInt(100);
        if (isPermanentlyRejected(delivery.number()) && !recovered) {
            return Reply.status(410);
        } else if (roll < 2) {
            return Reply.status(500);
        } else if (roll < 4) {
            return new Reply.Status(roll == 2 ? 429 : 503, Map.of("Retry-After", "1"), "");
        } else if (roll < 6) { // Disconnect before processing.
            return new Reply.Disconnect();
        }
        if (receiver.markProcessed(request)) {
            effects.merge(delivery.number(), 1, Integer::sum);
        }
        var reply = roll < 8 ? new Reply.Disconnect() : Reply.status(200);
        return roll < 11 ? new Reply.Delayed(Duration.ofMillis(random.nextInt(100, 1_000)), reply) : reply;
    }

    private void checkOrdering(Request request) {
        var customer = customer(request);
        if (!customer.isEmpty()) {
            receiver.pending().stream()
                    .filter(other -> customer(other).equals(customer))
                    .forEach(other -> orderingViolations.add("two requests for %s in flight: %s and %s"
                            .formatted(customer, parse(other), parse(request))));
        }
    }

    private static DeliveryRequest parse(Request request) {
        return new DeliveryRequest(
                json(request).path("n").asInt(),
                request.header("idempotency-key").orElseThrow(),
                Long.parseLong(request.header("incumbent-term").orElseThrow()),
                Integer.parseInt(request.header("incumbent-attempt").orElseThrow()),
                request.order(),
                request.receivedAt());
    }

    private static String customer(Request request) {
        return json(request).path("customer").asText();
    }

    private static JsonNode json(Request request) {
        try {
            return JSON.readTree(request.body().bytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        receiver.close();
    }
}
