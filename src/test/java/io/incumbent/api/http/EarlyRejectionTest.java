package io.incumbent.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.StreamResetException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EarlyRejectionTest {

    @Test
    void closesConnectionWhenRejectingExpectContinue() throws Exception {
        try (var server = new RouteServer((serverVertx, router) ->
                router.post("/").handler(context -> rejectWithShortLinger(serverVertx, context.request())))) {
            var response = RawRequest.send(
                    server.uri(), "POST / HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 5\r\n\r\n");

            assertThat(response).startsWith("HTTP/1.1 404 ").containsIgnoringCase("\r\nconnection: close\r\n");
        }
    }

    @Test
    void resetsOnlyHttp2StreamWhenBodyNeverArrives() throws Exception {
        var vertx = Vertx.vertx();
        try (var server = new RouteServer((serverVertx, router) -> {
            router.post("/").handler(context -> rejectWithShortLinger(serverVertx, context.request()));
            router.get("/").handler(context -> context.end());
        })) {
            var client = vertx.createHttpClient(new HttpClientOptions()
                    .setProtocolVersion(HttpVersion.HTTP_2)
                    .setHttp2ClearTextUpgrade(false));
            var reset = new CompletableFuture<Throwable>();
            var closed = new CompletableFuture<Void>();
            client.request(HttpMethod.POST, server.uri().getPort(), "127.0.0.1", "/")
                    .onSuccess(request -> {
                        request.exceptionHandler(reset::complete);
                        request.connection().closeHandler(_ -> closed.complete(null));
                        request.setChunked(true).sendHead();
                    });

            assertThat(reset.get(60, TimeUnit.SECONDS)).isInstanceOf(StreamResetException.class);
            var nextRequestStatus = client.request(HttpMethod.GET, server.uri().getPort(), "127.0.0.1", "/")
                    .compose(request -> request.send())
                    .map(response -> response.statusCode())
                    .toCompletionStage()
                    .toCompletableFuture();
            assertThat(nextRequestStatus.get(60, TimeUnit.SECONDS)).isEqualTo(200);
            assertThat(closed).isNotDone();
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
        }
    }

    private static void rejectWithShortLinger(Vertx vertx, HttpServerRequest request) {
        EarlyRejection.discardBody(vertx, request, Duration.ofMillis(1));
        Problem.of(404).send(request.response());
    }
}
