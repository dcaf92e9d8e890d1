package io.incumbent.webhook.dispatch.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.logging.LogCapture;
import io.incumbent.webhook.dispatch.delivery.DeliveryAdmission.Admission;
import io.incumbent.webhook.dispatch.delivery.ResponsePolicy.Verdict;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveryAdmissionTest {

    private static final ClaimedSignal ALERT = TestDelivery.signal("tradingview", 1, "1");

    private long now = Long.MAX_VALUE - 1; // makes the clock wrap around during the test

    private DeliveryAdmission newAdmission(int slots) {
        return newAdmission(slots, OptionalDouble.empty());
    }

    private DeliveryAdmission newAdmission(int slots, OptionalDouble rate) {
        var config = DeliverySettingsTest.config(Map.of("breaker-failures", "1", "breaker-max-delay", "10m"));
        return new DeliveryAdmission(
                slots,
                DeliverySettings.createLimits(config, rate, new Random(1), now),
                new TenantHolds(Optional.empty()),
                Set.of("tradingview"),
                "http://orders",
                () -> now);
    }

    @ParameterizedTest
    @CsvSource({"59, INFO delivery target recovered", "60, WARN delivery target recovered"})
    void suggestsManualRetryAfterLongOutage(int seconds, String expected) {
        var admission = newAdmission(4);
        try (var log = new LogCapture(HttpDelivery.class)) {
            admission.completeDelivery(
                    assertAdmitted(admission),
                    new Outcome.Failed(Duration.ofHours(1), "no"),
                    new Verdict.Failing(true),
                    "status");
            now += Duration.ofSeconds(seconds).toNanos();
            admission.completeDelivery(
                    assertAdmitted(admission), new Outcome.Completed("200"), new Verdict.Healthy(), "status");

            assertThat(log.lines()).hasSize(2).last().asString().startsWith(expected);
            assertThat(log.lines().getLast().contains("incumbent retry")).isEqualTo(seconds >= 60);
        }
    }

    @Test
    void formerLeaderDoesNotReportOpenBreaker() {
        var admission = newAdmission(4);
        var leader = new AtomicBoolean(true);
        var meters = new SimpleMeterRegistry();
        admission.registerGauges(meters, Tags.empty(), leader::get);
        var open = meters.get("incumbent.delivery.breaker.open").gauge();
        admission.completeDelivery(
                assertAdmitted(admission),
                new Outcome.Failed(Duration.ofHours(1), "no"),
                new Verdict.Failing(true),
                "status");
        try {
            assertThat(open.value()).isOne();

            leader.set(false);
            assertThat(open.value()).isZero();

            leader.set(true);
            assertThat(open.value()).isOne();
        } finally {
            Reference.reachabilityFence(admission); // The gauge holds only a weak reference.
        }
    }

    @Test
    void sourceProbesBypassOpenBreakerButNotConcurrencyLimit() {
        var admission = newAdmission(1);
        var failed = new Outcome.Failed(Duration.ZERO, "500");
        admission.completeDelivery(assertAdmitted(admission), failed, new Verdict.Failing(true), "500");

        assertThat(admission.admit(TestDelivery.signal("shop", 1, "1"))).isInstanceOf(Admission.Rejected.class);
        assertThat(admission.admit(ALERT)).isInstanceOf(Admission.Admitted.class);
        assertThat(admission.admit(ALERT)).isInstanceOf(Admission.Rejected.class);
        assertThat(admission.sourceProbeCapacity().total()).isZero();
    }

    @Test
    void sourceProbesObeyRateLimit() {
        var admission = newAdmission(100, OptionalDouble.of(1));

        assertThat(Stream.generate(() -> admission.admit(ALERT)).limit(10))
                .filteredOn(Admission.Admitted.class::isInstance)
                .hasSize(1);
        assertThat(admission.sourceProbeCapacity().total()).isZero();
    }

    @Test
    void sourceProbesWaitWhileTargetIsThrottling() {
        var admission = newAdmission(4);
        var failed = new Outcome.Failed(Duration.ZERO, "429");
        admission.completeDelivery(
                assertAdmitted(admission), failed, new Verdict.Throttling(Duration.ofMinutes(1)), "429");

        assertThat(admission.admit(ALERT)).isInstanceOf(Admission.Rejected.class);
        assertThat(admission.sourceProbeCapacity().total()).isZero();
    }

    @Test
    void releasesSlotForEveryOutcome() {
        var admission = newAdmission(1);
        for (int i = 0; i < 3; i++) {
            admission.completeDelivery(
                    assertAdmitted(admission), new Outcome.Requeued(), new Verdict.Inconclusive(), "status");
            admission.completeInconclusive(assertAdmitted(admission));
            admission.completeDelivery(
                    assertAdmitted(admission), new Outcome.Completed("200"), new Verdict.Healthy(), "status");
        }
        assertThat(admission.inFlight()).isZero();
    }

    private static Admission.Admitted assertAdmitted(DeliveryAdmission admission) {
        var admitted = admission.admit(TestDelivery.signal("shop", 1, "1"));
        assertThat(admitted).isInstanceOf(Admission.Admitted.class);
        return (Admission.Admitted) admitted;
    }
}
