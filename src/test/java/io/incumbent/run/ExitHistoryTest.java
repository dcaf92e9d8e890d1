package io.incumbent.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.time.Duration;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@NeedsServers
class ExitHistoryTest {

    private static final String INSERT_THREE_FAILURES = """
            INSERT INTO leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason,
                                            lost_at, lost_reason, lost_detail)
            SELECT '%1$s', term, 'x/1', 'x', 'h', now() - interval '%2$s', 'elected',
                   now() - interval '%2$s', 'exited', 'exit status 1'
              FROM generate_series(1, 3) term
            """;

    @ParameterizedTest
    @CsvSource({"1 minute, 3", "1 day, 0"})
    void onlyRecentFailuresCountTowardBackoff(String age, int expectedFailures) {
        var url = LeadershipStoreFixture.create().url;
        PostgresServer.execute(url, INSERT_THREE_FAILURES.formatted(LeadershipStoreFixture.GROUP, age));
        try (var leader = FencedTestLeadership.at(url, "a", Duration.ofMinutes(1))) {
            leader.acquireLeadership();

            assertThat(new ExitHistory(leader, LeadershipStoreFixture.GROUP).consecutiveFailures())
                    .isEqualTo(expectedFailures);
        }
    }
}
