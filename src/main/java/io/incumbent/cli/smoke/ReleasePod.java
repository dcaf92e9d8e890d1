package io.incumbent.cli.smoke;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.platform.logging.LogText;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A pod of the release, as the Kubernetes API describes it. */
record ReleasePod(JsonNode json) {

    /** The reasons for waiting that are not errors. The reason is empty for a container that is not waiting. */
    private static final Set<String> HARMLESS_REASONS = Set.of("", "ContainerCreating", "PodInitializing");

    String name() {
        return json.at("/metadata/name").asText();
    }

    String uid() {
        return json.at("/metadata/uid").asText();
    }

    Instant createdAt() {
        return Instant.parse(json.at("/metadata/creationTimestamp").asText());
    }

    /** Returns the revision of the Deployment or StatefulSet that the pod was created from. */
    String revision() {
        var labels = json.at("/metadata/labels");
        return labels.path("pod-template-hash")
                .asText(labels.path("controller-revision-hash").asText());
    }

    boolean isTerminating() {
        return json.path("metadata").hasNonNull("deletionTimestamp");
    }

    /** Returns whether the pod will never run again, for example because its node evicted it. */
    boolean hasEnded() {
        return Set.of("Failed", "Succeeded").contains(json.at("/status/phase").asText());
    }

    /** @throws IOException if the pod has no address yet */
    URI url(int port, String path) throws IOException {
        var address = json.at("/status/podIP").asText();
        if (address.isEmpty()) {
            var conditions = json.at("/status/conditions").findValuesAsText("message");
            throw new IOException(LogText.excerpt("it has not started. " + String.join(" ", conditions)));
        }
        return URI.create("http://" + (address.contains(":") ? "[" + address + "]" : address) + ":" + port + path);
    }

    int restarts() {
        return countRestarts(containers());
    }

    /** Incumbent runs in the pod's only regular container. The application's other containers are sidecars. */
    int instanceRestarts() {
        return countRestarts(json.at("/status/containerStatuses").valueStream());
    }

    private static int countRestarts(Stream<JsonNode> containers) {
        return containers
                .mapToInt(container -> container.path("restartCount").asInt())
                .sum();
    }

    /** Describes how a container that has been restarted ended. */
    Optional<String> lastExit() {
        return containers()
                .filter(container -> container.path("lastState").has("terminated"))
                .map(container -> "container " + container.path("name").asText() + " exited with code "
                        + container.at("/lastState/terminated/exitCode").asInt())
                .findFirst();
    }

    Optional<String> unreadyContainer() {
        return containers()
                .filter(container -> !container.path("ready").asBoolean())
                .map(container -> container.path("name").asText())
                .findFirst();
    }

    /** Describes a container that has crashed or cannot be started. */
    Optional<String> containerError() {
        return containers().flatMap(container -> errorOf(container).stream()).findFirst();
    }

    private static Optional<String> errorOf(JsonNode container) {
        var subject = "container " + container.path("name").asText();
        int exitCode = container.at("/state/terminated/exitCode").asInt();
        if (exitCode != 0) {
            return Optional.of(subject + " exited with code " + exitCode);
        }
        var waiting = container.at("/state/waiting");
        return Optional.of(waiting.path("reason").asText())
                .filter(reason -> !HARMLESS_REASONS.contains(reason))
                .map(reason -> subject + " is in " + reason + " ("
                        + LogText.excerpt(waiting.path("message").asText()) + ")");
    }

    private Stream<JsonNode> containers() {
        return Stream.of("/status/initContainerStatuses", "/status/containerStatuses")
                .flatMap(path -> json.at(path).valueStream());
    }
}
