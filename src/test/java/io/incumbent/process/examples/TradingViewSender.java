package io.incumbent.process.examples;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends alerts by TradingView's rules: a 3-second timeout, and three resends after 5xx responses other than 504. */
final class TradingViewSender implements AutoCloseable {
    private static final int NO_RESPONSE = 0;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Queue<CompletableFuture<?>> alerts = new ConcurrentLinkedQueue<>();
    private final AtomicInteger resends = new AtomicInteger();

    /** Returns the status of the first response. Resends continue in the background. */
    CompletableFuture<Integer> send(URI url, String message) {
        var request = HttpRequest.newBuilder(url)
                .timeout(Duration.ofSeconds(3))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(message))
                .build();
        var first = post(request);
        var last = first;
        for (int i = 0; i < 3; i++) {
            last = last.thenCompose(status ->
                    status < 500 || status == 504 ? CompletableFuture.completedFuture(status) : resend(request));
        }
        alerts.add(last);
        return first;
    }

    private CompletableFuture<Integer> resend(HttpRequest request) {
        return CompletableFuture.runAsync(
                        resends::incrementAndGet, CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS))
                .thenCompose(_ -> post(request));
    }

    private CompletableFuture<Integer> post(HttpRequest request) {
        return client.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .thenApply(HttpResponse::statusCode)
                .exceptionally(_ -> NO_RESPONSE);
    }

    int resends() {
        return resends.get();
    }

    boolean isIdle() {
        return alerts.stream().allMatch(CompletableFuture::isDone);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
