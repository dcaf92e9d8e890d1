package io.incumbent.election.routing;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.election.routing.RoutingConfig.Mode;
import io.incumbent.platform.kubernetes.ApiException;
import io.incumbent.platform.kubernetes.ApiServer;
import io.incumbent.platform.kubernetes.KubernetesFailure;
import io.incumbent.platform.kubernetes.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the reasons why a Service does not send its traffic to the leader alone. It only reads from the API.
 *
 * @param ownPorts the purpose of each port that Incumbent listens on, except for the proxy's
 */
record ServiceInspector(
        ApiServer api, Mode mode, PodIdentity pod, RoutedService service, Map<Integer, String> ownPorts) {

    private static final String LEADER_LABEL = PodLabelWriter.LABEL + "=" + PodLabelWriter.LEADER;
    private static final String SLICE_CONTROLLER = "endpointslice-controller.k8s.io";

    List<ServiceProblem> inspect(boolean isLeader) throws ApiException, InterruptedException {
        var found = api.get(Resource.SERVICES, service.name());
        if (found.isEmpty()) {
            return List.of(problem("it does not exist in namespace " + pod.namespace() + ". Create it, or correct "
                    + service.key() + "."));
        }
        var selector = found.get().at("/spec/selector");
        var ports = found.get().at("/spec/ports");
        var problems = new ArrayList<>(
                mode == Mode.LABEL ? inspectAgainstOwnPod(selector, ports) : inspectAgainstSlices(ports));
        boolean requiresLeaderLabel =
                selector.path(PodLabelWriter.LABEL).asText().equals(PodLabelWriter.LEADER);
        if (requiresLeaderLabel) {
            // A standby skips this check, because the other pod behind the Service may be the leader.
            if (isLeader) {
                slicesWithOtherPods().forEach(slice -> problems.add(strayEndpoint(slice)));
            }
        } else if (mode == Mode.LABEL) {
            problems.add(problem("it does not follow the leader. Add " + LEADER_LABEL + " to its selector."));
        } else {
            // In EndpointSlice mode, the leader writes its own slice. The selector matters only if it adds other pods.
            slicesWithOtherPods().forEach(slice -> problems.add(explainOtherPods(selector, slice)));
        }
        return List.copyOf(problems);
    }

    /** With label routing, Kubernetes derives the endpoints from the pods, so the Service must match this pod. */
    private List<ServiceProblem> inspectAgainstOwnPod(JsonNode selector, JsonNode ports)
            throws ApiException, InterruptedException {
        var portCheck = new ServicePorts(service, ownPorts);
        var problems = new ArrayList<ServiceProblem>();
        var ownPod = api.get(Resource.PODS, pod.name());
        if (ownPod.isPresent()) {
            for (var port : ports) {
                portCheck.checkAgainstPod(port, ownPod.get()).map(this::problem).ifPresent(problems::add);
            }
            checkSelectsPod(selector, ownPod.get()).map(this::problem).ifPresent(problems::add);
        }
        return problems;
    }

    private List<ServiceProblem> inspectAgainstSlices(JsonNode ports) {
        return ports.valueStream()
                .map(new ServicePorts(service, ownPorts)::checkAgainstSlices)
                .flatMap(Optional::stream)
                .map(this::problem)
                .toList();
    }

    private static Optional<String> checkSelectsPod(JsonNode selector, JsonNode ownPod) {
        var labels = ownPod.at("/metadata/labels");
        var missing = selector.propertyStream()
                .filter(label -> !label.getKey().equals(PodLabelWriter.LABEL))
                .filter(label -> !label.getValue().equals(labels.path(label.getKey())))
                .map(label -> label.getKey() + "=" + label.getValue().asText())
                .toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("its selector does not match this pod, which lacks " + String.join(",", missing)
                        + ". Correct the selector or the pod's labels.");
    }

    /** Explains why a slice contains other pods, for a selector that lacks the leader label. */
    private ServiceProblem explainOtherPods(JsonNode selector, JsonNode slice) {
        if (selector.isEmpty()) {
            return problem(describeLeftover(slice) + " Kubernetes keeps old endpoints when a selector is removed."
                    + " Restore the selector and add " + LEADER_LABEL
                    + " to it, or delete the slice and the Service's Endpoints object.");
        }
        return isFromSelector(slice)
                ? problem("its selector also sends traffic to standbys or other pods. Add " + LEADER_LABEL + " to it.")
                : strayEndpoint(slice);
    }

    private ServiceProblem strayEndpoint(JsonNode slice) {
        var description = isFromSelector(slice)
                ? "its selector matches a pod that is not the leader. Restrict the selector to this workload's pods,"
                        + " and remove " + LEADER_LABEL + " from their template and from former leaders."
                : describeLeftover(slice) + " Delete the slice.";
        return new ServiceProblem(service.name(), description, ServiceProblem.ROLLOUT_GRACE);
    }

    private Stream<JsonNode> slicesWithOtherPods() throws ApiException, InterruptedException {
        try {
            return api.list(Resource.ENDPOINT_SLICES, LeaderSlice.SERVICE_NAME_LABEL + "=" + service.name())
                    .valueStream()
                    .filter(slice -> !isWrittenByLeader(slice))
                    .filter(slice -> slice.path("endpoints").valueStream().anyMatch(this::isOtherReadyPod));
        } catch (ApiException e) {
            if (e.kind() == KubernetesFailure.RIGHTS_MISSING) {
                return Stream.empty(); // The other checks do not need this permission.
            }
            throw e;
        }
    }

    private boolean isWrittenByLeader(JsonNode slice) {
        return mode == Mode.ENDPOINTSLICE
                && Stream.of(AddressFamily.values())
                        .map(family -> LeaderSlice.name(service.name(), family))
                        .anyMatch(slice.at("/metadata/name").asText()::equals);
    }

    private boolean isOtherReadyPod(JsonNode endpoint) {
        return endpoint.at("/conditions/ready").asBoolean(true)
                && !endpoint.at("/targetRef/uid").asText().equals(pod.uid());
    }

    private static boolean isFromSelector(JsonNode slice) {
        return slice.at("/metadata/labels")
                .path(LeaderSlice.MANAGED_BY_LABEL)
                .asText()
                .equals(SLICE_CONTROLLER);
    }

    private static String describeLeftover(JsonNode slice) {
        return "EndpointSlice " + slice.at("/metadata/name").asText() + " sends traffic to pods other than the leader.";
    }

    private ServiceProblem problem(String description) {
        return new ServiceProblem(service.name(), description, ServiceProblem.APPLY_GRACE);
    }
}
