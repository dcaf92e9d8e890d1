package io.incumbent.cli.smoke;

import static io.incumbent.cli.smoke.FakeRelease.NOW;
import static io.incumbent.cli.smoke.FakeRelease.READY;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.cli.http.HttpConnector;
import io.incumbent.election.routing.TestApiServer;
import io.incumbent.platform.kubernetes.ServiceAccount;
import io.incumbent.stores.NeedsServers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Polls a fake release in virtual time, with a stable time of 30 seconds. */
@NeedsServers
@SuppressWarnings("NullAway.Init") // The fields are set before each test.
@Extended
class UpgradeCheckTest {

    @TempDir
    Path directory;

    private FakeRelease release;
    private UpgradeCheck check;
    private long now;

    @BeforeEach
    void start() throws Exception {
        release = new FakeRelease(directory);
        var settings = new SmokeTestSettings(release.environment("30s"));
        var timeout = Duration.ofMinutes(1);
        var kubernetes = KubernetesApi.of(settings, new ServiceAccount(directory), timeout);
        check = new UpgradeCheck(settings, kubernetes, new HttpConnector(timeout, Optional.empty()), () -> now);
    }

    @AfterEach
    void stop() {
        release.close();
    }

    @Test
    void waitsWhileOldPodIsTheLeader() throws Exception {
        release.putPod("a", "'pod-template-hash': 'v1'", READY);
        release.elect("a");
        assertThat(observe()).startsWith("waiting").contains("another pod is the leader of term 1");
        release.terminate("a");
        assertThat(observe()).startsWith("waiting");

        release.elect("b");

        assertThat(observe()).startsWith("passed").contains("pod b, term 2");
    }

    @Test
    void waitsUntilControllerHasStartedRollout() throws Exception {
        release.elect("a");
        for (var status : List.of("'observedGeneration': 1, 'updatedReplicas': 2", "'observedGeneration': 2")) {
            release.putWorkload("deployments", 2, status);
            assertThat(pollAfter(30)).startsWith("waiting: orders has no pod of the new version");
        }
    }

    @Test
    void identifiesNewPodsOfStatefulSet() throws Exception {
        release.api.delete("deployments", "orders");
        release.putWorkload("statefulsets", 2, "'observedGeneration': 2, 'updatedReplicas': 1, 'updateRevision': 's2'");
        release.putPod("a", "'controller-revision-hash': 's1'", READY);
        release.putPod("b", "'controller-revision-hash': 's2'", READY);
        release.elect("a");
        assertThat(observe()).startsWith("waiting");

        release.elect("b");

        assertThat(observe()).startsWith("passed");
    }

    @Test
    void failsEarlyIfNoNewPodCanStart() throws Exception {
        release.putNewPods("'state': {'waiting': {'reason': 'ImagePullBackOff'}}");
        release.responding = false;

        assertThat(observe()).startsWith("failed").contains("container orders is in ImagePullBackOff");
    }

    @Test
    void neverPassesIfApplicationDoesNotAttach() throws Exception {
        release.putNewPods("'ready': false");
        release.attached = false;
        release.elect("zone-b");

        assertThat(observe()).startsWith("waiting").contains("has attached");
    }

    @Test
    void failsEarlyIfWorkCrashesTwiceBetweenPolls() throws Exception {
        assertThat(pollAfter(0)).startsWith("waiting");
        release.crash("a");
        release.crash("b");

        assertThat(pollAfter(1)).startsWith("failed").contains("the work failed in pod b");
    }

    @Test
    void failureThatEndsItsContainerCountsOnce() {
        assertThat(pollAfter(0)).startsWith("waiting");
        release.crash("a");
        assertThat(pollAfter(1)).startsWith("waiting");
        release.restartInstance("a");
        assertThat(pollAfter(1)).startsWith("waiting");

        release.crash("a");
        release.restartInstance("a"); // No poll has seen the failure count.

        assertThat(pollAfter(1)).startsWith("failed").contains("in pod a, container main exited with code 3");
    }

    @Test
    void restartsOfAStandbysSidecarAreNoFailures() throws Exception {
        assertThat(pollAfter(0)).startsWith("waiting");
        release.putNewPods(READY + ", 'restartCount': 3");
        assertThat(pollAfter(1)).startsWith("waiting");
        release.elect("a");

        assertThat(observe()).startsWith("passed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"term", "leader", "leader.term", "asOf", "work", "work.state", "work.failureCount"})
    void failsIfAFieldIsMissing(String field) {
        release.elect("a");
        release.omittedField = "/" + field.replace('.', '/');

        assertThat(pollAfter(0)).startsWith("failed").contains("no valid field " + field + ". ");
    }

    @Test
    void failsEarlyIfApplicationWithoutSessionKeepsRestarting() throws Exception {
        release.elect("a");
        assertThat(pollAfter(0)).startsWith("waiting");
        release.putNewPods(READY + ", 'restartCount': 1");
        assertThat(pollAfter(30)).startsWith("waiting");
        release.putNewPods(READY + ", 'restartCount': 2");

        assertThat(pollAfter(1)).startsWith("failed").contains("in pod a");
    }

    @Test
    void failsIfLeaderStaysUnhealthy() throws Exception {
        release.elect("a");
        release.workState = "failed";

        assertThat(observe()).startsWith("failed").contains("its health check fails");
    }

    @Test
    void ignoresEarlierFailuresOfUnchangedPods() throws Exception {
        release.crash("a");
        release.crash("b");
        release.elect("a");

        assertThat(observe()).startsWith("passed");
    }

    @Test
    void plannedChangesRestartTheStableTime() throws Exception {
        release.elect("b");
        assertThat(pollAfter(0)).startsWith("waiting");
        release.terminate("a");
        release.crash("a");
        release.elect("b");

        assertThat(pollAfter(20)).startsWith("waiting").doesNotContain("failure");
        assertThat(pollAfter(29)).startsWith("waiting");
        assertThat(pollAfter(1)).startsWith("passed");
    }

    @Test
    void failedRequestsDoNotRestartTheStableTime() throws Exception {
        release.elect("a");
        assertThat(pollAfter(0)).startsWith("waiting");
        release.api.injectFaults(TestApiServer.status(503, "restarting"), TestApiServer.status(403, "forbidden"));
        release.responding = false;
        for (var error : List.of("HTTP 503", "HTTP 403", "HTTP 502")) {
            assertThat(pollAfter(20)).startsWith("waiting").contains(error);
        }
        release.responding = true;

        assertThat(pollAfter(1)).startsWith("passed");
    }

    @Test
    void checksOnlyStandbysIfLeaderIsInAnotherRelease() throws Exception {
        release.podsCreatedAt = NOW.minus(Duration.ofHours(1));
        release.putNewPods(READY);
        release.crash("a");
        release.elect("zone-b");

        assertThat(observe()).startsWith("passed").contains("work was not tested");
    }

    @Test
    void failsIfAnotherReleaseTookOverFromFailedWork() throws Exception {
        release.crash("a");
        release.elect("zone-b");

        assertThat(observe()).startsWith("failed").contains("another release took over");
    }

    @Test
    void failsWithoutWorkload() throws Exception {
        release.api.delete("deployments", "orders");

        assertThat(observe()).startsWith("failed").contains("app=orders, but found 0");
    }

    @Test
    void commandValidatesStableTimeAndPassesWithZeroReplicas() throws Exception {
        release.putWorkload("deployments", 0, "");

        assertThat(runCommand("30s")).startsWith("0 passed: upgrade: the workload is scaled to zero");
        assertThat(runCommand("60s")).startsWith("2 ").contains("must be shorter than SMOKE_TEST_TIMEOUT");
    }

    private String runCommand(String stableTime) {
        return SmokeTestCommandTest.execute("upgrade", release.environment(stableTime), directory);
    }

    /** Returns the verdict after the release has stayed in its current state for 30 seconds. */
    private String observe() {
        assertThat(pollAfter(0)).startsWith("waiting");
        return pollAfter(30);
    }

    private String pollAfter(int seconds) {
        now += Duration.ofSeconds(seconds).toNanos();
        try {
            return "passed: " + check.run();
        } catch (IOException e) {
            return "waiting: " + e.getMessage();
        } catch (SmokeTestFailure e) {
            return "failed: " + e.getMessage();
        }
    }
}
