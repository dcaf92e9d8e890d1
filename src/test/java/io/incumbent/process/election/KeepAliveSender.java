package io.incumbent.process.election;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Sends signals sequentially over one persistent connection, and keeps using the same instance regardless of the
 * response status. Like a load balancer, it switches permanently to the second instance when a response closes the
 * connection or a connection is refused.
 *
 * <p>It uses the JDK's HTTP client because RestAssured does not reuse connections.
 */
final class KeepAliveSender implements AutoCloseable {

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<Integer, Integer> accepted = new ConcurrentHashMap<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final Thread thread = Thread.ofPlatform().daemon().name("sender").unstarted(this::send);
    private volatile boolean closeRequested;
    private volatile int currentPort;
    private final int secondPort;

    private KeepAliveSender(int firstPort, int secondPort) {
        this.currentPort = firstPort;
        this.secondPort = secondPort;
    }

    static KeepAliveSender start(int firstPort, int secondPort) {
        var sender = new KeepAliveSender(firstPort, secondPort);
        sender.thread.start();
        return sender;
    }

    int countAcceptedBy(int port) {
        return accepted.getOrDefault(port, 0);
    }

    /** Returns the requests that received no response or an unexpected status. */
    List<String> failures() {
        return failures;
    }

    boolean wasCloseRequested() {
        return closeRequested;
    }

    private void send() {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                handleResponse(client.send(request(), BodyHandlers.ofString()));
            } catch (ConnectException e) {
                currentPort = secondPort;
            } catch (IOException e) {
                failures.add(currentPort + ": " + e);
                currentPort = secondPort;
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private HttpRequest request() {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + currentPort + "/signals"))
                .header("Idempotency-Key", UUID.randomUUID().toString())
                .POST(BodyPublishers.ofString("{}"))
                .build();
    }

    private void handleResponse(HttpResponse<String> response) {
        if (response.statusCode() == 200) {
            accepted.merge(currentPort, 1, Integer::sum);
        } else if (response.statusCode() != 503) {
            failures.add(currentPort + ": responded with " + response.statusCode() + " " + response.body());
        }
        if (response.headers()
                .firstValue("Connection")
                .filter("close"::equalsIgnoreCase)
                .isPresent()) {
            closeRequested |= currentPort != secondPort;
            currentPort = secondPort;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        client.shutdownNow();
    }
}
