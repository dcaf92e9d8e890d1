package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.kubernetes.ApplicationClient.Request;
import io.incumbent.kubernetes.ApplicationClient.Responder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Changes the leader of an application in its own chart while a client sends requests to its Service. Each test runs
 * several steps on one release, to save installations. {@code make test SUITE=kube ROUNDS=5} repeats the planned
 * changes. The nodes need the images from {@code src/test/application/build-images}.
 */
@NeedsCluster
@Execution(ExecutionMode.CONCURRENT)
@SuppressWarnings("NullAway.Init") // withRelease sets the fields before any step runs.
class ApplicationTrafficTest {

    private static final Cluster CLUSTER = Cluster.fromEnvironment();

    private static TestStores stores;

    private final SoftAssertions softly = new SoftAssertions();
    private final Path directory;
    private Namespace namespace;
    private ApplicationRelease release;
    private ApplicationClient client;
    private Responder leader;

    private interface Steps {
        void run() throws IOException;
    }

    ApplicationTrafficTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @BeforeAll
    static void startStores() {
        stores = TestStores.start(CLUSTER, TestImages.fromEnvironment(), "");
    }

    @AfterAll
    static void stopStores() {
        stores.close();
    }

    @Test
    void endpointSliceRoutingFailsNoRequestInPlannedChangesAndRecoversFromCrashes() throws IOException {
        withRelease("endpointslice", () -> {
            plannedChangesFailNoRequest();
            if (CLUSTER.hasNodeAccess()) {
                killFailsOnlyRequestsInProgress();
            }
            crashingReleaseIsRolledBack();
            groupStopsInSecondsAndStartsAgain();
        });
    }

    @Test
    void readinessRoutingFailsNoRequestInPlannedChanges() throws IOException {
        withRelease("readiness", this::plannedChangesFailNoRequest);
    }

    @Test
    void labelRoutingFollowsLeader() throws IOException {
        withRelease("label", () -> {
            var former = leader;
            release.stepDown(former.term());
            awaitNewLeader("step-down", next -> !next.pod().equals(former.pod()));
            assertThat(namespace.readyEndpoints(Orders.NAME)).containsExactly(leader.pod());
            if (CLUSTER.hasNodeAccess()) {
                killFailsOnlyRequestsInProgress();
            }
        });
    }

    private void withRelease(String routing, Steps steps) throws IOException {
        Orders.withNamespace(routing, stores, created -> {
            namespace = created;
            release = new ApplicationRelease(namespace, directory, routing);
            release.deploy("1").expectSuccess();
            release.awaitSettled();
            try (var started = new ApplicationClient(namespace, Orders.NAME, "", directory)) {
                client = started;
                leader = client.awaitResponder(_ -> true);
                client.takeTraffic("installation");
                steps.run();
            } catch (AssertionError | RuntimeException e) {
                softly.fail(e.getMessage(), e);
            }
            softly.assertAll();
        });
    }

    private void plannedChangesFailNoRequest() throws IOException {
        for (int round = 0; round < Cluster.ROUNDS; round++) {
            var version = leader.version().equals("1") ? "2" : "1";
            release.deploy(version).expectSuccess();
            expectNoFailure("rollout", version);
            namespace.drain(namespace.pod(leader.pod()).node(), Orders.SELECTOR);
            expectNoFailure("drain", version);
            namespace.kubectl("delete", "pod", leader.pod(), "--wait=false");
            expectNoFailure("pod deletion", version);
            release.stepDown(leader.term());
            expectNoFailure("step-down", version);
        }
    }

    private void expectNoFailure(String change, String version) throws IOException {
        var former = leader.pod();
        var traffic = awaitNewLeader(
                change, next -> !next.pod().equals(former) && next.version().equals(version));
        softly.assertThat(traffic.failures())
                .as("failed requests in the %s", change)
                .isEmpty();
        softly.assertThat(traffic.onReusedConnections().responders())
                .as("replicas that served reused connections in the %s", change)
                .extracting(Responder::pod)
                .contains(former, leader.pod());
    }

    /** Some requests are always in progress, and they must fail instead of being sent again. */
    private void killFailsOnlyRequestsInProgress() throws IOException {
        long deadSince =
                CLUSTER.kill(namespace.pod(leader.pod()), "APPLICATION_VERSION").toEpochMilli();

        var failures = awaitNewLeader("application killed", _ -> true).failures();
        softly.assertThat(failures)
                .as("failed requests after the kill")
                .isNotEmpty()
                .allMatch(request -> request.status() == 502, "sent to the application")
                .allMatch(request -> request.sentMillis() <= deadSince, "sent by " + deadSince);
    }

    private void crashingReleaseIsRolledBack() throws IOException {
        var goodVersion = leader.version();

        var upgrade = release.deploy("crashing");

        assertThat(upgrade.succeeded()).as(upgrade.combinedOutput()).isFalse();
        assertThat(upgrade.err()).contains("rolled back", "post-upgrade");
        var traffic = awaitNewLeader("crashing release", next -> next.version().equals(goodVersion));
        assertThat(traffic.responders()).extracting(Responder::version).contains("crashing");
    }

    /** A leader that stops gracefully waits a minute for a successor, so no replacement pod may ever be created. */
    private void groupStopsInSecondsAndStartsAgain() throws IOException {
        var formerPods = podNames();

        release.stopGroup();

        await("all pods have stopped").atMost(Duration.ofSeconds(15)).until(() -> {
            var pods = podNames();
            softly.assertThat(pods).as("pods during the stop").isSubsetOf(formerPods);
            return pods.isEmpty();
        });
        client.awaitOneSecondOf(Request::failed);

        namespace.kubectl("scale", "deployment", Orders.NAME, "--replicas=1");

        client.awaitResponder(next -> next.term() > leader.term());
    }

    private List<String> podNames() {
        return namespace.pods(Orders.SELECTOR).stream().map(Pod::name).toList();
    }

    /** Returns all requests since the previous change, up to a second after the last old pod has disappeared. */
    private Traffic awaitNewLeader(String change, Predicate<Responder> expected) throws IOException {
        long formerTerm = leader.term();
        var successor = expected.and(next -> next.term() > formerTerm);
        client.awaitResponder(successor);
        release.awaitSettled();
        leader = client.awaitResponder(successor);
        var traffic = client.takeTraffic(change);
        softly.assertThat(traffic.responders())
                .as("the term header in the %s", change)
                .allMatch(responder -> responder.termHeader().equals(Long.toString(responder.term())));
        return traffic;
    }
}
