package io.incumbent.process.routing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends one customer's signals sequentially through a load balancer, and retries each one with the same idempotency key
 * until it is confirmed as stored.
 *
 * <p>It uses the JDK's HTTP client because RestAssured does not reuse connections.
 */
final class RoutedSender implements AutoCloseable {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A signal that was confirmed as stored, with the ID and the term from the response. */
    record StoredSignal(String key, String id, long term) {}

    private final HttpClient client;
    private final int port;
    private final String customer;
    private final List<StoredSignal> stored = new CopyOnWriteArrayList<>();
    private final List<String> unexpectedResponses = new CopyOnWriteArrayList<>();
    private final List<String> retriedRequests = new CopyOnWriteArrayList<>();
    private final Thread thread;
    private volatile boolean stopped;

    private RoutedSender(HttpClient client, int port, String customer) {
        this.client = client;
        this.port = port;
        this.customer = customer;
        this.thread = Thread.ofPlatform().daemon().name("sender " + customer).unstarted(this::run);
    }

    /**
     * Starts a sender.
     *
     * @param client the HTTP client, which may be shared with other senders to share its connections
     */
    static RoutedSender start(HttpClient client, int port, String customer) {
        var sender = new RoutedSender(client, port, customer);
        sender.thread.start();
        return sender;
    }

    /**
     * Returns the stored signals in send order. Sending is sequential, so this is also the order in which they were
     * stored.
     */
    List<StoredSignal> stored() {
        return stored;
    }

    /** Returns the number of signals that were accepted under a term greater than the given one. */
    long countAcceptedAfterTerm(long term) {
        return stored.stream().filter(signal -> signal.term() > term).count();
    }

    /** Returns the responses with an unexpected status code or body. */
    List<String> unexpectedResponses() {
        return unexpectedResponses;
    }

    /** Describes each request that was retried because of an I/O error or a 502, 503 or 504 response. */
    List<String> retriedRequests() {
        return retriedRequests;
    }

    private void run() {
        for (int n = 0; !stopped; n++) {
            var key = customer + "-" + n;
            while (!trySend(key) && !stopped) {
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private boolean trySend(String key) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/signals/github"))
                .timeout(REQUEST_TIMEOUT)
                .header("Idempotency-Key", key)
                .POST(BodyPublishers.ofString("{\"customer\": \"%s\"}".formatted(customer)))
                .build();
        try {
            return handleResponse(key, client.send(request, BodyHandlers.ofString()));
        } catch (IOException e) {
            retriedRequests.add(key + ": " + e);
            return false;
        } catch (InterruptedException e) {
            stopped = true;
            return false;
        }
    }

    private boolean handleResponse(String key, HttpResponse<String> response) throws IOException {
        return switch (response.statusCode()) {
            case 200 -> {
                var body = JSON.readTree(response.body());
                stored.add(new StoredSignal(
                        key, validateAndExtractId(body), body.path("term").asLong()));
                yield true;
            }
            case 502, 503, 504 -> {
                retriedRequests.add("%s: %d %s".formatted(key, response.statusCode(), response.body()));
                yield false;
            }
            default -> {
                unexpectedResponses.add("%s: %d %s".formatted(key, response.statusCode(), response.body()));
                yield false;
            }
        };
    }

    private String validateAndExtractId(JsonNode body) {
        if (!List.of("accepted", "duplicate").contains(body.path("status").asText())) {
            unexpectedResponses.add(body.toString());
        }
        return body.path("id").asText();
    }

    /** Stops the sender and waits for the in-flight request to finish. */
    void stop() throws InterruptedException {
        stopped = true;
        thread.join();
    }

    @Override
    public void close() {
        stopped = true;
        thread.interrupt();
    }
}
