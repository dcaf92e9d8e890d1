package io.incumbent.election.routing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.incumbent.election.Term;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.kubernetes.ApiException;
import io.incumbent.platform.kubernetes.ApiServer;
import io.incumbent.platform.kubernetes.Resource;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.OutageLog;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Records leadership changes as Kubernetes Events on the pod, for {@code kubectl describe pod} and
 * {@code kubectl events}. Each Event is sent once, without retries, on a separate thread and connection so that it
 * never delays other work.
 */
final class EventRecorder {

    /** The API's MicroTime format, which requires exactly six fractional digits. */
    private static final DateTimeFormatter MICRO_TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT);

    private static final int MAX_REPORTER_LENGTH = 128;

    private final ApiServer api;
    private final PodIdentity pod;
    private final InstanceIdentity identity;
    private final OutageLog outageLog = new OutageLog(
            Log.of(EventRecorder.class),
            error -> ((ApiException) error).kind(),
            error -> LogMessage.of("cannot record leadership changes as Kubernetes Events")
                    .with("error", error.getMessage()),
            "leadership changes are being recorded as Kubernetes Events again");

    EventRecorder(ApiServer api, PodIdentity pod, InstanceIdentity identity) {
        this.api = api;
        this.pod = pod;
        this.identity = identity;
    }

    void recordGained(Term term) {
        record("LeadershipGained", "became the leader", term);
    }

    void recordLost(Term term) {
        record("LeadershipLost", "is no longer the leader", term);
    }

    private void record(String reason, String change, Term term) {
        var note = identity.instance() + " " + change + " of group " + identity.group() + " (term " + term + ")";
        var event = buildEvent(reason, note, Instant.now());
        Thread.ofVirtual().name("routing-event").start(() -> send(event));
    }

    private synchronized void send(JsonNode event) {
        try {
            api.create(Resource.EVENTS, event);
            outageLog.recordSuccess();
        } catch (ApiException e) {
            outageLog.recordFailure(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private JsonNode buildEvent(String reason, String note, Instant time) {
        var reporter = identity.instance();
        var event = JsonNodeFactory.instance
                .objectNode()
                .put("apiVersion", "events.k8s.io/v1")
                .put("kind", "Event")
                .put("eventTime", MICRO_TIME.format(time.atOffset(ZoneOffset.UTC)))
                .put("reportingController", "incumbent.io/incumbent")
                .put("reportingInstance", reporter.substring(0, Math.min(reporter.length(), MAX_REPORTER_LENGTH)))
                .put("action", "Election")
                .put("reason", reason)
                .put("note", note)
                .put("type", "Normal");
        var suffix = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
        event.putObject("metadata").put("namespace", pod.namespace()).put("name", pod.name() + "." + suffix);
        event.set("regarding", pod.reference().put("apiVersion", "v1")); // kubectl finds the Event by this reference.
        return event;
    }
}
