package io.incumbent.election.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.election.store.SyncMeters.Operation;
import io.incumbent.election.store.SyncMeters.Store;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SyncMetersTest {

    private static final Callable<String> FAILING_CALL = () -> {
        throw new IOException("no answer");
    };

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final AtomicLong clock = new AtomicLong();
    private final SyncMeters meters = new SyncMeters(registry, clock::get, LeaseStoreType.REDIS);

    @Test
    void recordsSuccessfulCall() throws Exception {
        assertThat(renew(this::succeedAfter40Millis)).isEqualTo("granted");

        assertThat(syncCount("success")).isEqualTo(1);
        assertThat(syncCount("failure")).isZero();
        assertThat(attemptCount()).isEqualTo(1);
        var timer = registry.get("incumbent.sync")
                .tags("store", "postgres", "operation", "renewal")
                .timer();
        assertThat(timer.totalTime(TimeUnit.MILLISECONDS)).isEqualTo(40);
        assertThat(gaugeValue("incumbent.sync.recent.mean")).isEqualTo(0.04);
    }

    @Test
    void countsAndRethrowsFailure() {
        assertThatThrownBy(() -> renew(FAILING_CALL)).isInstanceOf(IOException.class);

        assertThat(syncCount("failure")).isEqualTo(1);
        assertThat(gaugeValue("incumbent.sync.recent.failure.ratio")).isEqualTo(1);
        assertThat(gaugeValue("incumbent.sync.last.success.timestamp")).isNaN();
    }

    @Test
    void recentGaugesCoverLastHundredCalls() throws Exception {
        for (int i = 0; i < 100; i++) {
            assertThatThrownBy(() -> renew(FAILING_CALL)).isInstanceOf(IOException.class);
        }
        for (int i = 0; i < 75; i++) {
            renew(this::succeedAfter40Millis);
        }

        assertThat(gaugeValue("incumbent.sync.recent.failure.ratio")).isEqualTo(0.25);
        assertThat(gaugeValue("incumbent.sync.recent.mean")).isEqualTo(0.03);
    }

    private String succeedAfter40Millis() {
        clock.addAndGet(TimeUnit.MILLISECONDS.toNanos(40));
        return "granted";
    }

    private String renew(Callable<String> call) throws Exception {
        return meters.measure(Store.POSTGRES, Operation.RENEWAL, call::call);
    }

    private double syncCount(String outcome) {
        return registry.get("incumbent.syncs")
                .tags("store", "postgres", "operation", "renewal", "outcome", outcome)
                .counter()
                .count();
    }

    private double attemptCount() {
        return registry.get("incumbent.sync.attempts")
                .tags("store", "postgres", "operation", "renewal")
                .counter()
                .count();
    }

    private double gaugeValue(String name) {
        return registry.get(name).tag("store", "postgres").gauge().value();
    }
}
