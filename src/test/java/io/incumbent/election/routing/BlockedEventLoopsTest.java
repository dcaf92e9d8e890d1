package io.incumbent.election.routing;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.api.http.Requests.get;
import static io.restassured.RestAssured.given;
import static org.awaitility.Awaitility.await;

import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.api.http.TestHealth;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class BlockedEventLoopsTest {

    @Inject
    BlockingTestResource blockingResource;

    @Inject
    TestHealth health;

    @ConfigProperty(name = "quarkus.http.io-threads")
    int eventLoopCount;

    @TestHTTPResource(management = true)
    URI managementUri;

    /** Probes must never queue behind requests to the main port. */
    @Test
    void probesRespondWhileAllMainEventLoopsAreBlocked() {
        health.setLoopStalledFor(Duration.ZERO); // Test classes with the same profile share this bean.
        blockingResource.startBlocking();
        var blockedRequests = IntStream.range(0, 2 * eventLoopCount)
                .mapToObj(_ -> CompletableFuture.supplyAsync(
                        () -> get("/test-only/hang-event-loop"), Thread::startVirtualThread))
                .toList();
        try {
            await().until(() -> blockingResource.blockedCount() == eventLoopCount);

            given(at(managementUri)).get("/q/health/live").then().statusCode(200);
        } finally {
            blockingResource.release();
        }
        blockedRequests.forEach(CompletableFuture::join);
    }
}
