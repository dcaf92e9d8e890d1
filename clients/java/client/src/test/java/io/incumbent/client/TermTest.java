package io.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class TermTest {

    private static final Moment START = new Moment(0, 0);
    private static final Duration VALIDITY = Duration.ofSeconds(8);

    private final AtomicReference<Moment> now = new AtomicReference<>(START);
    private final Term term = new Term(Grant.simulated(7), START, VALIDITY, now::get);

    @Test
    void stopsWithQuarterOfPeriodLeftEvenIfWallClockIsSetBack() {
        now.set(new Moment(5_999_000_000L, -60_000));
        assertThat(term.isActive()).isTrue();
        now.set(new Moment(6_000_000_000L, -60_000));
        assertThat(term.isActive()).isFalse();
    }

    @Test
    void countsSuspension() {
        now.set(new Moment(1, 60_000));
        assertThat(term.isActive()).isFalse();
        assertThat(term.remaining()).isZero();
    }

    @Test
    void lateExtensionDoesNotTakeStopBack() {
        var late = new Moment(7_000_000_000L, 7_000);
        now.set(late);
        term.replaceDeadline(late, VALIDITY);
        assertThat(term.isActive()).isFalse();
        assertThat(term.remaining()).isEqualTo(VALIDITY);
    }
}
