package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.kubernetes.CallLog.Signal;
import io.incumbent.kubernetes.RoutedRelease.EntryPoint;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the route that docs/webhooks/load-balancers.md recommends for TradingView on Kubernetes. */
@NeedsCluster
@EnabledIfEnvironmentVariable(named = "KUBE_TOOL", matches = ".+")
@Isolated("HAProxy keeps its documented timeouts, so it drops responses if the instances get no CPU time")
class BufferedRouteTest {

    /** As many as the caller sends within its response timeout. */
    private static final int WEBHOOKS_PER_STEP = 60;

    @ParameterizedTest
    @ValueSource(strings = {"readiness", "endpointslice"})
    void frozenPodOrRolloutFailsNoWebhook(String routing) {
        try (var routed = RoutedRelease.install(
                EntryPoint.HAPROXY_BUFFERED, routing, "--set", "incumbent.sources.caller.retries=false")) {
            var cluster = routed.namespace().cluster();
            var caller = routed.caller();
            for (var pod : routed.release().pods()) {
                assertThat(cluster.signal(pod, "STOP")).isTrue();
                try {
                    // No other instance can store a webhook whose key the frozen one had already locked.
                    awaitResponses(caller, caller.log());
                    assertAccepted("a frozen pod", awaitResponses(caller, caller.log()));
                } finally {
                    cluster.signal(pod, "CONT");
                }
                routed.release().awaitLeader();
            }

            var before = caller.log();
            FaultRun.of(LeaderFault.ROLLOUT, routed.namespace(), routed.release(), caller);
            awaitResponses(caller, caller.log());
            assertAccepted("a rollout", caller.log().after(before).signals());
        }
    }

    private static List<Signal> awaitResponses(CallerPod caller, CallLog before) {
        return await("more responses")
                .atMost(Duration.ofMinutes(1))
                .until(() -> caller.log().after(before).signals(), signals -> signals.size() > WEBHOOKS_PER_STEP);
    }

    private static void assertAccepted(String fault, List<Signal> signals) {
        var failed = signals.stream().filter(signal -> signal.status() != 200).toList();
        System.out.printf("kube: %s failed %d of %d webhooks%n", fault, failed.size(), signals.size());
        assertThat(failed).as("failures during " + fault).isEmpty();
    }
}
