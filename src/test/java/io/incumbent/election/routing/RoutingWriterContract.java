package io.incumbent.election.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.election.Term;
import io.incumbent.platform.kubernetes.ApiException;
import io.incumbent.platform.kubernetes.KubernetesFailure;
import io.incumbent.platform.logging.LogCapture;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The contract tests for both routing writers. Subclasses run them against a fake or a real Kubernetes API. */
abstract class RoutingWriterContract {

    private static final String SLICE_NAME = "web-leader-ipv4";

    abstract TestNamespace api();

    private EndpointSliceWriter sliceWriter(PausableLeadership leadership, PodIdentity pod, String... addresses) {
        return new EndpointSliceWriter(
                api().client(),
                leadership,
                Arrays.stream(AddressFamily.values())
                        .map(family -> new LeaderSlice(
                                "web",
                                family,
                                pod,
                                "node-1",
                                family.firstAddress(List.of(addresses)),
                                SlicePort.http(8080)))
                        .toList(),
                false);
    }

    PodLabelWriter labelWriter(PausableLeadership leadership, PodIdentity pod) {
        return new PodLabelWriter(api().client(), leadership, pod, TestNamespace.POD_SELECTOR);
    }

    private String addresses(String slice) {
        var addresses = new StringBuilder();
        api().find("endpointslices", slice)
                .orElseThrow()
                .path("endpoints")
                .forEach(endpoint -> endpoint.path("addresses").forEach(address -> addresses.append(address.asText())));
        return addresses.toString();
    }

    private String resourceVersion(String resourceType, String name) {
        return api().find(resourceType, name)
                .orElseThrow()
                .path("metadata")
                .path("resourceVersion")
                .asText();
    }

    boolean hasLeaderLabel(PodIdentity pod) {
        return api().find("pods", pod.name())
                .orElseThrow()
                .path("metadata")
                .path("labels")
                .path(PodLabelWriter.LABEL)
                .asText()
                .equals("leader");
    }

    @Test
    void leaderIsOnlyEndpointOfService() throws Exception {
        var first = api().createPod("a");
        var second = api().createPod("b");

        sliceWriter(new PausableLeadership(5), first, "198.18.1.1").write(new Term(5));
        var created = api().find("endpointslices", SLICE_NAME).orElseThrow();
        sliceWriter(new PausableLeadership(6), second, "198.18.1.2").write(new Term(6));

        assertThat(ownerUids(created)).containsExactly(first.uid());
        assertThat(toTextMap(created.path("metadata").path("labels")))
                .containsEntry("kubernetes.io/service-name", "web")
                .containsEntry("endpointslice.kubernetes.io/managed-by", "incumbent.io");
        assertThat(created.path("endpoints")
                        .path(0)
                        .path("targetRef")
                        .path("uid")
                        .asText())
                .isEqualTo(first.uid());
        assertThat(addresses(SLICE_NAME)).isEqualTo("198.18.1.2");
        assertThat(LeaderSlice.termOf(api().find("endpointslices", SLICE_NAME).orElseThrow()))
                .contains(new Term(6));
    }

    /** Kubernetes deletes the slice when its last owner is deleted. */
    @Test
    void standbyAddsItselfAsSliceOwner() throws Exception {
        var first = api().createPod("a");
        var second = api().createPod("b");
        sliceWriter(new PausableLeadership(5), first, "198.18.1.1").write(new Term(5));

        var standby = sliceWriter(new PausableLeadership(6), second, "198.18.1.2");
        standby.prepareAsStandby();
        var version = resourceVersion("endpointslices", SLICE_NAME);
        standby.prepareAsStandby();

        assertThat(resourceVersion("endpointslices", SLICE_NAME)).isEqualTo(version);
        assertThat(ownerUids(api().find("endpointslices", SLICE_NAME).orElseThrow()))
                .containsExactly(first.uid(), second.uid());
        assertThat(addresses(SLICE_NAME)).isEqualTo("198.18.1.1");
    }

    private static List<String> ownerUids(JsonNode slice) {
        return slice.path("metadata").path("ownerReferences").findValuesAsText("uid");
    }

    @Test
    void doesNotRewriteUpToDateSlice() throws Exception {
        var writer = sliceWriter(new PausableLeadership(5), api().createPod("a"), "198.18.1.1");
        writer.write(new Term(5));
        var before = resourceVersion("endpointslices", SLICE_NAME);

        writer.write(new Term(5));

        assertThat(resourceVersion("endpointslices", SLICE_NAME)).isEqualTo(before);
    }

    @Test
    void pausedLeaderCannotOverwriteSuccessorSlice() throws Exception {
        var formerLeader = new PausableLeadership(5);
        var paused = sliceWriter(formerLeader, api().createPod("a"), "198.18.1.1");
        var successor = sliceWriter(new PausableLeadership(6), api().createPod("b"), "198.18.1.2");
        paused.write(new Term(5));
        api().edit("endpointslices", SLICE_NAME, slice -> slice.putArray("endpoints"));

        formerLeader.pauseAfterNextTermRead(() -> successor.write(new Term(6)));

        assertFails(() -> paused.write(new Term(5)), KubernetesFailure.CONFLICT);
        assertFails(() -> paused.write(new Term(5)), KubernetesFailure.TERM_UNCONFIRMED);
        assertThat(addresses(SLICE_NAME)).isEqualTo("198.18.1.2");
    }

    @Test
    void concurrentSliceCreationFailsWithConflict() throws Exception {
        var formerLeader = new PausableLeadership(5);
        var successor = sliceWriter(new PausableLeadership(6), api().createPod("b"), "198.18.1.2");

        formerLeader.pauseAfterNextTermRead(() -> successor.write(new Term(6)));

        assertFails(
                () -> sliceWriter(formerLeader, api().createPod("a"), "198.18.1.1")
                        .write(new Term(5)),
                KubernetesFailure.CONFLICT);
        assertThat(addresses(SLICE_NAME)).isEqualTo("198.18.1.2");
    }

    @Test
    void recreatesDeletedSlice() throws Exception {
        var writer = sliceWriter(new PausableLeadership(5), api().createPod("a"), "198.18.1.1");
        writer.write(new Term(5));
        api().delete("endpointslices", SLICE_NAME);

        writer.write(new Term(5));

        assertThat(addresses(SLICE_NAME)).isEqualTo("198.18.1.1");
    }

    /** A slice can contain an unknown term after PostgreSQL is restored from a backup, or after a manual edit. */
    @Test
    void overwritesInvalidTermAfterVerifyingLeadership() throws Exception {
        var leadership = new PausableLeadership(5);
        var writer = sliceWriter(leadership, api().createPod("a"), "198.18.1.1");
        writer.write(new Term(5));
        for (var invalidTerm : List.of("900", "seven", "99999999999999999999")) {
            api().edit(
                            "endpointslices",
                            SLICE_NAME,
                            slice -> slice.withObject("/metadata/annotations")
                                    .put(LeaderSlice.TERM_ANNOTATION, invalidTerm));
            leadership.setConfirmed(false);
            assertFails(() -> writer.write(new Term(5)), KubernetesFailure.TERM_UNCONFIRMED);

            leadership.setConfirmed(true);
            try (var log = new LogCapture(EndpointSliceWriter.class)) {
                writer.write(new Term(5));
                writer.write(new Term(5));

                assertThat(log.lines())
                        .singleElement()
                        .asString()
                        .startsWith("WARN")
                        .contains("found='" + invalidTerm + "' term=5");
            }
            assertThat(LeaderSlice.termOf(
                            api().find("endpointslices", SLICE_NAME).orElseThrow()))
                    .contains(new Term(5));
        }
    }

    @Test
    void clearsSliceOfUnusedAddressFamily() throws Exception {
        sliceWriter(new PausableLeadership(5), api().createPod("a"), "198.18.1.1", "2001:db8::1")
                .write(new Term(5));
        assertThat(addresses("web-leader-ipv6")).isEqualTo("2001:db8::1");
        var successor = sliceWriter(new PausableLeadership(6), api().createPod("b"), "198.18.1.2");

        successor.write(new Term(6));
        var versionAfterClearing = resourceVersion("endpointslices", "web-leader-ipv6");
        successor.write(new Term(6));

        assertThat(addresses("web-leader-ipv6")).isEmpty();
        assertThat(resourceVersion("endpointslices", "web-leader-ipv6")).isEqualTo(versionAfterClearing);
    }

    @Test
    void withdrawRemovesOnlyOwnEndpoint() throws Exception {
        var formerLeader = sliceWriter(new PausableLeadership(5), api().createPod("a"), "198.18.1.1");
        formerLeader.write(new Term(5));
        assertThat(formerLeader.routesToThisPod()).isTrue();
        formerLeader.withdraw();
        assertThat(formerLeader.routesToThisPod()).isFalse();

        sliceWriter(new PausableLeadership(6), api().createPod("b"), "198.18.1.2")
                .write(new Term(6));
        formerLeader.withdraw();

        assertThat(addresses(SLICE_NAME)).isEqualTo("198.18.1.2");
    }

    @Test
    void labelsOnlyLeaderPod() throws Exception {
        var first = api().createPod("a");
        var second = api().createPod("b");
        labelWriter(new PausableLeadership(5), first).write(new Term(5));
        assertThat(hasLeaderLabel(first)).isTrue();

        var writer = labelWriter(new PausableLeadership(6), second);
        writer.write(new Term(6));
        var before = resourceVersion("pods", "b");
        writer.write(new Term(6));

        assertThat(hasLeaderLabel(first)).isFalse();
        assertThat(hasLeaderLabel(second)).isTrue();
        assertThat(resourceVersion("pods", "b")).isEqualTo(before);
    }

    @Test
    void pausedLeaderCannotRemoveSuccessorLabel() throws Exception {
        var first = api().createPod("a");
        var second = api().createPod("b");
        var successor = labelWriter(new PausableLeadership(6), second);
        var formerLeader = new PausableLeadership(5);
        var paused = labelWriter(formerLeader, first);
        paused.write(new Term(5));
        api().edit("pods", "b", pod -> pod.withObject("/metadata/labels").put(PodLabelWriter.LABEL, "leader"));

        formerLeader.pauseAfterNextTermRead(() -> successor.write(new Term(6)));

        assertFails(() -> paused.write(new Term(5)), KubernetesFailure.CONFLICT);
        assertThat(hasLeaderLabel(second)).isTrue();
        assertThat(hasLeaderLabel(first)).isFalse();
    }

    @Test
    void formerLeaderRemovesItsStaleLabel() throws Exception {
        var first = api().createPod("a");
        var second = api().createPod("b");
        var formerLeader = new PausableLeadership(5);

        formerLeader.pauseAfterNextTermRead(
                () -> labelWriter(new PausableLeadership(6), second).write(new Term(6)));
        labelWriter(formerLeader, first).write(new Term(5));

        assertThat(hasLeaderLabel(first)).isFalse();
        assertThat(hasLeaderLabel(second)).isTrue();
    }

    @Test
    void withdrawRemovesOnlyOwnLabel() throws Exception {
        var first = api().createPod("a");
        var second = api().createPod("b");
        var formerLeader = labelWriter(new PausableLeadership(5), first);
        formerLeader.write(new Term(5));
        formerLeader.withdraw();
        assertThat(formerLeader.routesToThisPod()).isFalse();

        labelWriter(new PausableLeadership(6), second).write(new Term(6));
        formerLeader.withdraw();

        assertThat(hasLeaderLabel(second)).isTrue();
    }

    /** A StatefulSet reuses the pod name, while the old process may still be running on a partitioned node. */
    @Test
    void deletedPodDoesNotLabelReplacementWithSameName() {
        var formerLeader = labelWriter(new PausableLeadership(5), api().createPod("a"));
        api().delete("pods", "a");
        var next = api().createPod("a");

        assertFails(() -> formerLeader.write(new Term(5)), KubernetesFailure.OBJECT_MISSING);
        assertThat(hasLeaderLabel(next)).isFalse();
    }

    @FunctionalInterface
    interface Write {
        void run() throws Exception;
    }

    static void assertFails(Write write, KubernetesFailure kind) {
        assertThatThrownBy(write::run)
                .isInstanceOfSatisfying(
                        ApiException.class,
                        e -> assertThat(e.kind()).as(e.getMessage()).isEqualTo(kind));
    }

    private static Map<String, String> toTextMap(JsonNode object) {
        var values = new TreeMap<String, String>();
        object.properties()
                .forEach(field -> values.put(field.getKey(), field.getValue().asText()));
        return values;
    }
}
