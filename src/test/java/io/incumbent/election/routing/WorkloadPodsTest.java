package io.incumbent.election.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.stores.NeedsServers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsServers
class WorkloadPodsTest {

    private static final String WITH_INCUMBENT = ", 'incumbent.io/routing': 'label'";

    @AutoClose
    private final TestApiServer api;

    private final WorkloadPods pods;

    WorkloadPodsTest(@TempDir Path directory) throws Exception {
        api = TestApiServer.start(directory);
        pods = new WorkloadPods(api.client(), new PodIdentity(api.name(), "self", "self"), "app=orders");
    }

    @Test
    void listsOnlyTheDeploymentsOwnPodsThatMayStillWork() throws Exception {
        put("self", "ReplicaSet/orders-new", hash("new") + WITH_INCUMBENT, "Running");
        put("previous-release", "ReplicaSet/orders-mid", hash("mid") + WITH_INCUMBENT, "Running");
        put("running", "ReplicaSet/orders-old", hash("old"), "Running");
        put("pending", "ReplicaSet/orders-old", hash("old"), "Pending");
        put("evicted", "ReplicaSet/orders-old", hash("old"), "Failed");
        put("other-deployment", "ReplicaSet/orders-worker-old", hash("old"), "Running");
        put("job", "Job/orders", "", "Running");

        assertThat(pods.withoutIncumbent()).containsExactly("pending", "running");
    }

    @Test
    void listsThePodsOfAStatefulSet() throws Exception {
        put("self", "StatefulSet/orders", WITH_INCUMBENT, "Running");
        put("orders-0", "StatefulSet/orders", "", "Running");
        put("orders-cache-0", "StatefulSet/orders-cache", "", "Running");

        assertThat(pods.withoutIncumbent()).containsExactly("orders-0");
    }

    @Test
    void selectorThatMissesThisPodIsAnErrorAndNotAnEmptyWorkload() {
        assertThatThrownBy(pods::withoutIncumbent).hasMessageContaining("incumbent.kubernetes.workload-selector");
    }

    private static String hash(String value) {
        return ", 'pod-template-hash': '" + value + "'";
    }

    private void put(String name, String owner, String labels, String phase) throws IOException {
        var parts = owner.split("/", -1);
        api.put("pods", name, """
                {'metadata': {'name': '%s', 'labels': {'app': 'orders'%s},
                              'ownerReferences': [{'kind': '%s', 'name': '%s', 'controller': true}]},
                 'status': {'phase': '%s'}}""".formatted(name, labels, parts[0], parts[1], phase));
    }
}
