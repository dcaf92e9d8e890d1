package io.incumbent.webhook.dispatch.delivery.http;

import static io.incumbent.webhook.dispatch.delivery.http.ClientFixture.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.Seeds;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a request never receives another request's response, even if the server sends extra bytes.
 *
 * <p>The server always finishes sending its extra bytes before the next request. If they arrived later, no client could
 * tell them apart from a real response.
 */
class ResponseMatchingTest {

    /** How the server handles one request. The correct response echoes the request body. */
    enum Behavior {
        LENGTH,
        CHUNKED,
        UNTIL_CLOSE,
        INTERIM_THEN_LENGTH,
        INTERIM_THEN_CHUNKED,
        INTERIM_ONLY,
        EARLY,
        EARLY_AND_AGAIN,
        DUPLICATED,
        DUPLICATED_IN_ONE_WRITE,
        EXTRA_INTERIM,
        EXTRA_BYTE,
        TOO_SHORT,
        CHUNKED_WITHOUT_END,
        NO_CONTENT_WITH_BODY,
        CLOSED,
        RESET,
        PARTIAL_HEADERS
    }

    @Test
    @Extended
    void neverReturnsResponseToAnotherRequest() {
        Seeds.forEach(
                150,
                random -> assertResponsesMatchRequests(random.ints(random.nextInt(2, 9), 0, Behavior.values().length)
                        .mapToObj(i -> Behavior.values()[i])
                        .toList()));
    }

    /** The next request is queued while the event loop is busy, so the extra response is still in the socket. */
    @Test
    void readsExtraResponseBeforeReusingConnection() {
        var chained = new CompletableFuture<Boolean>();
        var firstReceived = new CompletableFuture<Boolean>();
        var extraSent = new CompletableFuture<Boolean>();
        try (var server = RawServer.withScript(peer -> {
            while (true) {
                var body = peer.readRequest();
                chained.join();
                peer.send(RawServer.okResponse(body));
                if (body.equals("first")) {
                    firstReceived.join();
                    peer.send(RawServer.okResponse("of nobody"));
                    extraSent.complete(true);
                }
            }
        })) {
            var client = ClientFixture.client(server.port());
            var second = ClientFixture.sendAsync(client, "first", () -> true).thenCompose(_ -> {
                firstReceived.complete(true);
                extraSent.join();
                return ClientFixture.sendAsync(client, "second", () -> true);
            });
            chained.complete(true);

            assertThat(ClientFixture.assertResponse(second.join()).body()).isEqualTo("second");
        }
    }

    private static void assertResponsesMatchRequests(List<Behavior> behaviors) {
        var remaining = new ConcurrentLinkedQueue<>(behaviors).iterator();
        var writeLock = new Semaphore(1);
        try (var server = RawServer.withScript(peer -> {
            while (true) {
                var behavior = nextBehavior(remaining);
                var body = receive(peer, behavior);
                writeLock.acquireUninterruptibly();
                try {
                    serve(peer, behavior, body);
                } finally {
                    writeLock.release();
                }
            }
        })) {
            var client = ClientFixture.client(server.port());
            int responseCount = 0;
            for (int i = 0; i < 12; i++) {
                var body = "request-" + i;
                var result = send(client, body);
                writeLock.acquireUninterruptibly(); // wait until the server has finished writing
                writeLock.release();
                if (result instanceof SendResult.Response response) {
                    assertThat(response.status()).isIn(200, 204);
                    assertThat(response.body()).isIn(body, "");
                    responseCount++;
                } else {
                    assertThat(result).isInstanceOf(SendResult.NoResponse.class);
                }
            }
            assertThat(responseCount)
                    .as("every request after the scripted behaviors gets a response")
                    .isGreaterThanOrEqualTo(4);
        }
    }

    private static synchronized Behavior nextBehavior(Iterator<Behavior> remaining) {
        return remaining.hasNext() ? remaining.next() : Behavior.LENGTH;
    }

    private static String receive(RawServer.Peer peer, Behavior behavior) throws IOException {
        if (behavior == Behavior.EARLY || behavior == Behavior.EARLY_AND_AGAIN) {
            peer.readHeaders();
            return "";
        }
        return peer.readRequest();
    }

    private static void serve(RawServer.Peer peer, Behavior behavior, String body) throws IOException {
        var echo = RawServer.okResponse(body);
        var chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n"
                .formatted(body.length(), body);
        switch (behavior) {
            case LENGTH, EARLY -> peer.send(echo);
            case CHUNKED -> peer.send(chunked);
            case UNTIL_CLOSE -> {
                peer.send("HTTP/1.1 200 OK\r\n\r\n" + body);
                throw new IOException("done");
            }
            case INTERIM_THEN_LENGTH -> {
                peer.send("HTTP/1.1 102 Processing\r\n\r\n");
                peer.send("HTTP/1.1 103 Early Hints\r\nContent-Length: 100\r\n\r\n");
                peer.send(echo);
            }
            case INTERIM_THEN_CHUNKED -> peer.send("HTTP/1.1 100 Continue\r\n\r\n" + chunked);
            case INTERIM_ONLY -> {
                peer.send("HTTP/1.1 102 Processing\r\n\r\n");
                throw new IOException("done");
            }
            case EARLY_AND_AGAIN, DUPLICATED_IN_ONE_WRITE -> peer.send(echo + RawServer.okResponse("of nobody"));
            case DUPLICATED -> {
                peer.send(echo);
                peer.send(RawServer.okResponse("of nobody"));
            }
            case EXTRA_INTERIM -> peer.send(echo + "HTTP/1.1 102 Processing\r\n\r\n");
            case EXTRA_BYTE -> peer.send(chunked + "\n");
            case TOO_SHORT -> {
                peer.send("HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n" + body);
                throw new IOException("done");
            }
            case CHUNKED_WITHOUT_END -> {
                peer.send(chunked.substring(0, chunked.length() - 5));
                throw new IOException("done");
            }
            case NO_CONTENT_WITH_BODY -> peer.send("HTTP/1.1 204 None\r\nContent-Length: 9\r\n\r\nof nobody");
            case CLOSED -> throw new IOException("done");
            case RESET -> peer.reset();
            case PARTIAL_HEADERS -> {
                peer.send("HTTP/1.1 200 OK\r\nX:");
                throw new IOException("done");
            }
        }
    }
}
