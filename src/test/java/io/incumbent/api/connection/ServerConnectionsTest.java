package io.incumbent.api.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.api.intake.StubIntake;
import io.incumbent.election.Term;
import io.incumbent.election.TestLeadership;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.intake.IntakeResult;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import jakarta.inject.Inject;
import java.net.SocketException;
import java.net.URI;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how open connections are handled when the instance loses leadership. */
@QuarkusTest
@TestProfile(NoStoresProfile.class)
@Timeout(60)
@NeedsServers
class ServerConnectionsTest {

    @Inject
    TestLeadership leadership;

    @Inject
    StubIntake intake;

    @TestHTTPResource("/")
    URI uri;

    @BeforeEach
    void startAsLeader() {
        leadership.becomeLeader(7);
        intake.respondWith(new IntakeResult.Accepted(UUID.randomUUID(), Optional.of(new Term(7))));
    }

    @Test
    void closesSenderConnectionAfterLeadershipLoss() throws Exception {
        try (var sender = new KeepAliveConnection(uri)) {
            assertThat(sender.post()).contains(" 200 ").doesNotContain("onnection: close");
            assertThat(sender.post()).as("over the same connection").contains(" 200 ");

            loseLeadership();

            assertThat(sender.post()).contains(" 503 ").containsIgnoringCase("\r\nConnection: close\r\n");
            assertThat(sender.awaitClose()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/signals/", "/signals?source=shop", "/signals//", "/%73ignals", "//signals"})
    void closesConnectionForEveryVariantOfSignalsPath(String path) throws Exception {
        loseLeadership();
        try (var sender = new KeepAliveConnection(uri)) {
            assertThat(sender.post(path)).contains(" 503 ").containsIgnoringCase("\r\nConnection: close\r\n");
            assertThat(sender.awaitClose()).isTrue();
        }
    }

    @Test
    void standbyKeepsStatusQueryConnectionOpen() throws Exception {
        loseLeadership();

        try (var statusClient = new KeepAliveConnection(uri)) {
            assertThat(statusClient.get("/leadership")).contains(" 200 ").doesNotContain("onnection: close");
            assertThat(statusClient.get("/leader")).contains(" 503 ").doesNotContain("onnection: close");
        }
    }

    @Test
    void closesIdleSenderConnectionWhenLeadershipExpires() throws Exception {
        try (var sender = new KeepAliveConnection(uri);
                var statusClient = new KeepAliveConnection(uri)) {
            sender.post();
            statusClient.get("/leadership");

            loseLeadership();

            assertThat(sender.awaitClose()).isTrue();
            assertThat(statusClient.get("/leadership")).as("not a sender").contains(" 200 ");
        }
    }

    @Test
    void sendsGoawayAfterFirstHttp2Response() throws Exception {
        var vertx = Vertx.vertx();
        var client = vertx.createHttpClient(
                new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));
        try {
            loseLeadership();
            var goaway = new CompletableFuture<Void>();
            var closed = new CompletableFuture<Void>();
            var status = client.request(HttpMethod.POST, uri.getPort(), uri.getHost(), "/signals")
                    .compose(request -> {
                        request.connection().goAwayHandler(_ -> goaway.complete(null));
                        request.connection().closeHandler(_ -> closed.complete(null));
                        return request.send("{}");
                    })
                    .map(response -> response.statusCode())
                    .toCompletionStage()
                    .toCompletableFuture();

            assertThat(status.get(60, TimeUnit.SECONDS)).isEqualTo(503);
            goaway.get(60, TimeUnit.SECONDS);
            closed.get(60, TimeUnit.SECONDS);
        } finally {
            client.close();
            vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
        }
    }

    /**
     * The server closes the connection two seconds after GOAWAY. The test retries in case a slow machine misses that
     * window.
     */
    @Test
    void servesHttp2RequestThatRacesWithGoaway() {
        loseLeadership();
        await().until(() -> {
            try (var sender = new Http2Sender(uri)) {
                sender.post(1);
                assertThat(sender.awaitFrame(Http2Sender.GOAWAY, 0)).isTrue();
                sender.post(3);
                return sender.awaitFrame(Http2Sender.HEADERS, 3);
            } catch (SocketException e) {
                return false; // The connection was reset.
            }
        });
    }

    private void loseLeadership() {
        leadership.becomeStandby("web-1-77aa01fe", "web-1", 8);
        intake.respondWith(new IntakeResult.Rejected(IntakeResult.RejectReason.NOT_LEADER));
    }
}
