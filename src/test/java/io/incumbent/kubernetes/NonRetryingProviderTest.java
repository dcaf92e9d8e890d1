package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Slice;
import io.incumbent.kubernetes.CallLog.Signal;
import io.incumbent.kubernetes.RoutedRelease.EntryPoint;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests a webhook provider that never retries, such as GitHub. Its requests are load-balanced across all instances.
 * {@code make test SUITE=chaos-kube} runs a longer version.
 */
@NeedsCluster
class NonRetryingProviderTest {

    private static final int MIN_EVENTS = Integer.getInteger("incumbent.kube.events", 0);
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    private static final List<LeaderFault> HANDOVER_FAULTS = List.of(
            LeaderFault.STEPPED_DOWN,
            LeaderFault.POD_DELETED,
            LeaderFault.ROLLOUT,
            LeaderFault.TRANSFERRED,
            LeaderFault.POD_DELETED);
    private static final List<LeaderFault> CRASH_FAULTS =
            List.of(LeaderFault.PROCESS_KILLED, LeaderFault.POD_DELETED_BY_FORCE);

    @Test
    void deliversEveryEventWithSingleIdempotencyKey() {
        var faults = MIN_EVENTS > 0
                ? Stream.concat(HANDOVER_FAULTS.stream(), CRASH_FAULTS.stream()).toList()
                : selectedFaults();
        try (var routedRelease = RoutedRelease.install(
                EntryPoint.HAPROXY_TO_ALL,
                "readiness",
                "--set",
                "incumbent.sources.caller.retries=false,incumbent.dispatch.url=http://caller:8080/")) {
            for (var fault : faults) {
                FaultRun.of(fault, routedRelease.namespace(), routedRelease.release(), routedRelease.caller());
            }
            await("all events were sent")
                    .atMost(TIMEOUT)
                    .until(() -> routedRelease.caller().log().signals().size() >= MIN_EVENTS);

            var sent = routedRelease.caller().log().signals();
            var statuses = sent.stream().collect(groupingBy(Signal::status, counting()));
            var unanswered = routedRelease.caller().unansweredSignals();
            await("all events are delivered").atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
                var delivered = routedRelease.caller().deliveryKeysBySignal();
                assertThat(IntStream.range(0, sent.size()).filter(n -> !delivered.containsKey("call-" + n)))
                        .as("lost events; responses by status: %s; %s", statuses, unanswered)
                        .isEmpty();
                assertThat(delivered.values()).as("idempotency keys per event").allMatch(keys -> keys.size() == 1);
            });
            System.out.printf(
                    "kube: %d events through %s, each delivered under one key; responses %s%n",
                    sent.size(), faults, statuses);
            assertThat(sent)
                    .filteredOn(signal -> signal.status() == 200)
                    .extracting(Signal::outcome)
                    .isSubsetOf("accepted", "duplicate");
        }
    }

    /** Deleting the leader's pod is the most common fault, so every run includes it. */
    private static List<LeaderFault> selectedFaults() {
        return Stream.of(
                        List.of(LeaderFault.POD_DELETED),
                        Slice.of(HANDOVER_FAULTS, HANDOVER_FAULTS.size()),
                        Slice.of(CRASH_FAULTS, CRASH_FAULTS.size()))
                .flatMap(List::stream)
                .distinct()
                .toList();
    }
}
