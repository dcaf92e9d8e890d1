package io.incumbent.cli.smoke;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;

/**
 * The progress of a Deployment or StatefulSet toward its current pod template.
 *
 * @param newPods the pods that have the current template and are not terminating
 * @param complete whether all new pods exist and no other pod is left
 */
record Rollout(int replicas, List<ReleasePod> newPods, boolean complete) {

    private static final String APPS = "/apis/apps";
    private static final String REVISION = "/metadata/annotations/deployment.kubernetes.io~1revision";

    /** @throws IOException also if the controller has not started the rollout yet */
    static Rollout read(KubernetesApi api, String selector) throws IOException, SmokeTestFailure {
        var deployments = api.list(APPS, "deployments", selector);
        var workloads = deployments.isEmpty() ? api.list(APPS, "statefulsets", selector) : deployments;
        if (workloads.size() != 1) {
            throw new SmokeTestFailure("expected one Deployment or StatefulSet with the labels " + selector
                    + ", but found " + workloads.size() + ". Add Incumbent to exactly one workload of the release.");
        }
        var workload = workloads.getFirst();
        int replicas = workload.at("/spec/replicas").asInt(1);
        if (replicas == 0) {
            return new Rollout(0, List.of(), true);
        }
        boolean controllerIsBehind = workload.at("/status/observedGeneration").asLong()
                < workload.at("/metadata/generation").asLong();
        // With the Recreate strategy, a Deployment reports its old revision until it has an updated replica.
        if (controllerIsBehind || workload.at("/status/updatedReplicas").asInt() == 0) {
            throw new IOException(workload.at("/metadata/name").asText() + " has no pod of the new version."
                    + " Check its events and its update strategy, and whether it is paused.");
        }
        var revision = deployments.isEmpty()
                ? workload.at("/status/updateRevision").asText()
                : templateHash(workload, api.list(APPS, "replicasets", selector));
        var pods = api.list("/api", "pods", selector).stream()
                .map(ReleasePod::new)
                .filter(pod -> !pod.hasEnded())
                .toList();
        var newPods = pods.stream()
                .filter(pod -> pod.revision().equals(revision) && !pod.isTerminating())
                .toList();
        return new Rollout(replicas, newPods, newPods.size() >= replicas && newPods.size() == pods.size());
    }

    private static String templateHash(JsonNode deployment, List<JsonNode> replicaSets) throws IOException {
        var uid = deployment.at("/metadata/uid").asText();
        return replicaSets.stream()
                .filter(set -> set.at("/metadata/ownerReferences")
                        .findValuesAsText("uid")
                        .contains(uid))
                .filter(set -> set.at(REVISION).equals(deployment.at(REVISION)))
                .map(set -> set.at("/metadata/labels/pod-template-hash").asText())
                .findFirst()
                .orElseThrow(() -> new IOException("the Deployment has no ReplicaSet for its current revision"));
    }
}
