package io.incumbent.cli.smoke;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.platform.logging.LogText;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** Collects the failures of the new version's work, from its instances, the history and container restarts. */
final class NewVersionFailures {

    private static final Set<String> FAILURE_REASONS = Set.of("failed", "detached", "unhealthy", "exited", "crashed");

    /** Covers the time between the start of a rollout and the start of the check, which Helm spends waiting. */
    private static final Duration RECENT = Duration.ofMinutes(10);

    /** The pod of each instance that was seen. Names would be ambiguous, because a StatefulSet reuses them. */
    private final Map<String, String> podUidByInstance = new HashMap<>();

    // The counters at the previous poll. Only an increase between two polls happened during the check.
    private final Map<Long, Integer> leaderRestartsByTerm = new HashMap<>();
    private final Map<String, Long> failureCountByInstance = new HashMap<>();

    private long reportedCount;
    private boolean anyFailed;

    // Descriptions of failures, oldest first. They are sets, because every poll returns the same terms again.
    private final Set<String> failuresDuringCheck = new LinkedHashSet<>();
    private final Set<String> recentFailedTerms = new LinkedHashSet<>();

    /** The newest ended term in the first history that was read. */
    private OptionalLong lastTermEndedBeforeCheck = OptionalLong.empty();

    /**
     * Takes a replica of the new version. Records the failures that it reports, and restarts in the leader's pod.
     * Without a session, a crash of the application does not end the term, so only the restart shows it.
     */
    void observe(Replica replica) {
        var pod = replica.pod();
        podUidByInstance.put(replica.instance(), pod.uid());
        anyFailed |= replica.failureCount() > 0 || pod.restarts() > 0;
        var previousCount = failureCountByInstance.put(replica.instance(), replica.failureCount());
        if (previousCount != null) {
            reportedCount += replica.failureCount() - previousCount;
        }
        if (replica.isLeader()) {
            var previousRestarts = leaderRestartsByTerm.put(replica.leaderTerm(), pod.restarts());
            if (previousRestarts != null && previousRestarts < pod.restarts()) {
                failuresDuringCheck.add(
                        "a container of pod " + pod.name() + " restarted (restart " + pod.restarts() + ")");
            }
        }
    }

    /** Records failed terms. Pods that are being deleted do not count, because their applications detach on purpose. */
    void observeHistory(JsonNode history, List<ReleasePod> newPods, Instant now) {
        var ended = history.valueStream()
                .filter(entry -> entry.hasNonNull("whyLost"))
                .toList();
        long baseline = lastTermEndedBeforeCheck.orElseGet(() -> ended.stream()
                .mapToLong(entry -> entry.path("term").asLong())
                .max()
                .orElse(0));
        lastTermEndedBeforeCheck = OptionalLong.of(baseline);
        for (var entry : ended.reversed()) {
            var podUid = podUidByInstance.get(entry.path("instance").asText());
            if (FAILURE_REASONS.contains(entry.path("whyLost").asText())
                    && newPods.stream().anyMatch(pod -> pod.uid().equals(podUid))) {
                if (entry.path("term").asLong() > baseline) {
                    failuresDuringCheck.add(describe(entry));
                }
                if (Instant.parse(entry.path("to").asText()).plus(RECENT).isAfter(now)) {
                    recentFailedTerms.add(describe(entry));
                }
            }
        }
    }

    boolean runsNewVersion(String instance) {
        return podUidByInstance.containsKey(instance);
    }

    /** Returns how many failures the instances have reported during the check, whether or not they ended a term. */
    long reportedCount() {
        return reportedCount;
    }

    /** Returns whether a replica of the new version has ever reported a failure or had a container restarted. */
    boolean anyReplicaHasFailed() {
        return anyFailed;
    }

    /** Returns the terms that failed during the check, and the restarts in the leader's pod. */
    List<String> failuresDuringCheck() {
        return List.copyOf(failuresDuringCheck);
    }

    /** Returns the terms that failed during the check or shortly before it. */
    List<String> recentFailedTerms() {
        return List.copyOf(recentFailedTerms);
    }

    private static String describe(JsonNode entry) {
        var detail =
                entry.hasNonNull("lostDetail") ? ": " + entry.path("lostDetail").asText() : "";
        return LogText.excerpt("term " + entry.path("term").asText() + " on "
                + entry.path("hostname").asText() + " ended after "
                + entry.path("seconds").asLong() + " s ("
                + entry.path("whyLost").asText() + detail + ")");
    }
}
