package io.incumbent.process.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.process.HistoryRow;
import io.incumbent.process.LeaderAudit;
import io.incumbent.process.LeadershipView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Verifies that the audit of the chaos tests detects what it is meant to detect. */
class LeaderAuditTest {

    @AutoClose
    private final LeaderAudit audit = new LeaderAudit();

    private static Optional<LeadershipView> leader(String instance, long term) {
        return Optional.of(new LeadershipView(
                instance, PublicRole.LEADER, OptionalLong.of(term), Duration.ZERO, Optional.empty(), Duration.ZERO));
    }

    private static HistoryRow term(long term, long from, long to) {
        return new HistoryRow(
                term,
                "a",
                Instant.ofEpochSecond(from),
                Optional.of(Instant.ofEpochSecond(to)),
                (double) (to - from),
                "",
                Optional.empty());
    }

    @Test
    void reportsLeaderThatOutlastsItsSuccessorsElection() {
        audit.sample(() -> leader("b", 2));
        audit.sample(() -> leader("a", 1));

        assertThat(audit.violations()).containsExactly("two leaders: a reported term 1 after term 2 had begun");
    }

    @Test
    void reportsTermWithTwoLeaders() {
        audit.sample(() -> leader("a", 1));
        audit.sample(() -> leader("b", 1));

        assertThat(audit.violations()).containsExactly("two leaders: a and b reported term 1");
    }

    @Test
    void acceptsSlowResponseOfFormerLeader() {
        audit.sample(() -> {
            audit.sample(() -> leader("b", 2));
            return leader("a", 1);
        });

        assertThat(audit.violations()).isEmpty();
    }

    @Test
    void reportsOnlyOverlappingTermsInHistory() {
        audit.checkHistory(List.of(term(3, 19, 30), term(2, 10, 20), term(1, 0, 10)));

        assertThat(audit.violations()).singleElement().asString().contains("term=2", "term=3");
    }
}
