package io.incumbent.cli.smoke;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the failures of the new version's work, from the failure counts of its instances and the restarts of its
 * containers. Both are needed, because an instance's count starts over when its container restarts, and a program that
 * restarts in place leaves no trace in its pod.
 */
final class NewVersionFailures {

    /** Covers the time between the start of a rollout and the start of the check, which Helm spends waiting. */
    private static final Duration RECENT = Duration.ofMinutes(10);

    /** The keys are UIDs. Names would be ambiguous, because a StatefulSet reuses them. */
    private final Map<String, PodFailures> pods = new HashMap<>();

    private final List<String> duringCheck = new ArrayList<>();
    private Optional<String> beforeCheck = Optional.empty();
    private boolean anyFailed;

    /** The counters of one pod. Only an increase between two polls happened during the check. */
    private static final class PodFailures {

        private Replica previous;
        private Optional<Long> previousCount = Optional.empty();
        private long reported;
        private long restarts;

        PodFailures(Replica first) {
            previous = first;
        }

        /** One failure often shows in both counters, and not always in the same poll. */
        long total() {
            return Math.max(reported, restarts);
        }

        void update(Replica replica) {
            var pod = replica.pod();
            int instanceRestarts = pod.instanceRestarts() - previous.pod().instanceRestarts();
            // A sidecar of a standby may restart while it waits for something else, which does not affect the work.
            restarts += previous.isLeader() ? pod.restarts() - previous.pod().restarts() : instanceRestarts;
            if (replica.responded()) {
                long count = replica.failureCount();
                reported += previousCount
                        .map(before -> count >= before ? count - before : count)
                        .orElse(0L);
                previousCount = Optional.of(count);
            }
            previous = replica;
        }
    }

    /** Takes a replica of the new version, whether or not its instance has responded. */
    void observe(Replica replica) {
        var pod = replica.pod();
        anyFailed |= replica.failureCount() > 0 || pod.restarts() > 0;
        var failures = pods.computeIfAbsent(pod.uid(), _ -> new PodFailures(replica));
        long known = failures.total();
        failures.update(replica);
        for (long i = known; i < failures.total(); i++) {
            duringCheck.add(describe(replica));
        }
        boolean isRecentPod = replica.state()
                .filter(state -> pod.createdAt().plus(RECENT).isAfter(state.asOf()))
                .isPresent();
        if (isRecentPod && (replica.failureCount() > 0 || pod.instanceRestarts() > 0)) {
            beforeCheck = Optional.of(describe(replica));
        }
    }

    /** Returns whether a replica of the new version has ever reported a failure or had a container restarted. */
    boolean anyReplicaHasFailed() {
        return anyFailed;
    }

    /** Returns a description of each failure during the check, oldest first. */
    List<String> duringCheck() {
        return List.copyOf(duringCheck);
    }

    /** Returns the latest failure during the check, or else one of a pod that was created shortly before it. */
    Optional<String> latest() {
        return duringCheck.isEmpty() ? beforeCheck : Optional.of(duringCheck.getLast());
    }

    private static String describe(Replica replica) {
        var pod = replica.pod();
        return pod.lastExit()
                .map(exit -> "in pod " + pod.name() + ", " + exit)
                .orElse("the work failed in pod " + pod.name());
    }
}
