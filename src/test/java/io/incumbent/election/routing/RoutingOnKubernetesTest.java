package io.incumbent.election.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.election.Term;
import io.incumbent.kubernetes.Cluster;
import io.incumbent.kubernetes.NeedsCluster;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.kubernetes.KubernetesFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the writer contract against a real API server. Also tests RBAC and tokens, which the fake cannot cover. */
@Timeout(600)
@NeedsCluster
class RoutingOnKubernetesTest extends RoutingWriterContract {

    private static ClusterNamespace cluster;

    @BeforeAll
    static void createNamespace(@TempDir Path directory) throws Exception {
        cluster = ClusterNamespace.create(directory);
    }

    @AfterAll
    static void deleteNamespace() {
        cluster.close();
    }

    @AfterEach
    void deletePodsAndSlices() {
        cluster.kubectl().kubectl("delete", "pods,endpointslices", "--all", "--force", "--grace-period=0");
    }

    @Override
    TestNamespace api() {
        return cluster;
    }

    private static PodLabelWriter writer(ClusterNamespace cluster) {
        return new PodLabelWriter(
                cluster.client(), new PausableLeadership(5), cluster.createPod("a"), TestNamespace.POD_SELECTOR);
    }

    /** Waits until the write fails, because an RBAC change takes a moment to apply. */
    private static void awaitFailure(RoutingWriterContract.Write write, KubernetesFailure kind) {
        Cluster.await(kind.code())
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> RoutingWriterContract.assertFails(write, kind));
    }

    @Test
    void reportsMissingRbacRule(@TempDir Path directory) throws Exception {
        try (var isolated = ClusterNamespace.create(directory)) {
            var writer = writer(isolated);
            isolated.kubectl()
                    .apply(ClusterNamespace.ROLE_MANIFEST.replace("verbs: [get, list, patch]", "verbs: [get, list]"));

            awaitFailure(
                    () -> {
                        // If an earlier attempt has set the label, the writer would have nothing to patch.
                        isolated.kubectl().kubectl("label", "pod", "a", PodLabelWriter.LABEL + "-");
                        writer.write(new Term(5));
                    },
                    KubernetesFailure.RIGHTS_MISSING);

            assertThatThrownBy(() -> writer.write(new Term(5)))
                    .hasMessageContaining("apiGroups: [\"\"], resources: [pods], verbs: [patch]");
        }
    }

    /**
     * Simulates token expiry by binding the token to a Secret and deleting the Secret. Waiting for the token to expire
     * would take at least ten minutes.
     */
    @Test
    void reloadsMountedTokenAfterRejection() throws Exception {
        var writer = writer(cluster);
        cluster.kubectl().kubectl("create", "secret", "generic", "owner");
        cluster.mountToken(cluster.createToken("--bound-object-kind=Secret", "--bound-object-name=owner"));
        writer.prepareAsStandby();
        cluster.kubectl().kubectl("delete", "secret", "owner");
        awaitFailure(writer::prepareAsStandby, KubernetesFailure.TOKEN_REFUSED);

        cluster.mountToken(cluster.createToken());

        writer.write(new Term(5));
        assertThat(writer.routesToThisPod()).isTrue();
    }

    /**
     * Without garbage collection, the slice would remain after a switch to another routing mode, and the Service would
     * route to a pod that no longer exists.
     */
    @Test
    void sliceIsGarbageCollectedWithLeaderPod() throws Exception {
        var slice = new LeaderSlice(
                "web",
                AddressFamily.IPv4,
                cluster.createPod("a"),
                "node",
                Optional.of("198.18.1.1"),
                SlicePort.http(8080));
        new EndpointSliceWriter(cluster.client(), new PausableLeadership(5), List.of(slice), false).write(new Term(5));
        assertThat(cluster.find("endpointslices", slice.name())).isPresent();

        cluster.delete("pods", "a");

        Cluster.await("the slice is deleted")
                .atMost(Duration.ofMinutes(2))
                .until(() -> cluster.find("endpointslices", slice.name()).isEmpty());
    }

    @Test
    void recordsLeadershipChangesAsPodEvents() {
        var pod = cluster.createPod("a");
        var recorder =
                new EventRecorder(cluster.client(), pod, Identities.registered("orders", "a-1c9e04ab", "a", "1.0"));

        recorder.recordGained(new Term(5));
        recorder.recordLost(new Term(5));

        Cluster.await("both events")
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(cluster.kubectl().kubectl("events", "--for=pod/a"))
                        .contains("LeadershipGained", "LeadershipLost", "a-1c9e04ab", "orders", "term 5"));
    }
}
