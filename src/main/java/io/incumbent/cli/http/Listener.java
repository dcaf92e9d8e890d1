package io.incumbent.cli.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.platform.logging.LogText;
import java.net.URI;
import java.util.Optional;

/** What listens at a URL, judging by its response to {@code GET /leadership} without a token. */
public sealed interface Listener {

    /** An instance and its response. Only an instance of the expected group may receive a token. */
    record Instance(JsonNode leadership) implements Listener {

        /** Returns false if the instance withheld its details, as it does from a remote caller without a token. */
        public boolean hasDetails() {
            return leadership.has("instance");
        }

        public String id() {
            return leadership.path("instance").asText();
        }

        public String group() {
            return leadership.path("group").asText();
        }
    }

    /** A listener that commands must not use. */
    record Unusable(Kind kind, String reason) implements Listener {}

    enum Kind {
        NO_RESPONSE,
        OTHER_GROUP,
        OTHER_PROGRAM,
        /** Another program, or a reverse proxy in front of an instance, responded with 401 or 403. */
        ACCESS_DENIED,
        /** An instance responded with an error, so its group is unknown. */
        INSTANCE_ERROR
    }

    /** Returns the instance, of any group, that sent a response to {@code GET /leadership}. */
    static Optional<Instance> instance(HttpResult response) {
        var json = response.json();
        boolean isInstance = json.has("role")
                && json.has("trustedForMillis")
                && json.path("group").isTextual();
        return isInstance ? Optional.of(new Instance(json)) : Optional.empty();
    }

    /** Returns the data in a response to {@code GET /q/health/group/instance}, if an instance sent it. */
    static Optional<JsonNode> healthData(HttpResult response) {
        return Optional.of(response.json().at("/checks/0/data")).filter(data -> data.has("trustedForMillis"));
    }

    /** Classifies a response. If no group is expected, an instance of any group is accepted. */
    static Listener of(URI url, HttpResult response, Optional<String> expectedGroup) {
        var found = instance(response);
        if (found.isPresent()) {
            var instance = found.get();
            if (expectedGroup.isEmpty() || expectedGroup.get().equals(instance.group())) {
                return instance;
            }
            return new Unusable(
                    Kind.OTHER_GROUP,
                    ("The instance at %s belongs to group '%s', not '%s'. Specify the instance with --url, or"
                                    + " the group with --group.")
                            .formatted(url, LogText.oneLine(instance.group()), expectedGroup.get()));
        }
        if (response.isIncumbentProblem()) {
            var detail = LogText.oneLine(response.json().path("detail").asText());
            return new Unusable(
                    Kind.INSTANCE_ERROR,
                    "The instance at %s did not report its group (HTTP %d): %s"
                            .formatted(url, response.status(), detail));
        }
        if (response.isAccessDenied()) {
            return new Unusable(
                    Kind.ACCESS_DENIED,
                    ("Cannot verify that %s is an Incumbent instance (HTTP %d), so no token was sent. If it is a"
                                    + " reverse proxy, allow GET /leadership without a token. If it is another"
                                    + " program, set quarkus.http.port to a different port.")
                            .formatted(url, response.status()));
        }
        return new Unusable(
                Kind.OTHER_PROGRAM,
                "Unexpected response from %s (HTTP %s). Check that this is the HTTP API port of an instance."
                        .formatted(url, response.excerpt()));
    }
}
