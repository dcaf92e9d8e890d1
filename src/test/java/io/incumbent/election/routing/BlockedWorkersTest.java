package io.incumbent.election.routing;

import static io.incumbent.api.http.Requests.at;
import static io.incumbent.api.http.Requests.get;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.api.http.NoStoresProfile;
import io.incumbent.api.http.TestHealth;
import io.incumbent.api.status.TestLeadershipQueries;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.TestLeadership;
import io.incumbent.stores.NeedsServers;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Verifies that probes stay accurate while all worker threads are blocked and more requests are queued. */
@QuarkusTest
@TestProfile(NoStoresProfile.class)
@NeedsServers
class BlockedWorkersTest {

    @Inject
    TestLeadership leadership;

    @Inject
    TestHealth health;

    @Inject
    TestLeadershipQueries history;

    @Inject
    BlockingTestResource blockingResource;

    @TestHTTPResource(management = true)
    URI managementUri;

    private List<CompletableFuture<ValidatableResponse>> blockedRequests = List.of();

    @BeforeEach
    void blockAllWorkers() {
        health.setLoopStalledFor(Duration.ZERO);
        health.setDatabaseReady(true);
        history.reset(); // Test classes with the same profile share this bean.
        blockingResource.startBlocking();
        blockedRequests = IntStream.range(0, 2 * NoStoresProfile.WORKER_THREADS)
                .mapToObj(_ -> CompletableFuture.supplyAsync(() -> get("/test-only/hang"), Thread::startVirtualThread))
                .toList();
        await().until(() -> blockingResource.blockedCount() == NoStoresProfile.WORKER_THREADS);
    }

    @AfterEach
    void releaseWorkers() {
        blockingResource.release();
        blockedRequests.forEach(CompletableFuture::join);
    }

    @Test
    void probesReflectCurrentRole() {
        leadership.becomeLeader(7);
        assertThat(probeStatusCodes()).containsExactly(200, 200, 200, 200, 200);

        leadership.setRole(PublicRole.UNVERIFIED);
        assertThat(probeStatusCodes()).containsExactly(200, 200, 503, 503, 503);

        leadership.setRole(PublicRole.FOLLOWER);
        assertThat(probeStatusCodes()).containsExactly(200, 200, 503, 503, 200);

        assertThat(blockedRequests).noneMatch(CompletableFuture::isDone);
        assertThat(blockingResource.blockedCount()).isEqualTo(NoStoresProfile.WORKER_THREADS);
    }

    @Test
    void loadBalancerEndpointsStillRespond() {
        leadership.becomeLeader(7);

        get("/leader").statusCode(200);
        get("/follower").statusCode(503);
        get("/leadership").statusCode(200);
        get("/nothing").statusCode(404);
        assertThat(blockedRequests).noneMatch(CompletableFuture::isDone);
    }

    /** The history endpoint depends only on the database, not on a worker thread. */
    @Test
    void historyEndpointStillResponds() {
        get("/leadership/history").statusCode(200);
    }

    private List<Integer> probeStatusCodes() {
        return Stream.of("live", "started", "ready", "group/leader", "group/instance")
                .map(probe -> given(at(managementUri)).get("/q/health/" + probe).statusCode())
                .toList();
    }
}
