package io.incumbent.election.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.status.TestLeadershipQueries;
import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Renewals;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.store.Threads;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The line that a new leader logs is based on the history in PostgreSQL, so {@code FailoverTest} covers it. */
class LeaderChangeLogTest {

    private static final Bid OUR_BID = new Bid("web-2", 1);
    private static final Deadline DEADLINE = new Deadline(1);

    private final TestLeadershipQueries queries = new TestLeadershipQueries();
    private final LeaderChangeLog log = new LeaderChangeLog(queries::termBefore, new CallingThread());

    @Test
    void standbyLogsEachLeaderOnce() {
        try (var capture = new LogCapture(LeaderChangeLog.class)) {
            enter(standby(Optional.of(record("web-0", 7))));
            enter(standby(Optional.of(record("web-0", 7))));
            enter(standby(Optional.empty()));
            enter(standby(Optional.of(record("web-0", 7))));
            enter(standby(Optional.of(record("web-1", 8))));

            assertThat(capture.lines())
                    .containsExactly(
                            "INFO this instance is a standby leader=web-0 hostname=host term=7",
                            "INFO this instance is a standby leader=web-1 hostname=host term=8");
        }
    }

    @Test
    void newLeaderIsUnaffectedIfHistoryIsUnavailable() {
        queries.failWith(new IllegalStateException("the database is down"));
        try (var capture = new LogCapture(LeaderChangeLog.class)) {
            enter(leader(record("web-2", 9)));

            assertThat(capture.lines()).noneMatch(line -> line.startsWith("INFO"));
        }
    }

    private void enter(Role role) {
        log.onTransition(role, new Event.Tick(), new Step(role, List.of()), 0);
    }

    private static LeaderRecord record(String instance, long term) {
        return new LeaderRecord(new Bid(instance, 1), new Term(term), "host", Instant.EPOCH);
    }

    private static Role standby(Optional<LeaderRecord> leader) {
        return new Role.Standby(
                OUR_BID, DEADLINE, DEADLINE, leader.map(record -> new Role.KnownLeader(record, DEADLINE)), 0);
    }

    private static Role leader(LeaderRecord record) {
        return SampleRoles.leader(
                OUR_BID, record, DEADLINE, DEADLINE, DEADLINE, DEADLINE, DEADLINE, Renewals.GRANTED, Optional.empty());
    }

    /** Runs every task immediately on the calling thread. */
    private static final class CallingThread implements Threads {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            task.run();
        }
    }
}
