package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;

import java.time.Duration;
import java.util.List;

/**
 * The result of one disruption while a caller in the cluster sends 20 signals per second to the Service.
 *
 * @param fault the disruption
 * @param calls the responses that the caller received
 * @param endpoints the ready pods of the Service after each change
 */
public record FaultRun(Disruption fault, CallLog calls, List<List<String>> endpoints) {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /**
     * The delay before the first poll. Polling takes CPU time away from the failover, and the delay does not affect the
     * measurement because the caller logs every response.
     */
    private static final Duration INITIAL_POLL_DELAY = Duration.ofSeconds(8);

    /**
     * Injects the fault and waits for recovery: a new leader accepts signals, the Service has one endpoint, and the pod
     * count is restored.
     */
    public static FaultRun of(Disruption fault, Namespace namespace, Release release, CallerPod caller) {
        // A pod that an earlier fault has evicted can still be terminating next to its replacement.
        int podCount =
                (int) release.pods().stream().filter(pod -> !pod.terminating()).count();
        var leader = release.awaitLeader();

        try (var watch = EndpointWatch.of(namespace, release.service())) {
            await("the watch has started")
                    .atMost(TIMEOUT)
                    .until(() -> !watch.states().isEmpty());
            var initialLog = caller.log();
            fault.inject(namespace, release, leader);
            try {
                // The new leader may be the same pod, if its process was killed and restarted.
                await("signals are accepted under a newer term")
                        .pollDelay(INITIAL_POLL_DELAY)
                        .atMost(TIMEOUT)
                        .until(() -> caller.log().highestAcceptedTerm() > initialLog.highestAcceptedTerm());
                release.awaitLeader();
            } finally {
                fault.heal(namespace, release, leader);
            }
            release.awaitPods(podCount);
            release.awaitLeader();
            long accepted = caller.log().acceptedCount();
            await("signals are accepted again")
                    .atMost(TIMEOUT)
                    .until(() -> caller.log().acceptedCount() > accepted + 20);
            return new FaultRun(fault, caller.log().after(initialLog), watch.states());
        }
    }

    /** Returns the highest number of pods that the API reported as ready at the same time. */
    public int maxReadyPods() {
        return endpoints.stream().mapToInt(List::size).max().orElse(0);
    }
}
