package io.incumbent.process;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * Queries local instances over HTTP. Unlike RestAssured, it treats a missing response as a normal result: an empty
 * value or {@link #NO_RESPONSE}.
 */
public final class LeadershipClient implements AutoCloseable {

    /** The status that is reported when the port is closed or the request times out. */
    public static final int NO_RESPONSE = 0;

    /** The history also lists leaderless periods, so several entries are requested for each term. */
    private static final int ENTRIES_PER_TERM = 5;

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Duration timeout;
    private final HttpClient http;

    /** Creates a client that waits at most {@code timeout} for each response. */
    public LeadershipClient(Duration timeout) {
        this.timeout = timeout;
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(timeout)
                .build();
    }

    /** Returns the leadership state of the instance on the given HTTP port, or empty if it is unavailable. */
    public Optional<LeadershipView> leadership(int port) {
        return getJson(port, "/leadership").map(LeadershipView::of);
    }

    /**
     * Returns the latest terms, newest first, without the leaderless periods between them.
     *
     * @param port the instance's HTTP port
     */
    public List<HistoryRow> history(int port, int maxTerms) {
        return getJson(port, "/leadership/history?limit=" + maxTerms * ENTRIES_PER_TERM).stream()
                .flatMap(page -> StreamSupport.stream(page.path("history").spliterator(), false))
                .filter(entry -> entry.path("kind").asText().equals("leadership"))
                .limit(maxTerms)
                .map(HistoryRow::of)
                .toList();
    }

    /** Returns whether the readiness probe succeeds, or empty if the instance does not respond. */
    public Optional<Boolean> ready(int managementPort) {
        return get(managementPort, "/q/health/ready").map(response -> response.statusCode() == 200);
    }

    /** Returns the status code of a {@code GET} request, as the kubelet or a load balancer would see it. */
    public int status(int port, String path) {
        return get(port, path).map(HttpResponse::statusCode).orElse(NO_RESPONSE);
    }

    /** Returns the sum of the series that have the given name and contain the given label text. */
    double metric(int managementPort, String name, String label) {
        return get(managementPort, "/q/metrics")
                .orElseThrow()
                .body()
                .lines()
                .filter(line -> (line.startsWith(name + "{") || line.startsWith(name + " ")) && line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    public Optional<JsonNode> getJson(int port, String path) {
        return get(port, path)
                .filter(response -> response.statusCode() == 200)
                .map(HttpResponse::body)
                .map(body -> {
                    try {
                        return JSON.readTree(body);
                    } catch (JsonProcessingException e) {
                        throw new IllegalStateException(
                                "%s on port %d returned invalid JSON: %s".formatted(path, port, body), e);
                    }
                });
    }

    private Optional<HttpResponse<String>> get(int port, String path) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(timeout)
                .build();
        try {
            return Optional.of(http.send(request, BodyHandlers.ofString()));
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
