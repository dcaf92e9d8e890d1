package io.incumbent.election.routing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Identifies the pod that this process runs in. The UID is needed because a later pod can reuse the name. */
record PodIdentity(String namespace, String name, String uid) {

    /** @param object a complete pod, or a pod with only its metadata */
    boolean matches(JsonNode object) {
        var metadata = object.path("metadata");
        return metadata.path("name").asText().equals(name)
                && metadata.path("uid").asText().equals(uid);
    }

    ObjectNode reference() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("kind", "Pod")
                .put("namespace", namespace)
                .put("name", name)
                .put("uid", uid);
    }
}
