package io.incumbent.webhook.dispatch.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.platform.time.TestTicker;
import io.incumbent.webhook.dispatch.delivery.TenantHolds.Tenant;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.intake.json.JsonPointer;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how long deliveries to a target, or to one of its tenants, are suspended after it responds with Retry-After.
 */
class ThrottleHoldTest {

    private final TestTicker ticker = new TestTicker();
    private final ThrottleHold hold = new ThrottleHold(3, ticker.nanos());
    private final TenantHolds tenantHolds = new TenantHolds(Optional.of(JsonPointer.of("key", "/tenant")));

    @Test
    void suspendsTargetAfterConsecutiveThrottledResponses() {
        assertThat(throttle(9)).isFalse();
        assertThat(throttle(9)).isFalse();
        assertThat(remainingTargetHold()).isZero();
        assertThat(throttle(7)).isTrue();
        assertThat(remainingTargetHold()).isEqualTo(Duration.ofSeconds(7));

        ticker.advance(Duration.ofSeconds(1));
        assertThat(throttle(20)).as("a request that was already in flight").isFalse();
        assertThat(remainingTargetHold()).isEqualTo(Duration.ofSeconds(20));

        ticker.advance(Duration.ofSeconds(20));
        assertThat(remainingTargetHold()).isZero();
        assertThat(throttle(7)).as("the count starts over").isFalse();
        assertThat(remainingTargetHold()).isZero();
    }

    @Test
    void retriesOfOneSignalSuspendNoOthers() {
        var signal = UUID.randomUUID();
        for (int i = 0; i < 10; i++) {
            hold.recordThrottled(signal, Duration.ofMinutes(10), true, ticker.nanos());
        }
        assertThat(remainingTargetHold()).isZero();
    }

    @Test
    void successResetsConsecutiveCount() {
        throttle(9);
        throttle(9);
        hold.recordSuccess();
        throttle(9);
        throttle(9);
        assertThat(remainingTargetHold()).isZero();
    }

    @Test
    void countsThrottledResponsesEvenWhileHoldIsDisallowed() {
        for (int i = 0; i < 5; i++) {
            assertThat(hold.recordThrottled(UUID.randomUUID(), Duration.ofSeconds(5), false, ticker.nanos()))
                    .isFalse();
        }
        assertThat(throttle(5)).isTrue();
    }

    @Test
    void capsHoldAtOneHour() {
        for (int i = 0; i < 3; i++) {
            throttle(999_999_999);
        }
        assertThat(remainingTargetHold()).isEqualTo(Duration.ofHours(1));
        hold.end(ticker.nanos());
        assertThat(remainingTargetHold()).isZero();
    }

    @Test
    void scopesHoldToTenantAndSource() {
        var first = TestDelivery.signal("shop", 1, "{\"tenant\":\"a\"}");
        tenantHolds.hold(tenantHolds.findTenant(first).orElseThrow(), Duration.ofSeconds(5), ticker.nanos());

        assertThat(remainingTenantHold(first)).isEqualTo(Duration.ofSeconds(5));
        assertThat(remainingTenantHold(TestDelivery.signal("shop", 1, "{\"n\":1,\"tenant\":\"a\"}")))
                .isEqualTo(Duration.ofSeconds(5));
        assertThat(remainingTenantHold(TestDelivery.signal("shop", 1, "{\"tenant\":\"b\"}")))
                .isZero();
        assertThat(remainingTenantHold(TestDelivery.signal("bank", 1, "{\"tenant\":\"a\"}")))
                .isZero();
        assertThat(tenantHolds.heldCount(ticker.nanos())).isEqualTo(1);

        ticker.advance(Duration.ofSeconds(5));
        assertThat(remainingTenantHold(first)).isZero();
        assertThat(tenantHolds.heldCount(ticker.nanos())).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"tenant\":null}", "[]", "no json", ""})
    void findsNoTenantWhenBodyLacksTenantField(String body) {
        assertThat(tenantHolds.findTenant(TestDelivery.signal("shop", 1, body))).isEmpty();
    }

    @Test
    @Extended
    void limitsNumberOfHeldTenants() {
        for (int i = 1; i <= TenantHolds.MAX_TENANTS + 1; i++) {
            tenantHolds.hold(new Tenant("shop", "\"" + i + "\""), Duration.ofSeconds(i), ticker.nanos());
        }
        assertThat(tenantHolds.heldCount(ticker.nanos())).isEqualTo(TenantHolds.MAX_TENANTS);
    }

    private boolean throttle(int seconds) {
        return hold.recordThrottled(UUID.randomUUID(), Duration.ofSeconds(seconds), true, ticker.nanos());
    }

    private Duration remainingTargetHold() {
        return hold.remaining(ticker.nanos());
    }

    private Duration remainingTenantHold(ClaimedSignal signal) {
        return tenantHolds.remainingHold(signal, ticker.nanos());
    }
}
