package io.incumbent.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Term;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.webhook.query.QueueCounts;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SampleMetersTest {

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final AtomicLong clock = new AtomicLong();
    private final SampleMeters meters = new SampleMeters(registry, clock::get);

    @Test
    void reportsNaNWithoutCurrentSample() {
        assertThat(oldestDueAge()).isNaN();
        meters.update(sample());
        meters.clear();

        assertThat(oldestDueAge()).isNaN();
    }

    @Test
    void reportsLastSampleUntilItExpires() {
        meters.update(sample());
        assertThat(oldestDueAge()).isEqualTo(90);
        assertThat(registry.get("incumbent.queue.signals")
                        .tag("state", "dead")
                        .gauge()
                        .value())
                .isEqualTo(6);

        clock.addAndGet(Duration.ofSeconds(30).toNanos());
        assertThat(oldestDueAge()).isNaN();
    }

    @Test
    void reportsFailingGroupOfTheLeaderOnceTheSampleHasExpired() {
        var term = Optional.of(new Term(7));
        var meter = new WorkMeter(registry, clock::get, () -> term, _ -> true);
        meter.update(WorkSnapshot.NONE);
        assertThat(meter.isFailing(term)).isFalse();

        clock.addAndGet(Duration.ofSeconds(30).toNanos());

        assertThat(meter.isFailing(term)).isTrue();
        assertThat(registry.get("incumbent.work.consecutive.failures").gauge().value())
                .isEqualTo(3);
    }

    @Test
    void reportsWorkFailuresOnlyWhileSampleIsCurrent() {
        var meter = new WorkMeter(registry, clock::get, Optional::empty, _ -> true);
        var gauge = registry.get("incumbent.work.consecutive.failures").gauge();
        assertThat(gauge.value()).isNaN();

        var failure = new WorkSnapshot.Failure(
                7, "a", "host", Instant.EPOCH, "exited", 3, true, Optional.of(Duration.ZERO), Duration.ZERO);
        meter.update(new WorkSnapshot(Instant.EPOCH, Optional.empty(), Optional.empty(), List.of(failure, failure)));
        assertThat(gauge.value()).isEqualTo(2);

        clock.addAndGet(Duration.ofSeconds(30).toNanos());
        assertThat(gauge.value()).isNaN();
    }

    private static QueueSample sample() {
        return new QueueSample(new QueueCounts(Instant.EPOCH, 1, 2, 3, 4, 5, 6, 90), 3, 1, 2, 69, 97);
    }

    private double oldestDueAge() {
        return registry.get("incumbent.queue.oldest.due.age").gauge().value();
    }
}
