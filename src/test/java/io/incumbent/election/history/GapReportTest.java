package io.incumbent.election.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.election.history.GapReport.Reason;
import io.incumbent.election.store.TermStore.GapCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how an instance buffers the causes of leaderless periods until they can be written to PostgreSQL. */
class GapReportTest {

    private static final Reason REDIS_UNREACHABLE = new Reason("redis_unreachable", Optional.of("timeout"));
    private static final Reason POSTGRES_UNREACHABLE = new Reason("database_unreachable", Optional.of("unreachable"));

    private final List<GapCause> writtenCauses = new ArrayList<>();
    private boolean databaseDown;
    private long now;
    private final GapReport report = new GapReport(this::write, () -> now);

    @Test
    void writesFirstKnownCauseOnceLeaderIsElected() {
        report.recordLeader(7, false, 0);
        setTime(10);
        reportLeaderless(null);
        setTime(12);
        reportLeaderless(REDIS_UNREACHABLE);
        setTime(14);
        reportLeaderless(POSTGRES_UNREACHABLE);
        setTime(20);
        report.recordLeader(8, true, now);
        setTime(21);
        report.run();
        report.run();

        assertThat(writtenCauses)
                .containsExactly(new GapCause(
                        "redis_unreachable",
                        Optional.of("timeout"),
                        7,
                        8,
                        true,
                        Duration.ofSeconds(11),
                        Duration.ofSeconds(1)));
    }

    @Test
    void writesNothingWhenCauseIsUnknown() {
        report.recordLeader(7, false, 0);
        reportLeaderless(null);
        setTime(20);
        report.recordLeader(8, false, now);
        report.run();

        assertThat(writtenCauses).isEmpty();
    }

    @Test
    void retriesFailedWritesInOrder() {
        databaseDown = true;
        simulateOutage(REDIS_UNREACHABLE, 1);
        assertThatThrownBy(report::run).isInstanceOf(IllegalStateException.class);
        simulateOutage(POSTGRES_UNREACHABLE, 2);
        assertThat(writtenCauses).isEmpty();

        databaseDown = false;
        report.run();

        assertThat(writtenCauses)
                .extracting(GapCause::code)
                .containsExactly("redis_unreachable", "database_unreachable");
    }

    @Test
    void keepsOnlyNewestCauses() {
        for (int term = 1; term <= GapReport.MAX_PENDING + 5; term++) {
            simulateOutage(REDIS_UNREACHABLE, term);
        }
        report.run();

        assertThat(writtenCauses).hasSize(GapReport.MAX_PENDING);
        assertThat(writtenCauses.getLast().termAfter()).isEqualTo(GapReport.MAX_PENDING + 5);
    }

    private void simulateOutage(Reason reason, long term) {
        reportLeaderless(reason);
        now += Duration.ofSeconds(10).toNanos();
        report.recordLeader(term, false, now);
    }

    private void reportLeaderless(@Nullable Reason reason) {
        report.recordLeaderless(() -> Optional.ofNullable(reason), now);
    }

    private void setTime(long seconds) {
        now = Duration.ofSeconds(seconds).toNanos();
    }

    private void write(GapCause cause) {
        if (databaseDown) {
            throw new IllegalStateException("no answer");
        }
        writtenCauses.add(cause);
    }
}
