package io.incumbent.election.routing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.kubernetes.ApiException;
import io.incumbent.platform.kubernetes.ApiServer;
import io.incumbent.platform.kubernetes.KubernetesFailure;
import io.incumbent.platform.kubernetes.Resource;
import java.time.Duration;
import java.util.Optional;

/**
 * Routes requests to the leader by giving its pod a label that the Service selects.
 *
 * <p>Writes to different pods do not conflict, so a former leader that resumes after a pause can label its own pod even
 * though there is a new leader. It removes the label as soon as it notices, and the new leader also removes it on its
 * next poll.
 *
 * <p>Every patch is conditional on the resource version that was read. Otherwise the former leader could remove the
 * label from its successor. The term is written along with the label, so that a new leader always changes its pod's
 * version, even if the pod is still labeled from an earlier term.
 *
 * @param selector the label selector for all pods that can have the leader label
 */
record PodLabelWriter(ApiServer api, Leadership leadership, PodIdentity pod, String selector) implements RoutingWriter {

    static final String LABEL = "incumbent.io/service";
    static final String LEADER = "leader";

    /**
     * How long a new leader waits for its pod to become Ready. A pod that has just started can be elected before it has
     * passed its startup and readiness probes, which takes up to three seconds with the chart's defaults.
     */
    static final Duration READY_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration READY_POLL_INTERVAL = Duration.ofMillis(100);

    @Override
    public void prepareAsStandby() throws ApiException, InterruptedException {
        // Fails if a permission is missing or the selector is wrong.
        var _ = findOwnPod(api.listMetadata(Resource.PODS, selector));
    }

    /**
     * Labels this pod, and removes the label from other pods once this pod is Ready. The Service may briefly select
     * two pods, but it is never left without an endpoint.
     */
    @Override
    public void write(Term term) throws ApiException, InterruptedException {
        var pods = api.listMetadata(Resource.PODS, selector);
        var ownPod = findOwnPod(pods);
        if (!hasLeaderLabel(ownPod) || !LeaderSlice.termAnnotation(ownPod).equals(term.toString())) {
            if (!leadership.isLeaderFor(term)) {
                return;
            }
            var patched = patchLabel(ownPod, Optional.of(term));
            if (!leadership.isLeaderFor(term) && patched.isPresent()) {
                // Leadership ended during the request, so remove the label again.
                patchLabel(patched.get(), Optional.empty());
                return;
            }
        }
        removeLabelFromFormerLeaders(pods, term);
    }

    private void removeLabelFromFormerLeaders(JsonNode pods, Term term) throws ApiException, InterruptedException {
        var formerLeaders = pods.valueStream()
                .filter(other -> hasLeaderLabel(other) && !pod.matches(other))
                .toList();
        if (!formerLeaders.isEmpty()) {
            awaitOwnPodReady(term);
        }
        for (var formerLeader : formerLeaders) {
            if (!leadership.isLeaderFor(term)) {
                return;
            }
            patchLabel(formerLeader, Optional.empty());
        }
    }

    /** Waits for at most {@link #READY_TIMEOUT}, so that a pod that never becomes Ready does not keep a stale route. */
    private void awaitOwnPodReady(Term term) throws ApiException, InterruptedException {
        long maxPolls = READY_TIMEOUT.dividedBy(READY_POLL_INTERVAL);
        for (int poll = 0; poll < maxPolls && isOwnPodUnready() && leadership.isLeaderFor(term); poll++) {
            Thread.sleep(READY_POLL_INTERVAL);
        }
    }

    private boolean isOwnPodUnready() throws ApiException, InterruptedException {
        return api.get(Resource.PODS, pod.name()).stream()
                .flatMap(ownPod -> ownPod.path("status").path("conditions").valueStream())
                .anyMatch(condition -> condition.path("type").asText().equals("Ready")
                        && !condition.path("status").asText().equals("True"));
    }

    @Override
    public boolean routesToThisPod() throws ApiException, InterruptedException {
        return ownPodIfLabeled().isPresent();
    }

    @Override
    public void withdraw() throws ApiException, InterruptedException {
        var labeledPod = ownPodIfLabeled();
        if (labeledPod.isPresent()) {
            patchLabel(labeledPod.get(), Optional.empty());
        }
    }

    private Optional<JsonNode> ownPodIfLabeled() throws ApiException, InterruptedException {
        return api.getMetadata(Resource.PODS, pod.name()).filter(pod::matches).filter(PodLabelWriter::hasLeaderLabel);
    }

    private JsonNode findOwnPod(JsonNode pods) throws ApiException {
        for (var candidate : pods) {
            if (pod.matches(candidate)) {
                return candidate;
            }
        }
        throw new ApiException(
                KubernetesFailure.OBJECT_MISSING,
                "pod " + pod.name() + " (uid " + pod.uid() + ") is not among the " + pods.size() + " pods that match '"
                        + selector + "'. Either the pod was deleted, or incumbent.kubernetes.pod-selector does not"
                        + " select it");
    }

    /**
     * Sets or removes the leader label.
     *
     * @param term the term to label the pod with, or empty to remove the label
     * @return the updated pod, or empty if it no longer exists, which is equivalent to having no label
     */
    private Optional<JsonNode> patchLabel(JsonNode target, Optional<Term> term)
            throws ApiException, InterruptedException {
        var patch = JsonNodeFactory.instance.objectNode();
        var metadata = patch.putObject("metadata");
        metadata.set("uid", target.path("metadata").path("uid"));
        metadata.set("resourceVersion", target.path("metadata").path("resourceVersion"));
        // In a JSON merge patch, null removes the key.
        metadata.putObject("labels").put(LABEL, term.map(_ -> LEADER).orElse(null));
        metadata.putObject("annotations")
                .put(LeaderSlice.TERM_ANNOTATION, term.map(Term::toString).orElse(null));
        return api.patch(Resource.PODS, target.path("metadata").path("name").asText(), patch);
    }

    private static boolean hasLeaderLabel(JsonNode pod) {
        return pod.path("metadata").path("labels").path(LABEL).asText().equals(LEADER);
    }
}
