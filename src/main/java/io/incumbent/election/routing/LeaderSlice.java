package io.incumbent.election.routing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.election.Term;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The desired state of one EndpointSlice, with this pod as its only endpoint.
 *
 * @param address this pod's address, or empty if it has none in this family, in which case the slice has no endpoints
 */
record LeaderSlice(
        String service,
        AddressFamily family,
        PodIdentity pod,
        String node,
        Optional<String> address,
        List<SlicePort> ports) {

    static final String TERM_ANNOTATION = "incumbent.io/term";

    static final String MANAGED_BY_LABEL = "endpointslice.kubernetes.io/managed-by";
    static final String SERVICE_NAME_LABEL = "kubernetes.io/service-name";

    private static final Pattern TERM_PATTERN = Pattern.compile("[0-9]{1,18}");

    String name() {
        return name(service, family);
    }

    static String name(String service, AddressFamily family) {
        return service + "-leader-" + family.name().toLowerCase(Locale.ROOT);
    }

    ObjectNode newSlice(Term term) {
        var slice = JsonNodeFactory.instance
                .objectNode()
                .put("apiVersion", "discovery.k8s.io/v1")
                .put("kind", "EndpointSlice")
                .put("addressType", family.name());
        slice.putObject("metadata").put("name", name());
        applyDesiredState(slice, term);
        return slice;
    }

    /**
     * Returns a copy of the slice in the desired state, or empty if it is already up to date. The resource version and
     * all fields that Incumbent does not manage are preserved.
     */
    Optional<ObjectNode> withDesiredState(JsonNode existing, Term term) {
        var before = existing.<ObjectNode>deepCopy();
        if (before.path("endpoints").isNull()) { // The API server returns null for an empty list.
            before.putArray("endpoints");
        }
        var slice = before.deepCopy();
        applyDesiredState(slice, term);
        return slice.equals(before) ? Optional.empty() : Optional.of(slice);
    }

    /** Returns a copy of the slice with this pod added as an owner, or empty if the pod is already an owner. */
    Optional<ObjectNode> withOwner(JsonNode existing) {
        var slice = existing.<ObjectNode>deepCopy();
        addOwner(slice);
        return slice.equals(existing) ? Optional.empty() : Optional.of(slice);
    }

    /**
     * The slice is owned by all pods that can write it, rather than by the Service, so that Kubernetes deletes it
     * with the last of them. Otherwise, after a switch to a routing mode whose pods cannot write the slice, it would
     * point to a dead endpoint forever.
     *
     * <p>The leader's pod must not be the only owner either. Force-deleting that pod would delete the slice, and no
     * requests would be routed until the next leader had created a new one and the proxies had applied both changes.
     */
    private void addOwner(ObjectNode slice) {
        var owners = slice.withObject("/metadata").withArray("/ownerReferences");
        if (owners.valueStream().noneMatch(owner -> owner.path("uid").asText().equals(pod.uid()))) {
            owners.add(pod.reference().put("apiVersion", "v1").<ObjectNode>without("namespace"));
        }
    }

    private void applyDesiredState(ObjectNode slice, Term term) {
        addOwner(slice);
        var metadata = slice.withObject("/metadata");
        metadata.withObject("/labels").put(SERVICE_NAME_LABEL, service).put(MANAGED_BY_LABEL, "incumbent.io");
        metadata.withObject("/annotations").put(TERM_ANNOTATION, term.toString());
        var endpoints = slice.putArray("endpoints");
        address.ifPresent(ip -> populateEndpoint(endpoints.addObject(), ip));
        var slicePorts = slice.putArray("ports");
        ports.forEach(port -> slicePorts
                .addObject()
                .put("name", port.name())
                .put("protocol", port.protocol())
                .put("port", port.number()));
    }

    private void populateEndpoint(ObjectNode endpoint, String ip) {
        endpoint.putArray("addresses").add(ip);
        endpoint.putObject("conditions").put("ready", true).put("serving", true).put("terminating", false);
        endpoint.set("targetRef", pod.reference());
        endpoint.put("nodeName", node);
    }

    boolean containsThisPod(JsonNode existing) {
        return existing.path("endpoints")
                .valueStream()
                .anyMatch(endpoint -> endpoint.at("/targetRef/uid").asText().equals(pod.uid()));
    }

    /** Returns a copy of the slice with no endpoints and the same term. */
    static ObjectNode withoutEndpoints(JsonNode existing) {
        var slice = existing.<ObjectNode>deepCopy();
        slice.putArray("endpoints");
        return slice;
    }

    /** Returns the term in which the slice was written, or empty if its annotation is missing or invalid. */
    static Optional<Term> termOf(JsonNode existing) {
        var text = termAnnotation(existing);
        return TERM_PATTERN.matcher(text).matches() ? Optional.of(new Term(Long.parseLong(text))) : Optional.empty();
    }

    /** Returns the raw term annotation of a slice or a pod. */
    static String termAnnotation(JsonNode existing) {
        return existing.at("/metadata/annotations").path(TERM_ANNOTATION).asText();
    }
}
