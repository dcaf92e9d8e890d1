package io.incumbent.election.routing;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Resolves a Service's ports as Kubernetes does, and describes those that lead nowhere or to the wrong process.
 *
 * @param ownPorts the purpose of each port that Incumbent listens on, except for the proxy's
 */
record ServicePorts(RoutedService service, Map<Integer, String> ownPorts) {

    /** Checks a port with EndpointSlice routing, where Kubernetes ignores its {@code targetPort}. */
    Optional<String> checkAgainstSlices(JsonNode port) {
        for (var published : service.ports()) {
            if (matches(port, published.name(), published.protocol())) {
                return checkTarget(port, published.number(), "its entry in incumbent.kubernetes.application-ports");
            }
        }
        var expected = service.ports().stream()
                .map(published -> describe(published.name(), published.protocol()))
                .toList();
        return Optional.of("port " + describe(port) + " has no endpoint, because the leader publishes only "
                + String.join(", ", expected) + ". Change the port's name and protocol to match"
                + (service.forApplication() ? ", or add it to incumbent.kubernetes.application-ports." : "."));
    }

    /** Checks a port with label routing. A named target is looked up in the containers, and then in the sidecars. */
    Optional<String> checkAgainstPod(JsonNode port, JsonNode pod) {
        var target = port.path("targetPort");
        if (!target.isTextual()) {
            return checkTarget(port, target.asInt(port.path("port").asInt()), "its targetPort");
        }
        var sidecars = pod.at("/spec/initContainers")
                .valueStream()
                .filter(container -> container.path("restartPolicy").asText().equals("Always"));
        var resolved = Stream.concat(pod.at("/spec/containers").valueStream(), sidecars)
                .flatMap(container -> container.path("ports").valueStream())
                .filter(candidate -> matches(candidate, target.asText(), protocol(port)))
                .findFirst();
        if (resolved.isEmpty()) {
            return Optional.of("port " + describe(port) + " has no endpoint, because this pod has no container port "
                    + describe(target.asText(), protocol(port)) + ". Set its targetPort to a port number.");
        }
        return checkTarget(port, resolved.get().path("containerPort").asInt(), "its targetPort");
    }

    /** Reports a port that is meant for the application, but leads to one of Incumbent's own ports. */
    private Optional<String> checkTarget(JsonNode port, int target, String setting) {
        if (!service.forApplication() || !protocol(port).equals(SlicePort.TCP)) {
            return Optional.empty();
        }
        return Optional.ofNullable(ownPorts.get(target))
                .map(purpose -> "port " + describe(port) + " exposes Incumbent's " + purpose + " port " + target
                        + " instead of your application. Set " + setting
                        + " to the port number of your application or of the proxy.");
    }

    private static boolean matches(JsonNode port, String name, String protocol) {
        return port.path("name").asText().equals(name) && protocol(port).equals(protocol);
    }

    private static String protocol(JsonNode port) {
        return port.path("protocol").asText(SlicePort.TCP);
    }

    private static String describe(JsonNode port) {
        return describe(port.path("name").asText(), protocol(port));
    }

    private static String describe(String name, String protocol) {
        return (name.isEmpty() ? "<unnamed>" : name) + "/" + protocol;
    }
}
