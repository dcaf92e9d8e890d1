package io.incumbent.election.routing;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.platform.kubernetes.ApiException;
import io.incumbent.platform.kubernetes.ApiServer;
import io.incumbent.platform.kubernetes.KubernetesFailure;
import io.incumbent.platform.kubernetes.Resource;
import java.util.List;
import java.util.Set;

/**
 * Lists the pods of the Deployment or StatefulSet that owns this instance's pod.
 *
 * @param selector the workload's label selector. It can also match other pods, such as the Jobs of the same chart.
 */
record WorkloadPods(ApiServer api, PodIdentity self, String selector) {

    /** The Helm chart and the Kustomize patch add this label to every pod that they add Incumbent to. */
    static final String INCUMBENT_LABEL = "incumbent.io/routing";

    /** A pod that is pending or terminating may still work, and so may one on an unreachable node. */
    private static final Set<String> ENDED_PHASES = Set.of("Succeeded", "Failed");

    /** Returns the names of the pods that do not contain Incumbent and have not ended. */
    List<String> withoutIncumbent() throws ApiException, InterruptedException {
        var pods = api.list(Resource.PODS, selector);
        var ownPod = pods.valueStream()
                .filter(pod -> self.matches(pod) && hasIncumbent(pod))
                .findFirst()
                .orElseThrow(() -> new ApiException(
                        KubernetesFailure.OBJECT_MISSING,
                        "pod " + self.name() + " must match incumbent.kubernetes.workload-selector ('" + selector
                                + "') and have the label " + INCUMBENT_LABEL));
        return pods.valueStream()
                .filter(pod -> !hasIncumbent(pod) && workloadOf(pod).equals(workloadOf(ownPod)))
                .filter(pod -> !ENDED_PHASES.contains(pod.at("/status/phase").asText()))
                .map(pod -> pod.at("/metadata/name").asText())
                .sorted()
                .toList();
    }

    private static boolean hasIncumbent(JsonNode pod) {
        return pod.at("/metadata/labels").has(INCUMBENT_LABEL);
    }

    /** A ReplicaSet is named after its Deployment and its template's hash, so this needs no further permission. */
    private static String workloadOf(JsonNode pod) {
        var suffix = "-" + pod.at("/metadata/labels/pod-template-hash").asText();
        return pod.at("/metadata/ownerReferences")
                .valueStream()
                .filter(owner -> owner.path("controller").asBoolean())
                .map(owner ->
                        owner.path("kind").asText() + "/" + owner.path("name").asText())
                .map(name -> name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name)
                .findFirst()
                .orElse("");
    }
}
