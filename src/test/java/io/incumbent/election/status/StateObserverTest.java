package io.incumbent.election.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.documentation.Document;
import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.LeadershipState.Stores;
import io.incumbent.election.Term;
import io.incumbent.election.status.StateObserver.Revision;
import io.incumbent.election.status.StateObserver.Snapshot;
import io.incumbent.platform.logging.OutageLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StateObserverTest {

    private static final Stores UNKNOWN_STORES = new Stores(Optional.empty(), Optional.empty());
    private static final Optional<LeaderRecord> LEADER =
            Optional.of(new LeaderRecord(new Bid("a", 1), new Term(1), "host", Instant.EPOCH));
    private static final Optional<Wait> WAIT =
            Optional.of(new Wait(Wait.Code.IMPOSSIBLE_RECORD, "words", Optional.of(Duration.ofSeconds(4))));

    private final StateObserver observer = new StateObserver();

    @Test
    void incrementsRevisionOnlyOnChange() {
        long first = revision(PublicRole.FOLLOWER, Optional.empty(), Optional.empty(), UNKNOWN_STORES);
        assertThat(revision(PublicRole.FOLLOWER, Optional.empty(), Optional.empty(), UNKNOWN_STORES))
                .isEqualTo(first);

        assertThat(revision(PublicRole.FOLLOWER, LEADER, Optional.empty(), UNKNOWN_STORES))
                .isEqualTo(first + 1);
        assertThat(revision(PublicRole.CANDIDATE, LEADER, Optional.empty(), UNKNOWN_STORES))
                .isEqualTo(first + 2);
        assertThat(revision(PublicRole.CANDIDATE, LEADER, WAIT, UNKNOWN_STORES)).isEqualTo(first + 3);
        var reachable = new Stores(
                Optional.of(new OutageLog.Status(true, Instant.EPOCH, Optional.empty(), Optional.empty())),
                Optional.empty());
        assertThat(revision(PublicRole.CANDIDATE, LEADER, WAIT, reachable)).isEqualTo(first + 4);
    }

    /** A repeated failure changes only the error timestamp, which does not count as a state change. */
    @Test
    void repeatedFailureDoesNotIncrementRevision() {
        long first = revision(PublicRole.FOLLOWER, Optional.empty(), Optional.empty(), storesFailingAt(1));

        assertThat(revision(PublicRole.FOLLOWER, Optional.empty(), Optional.empty(), storesFailingAt(2)))
                .isEqualTo(first);
    }

    private static Stores storesFailingAt(long second) {
        var error = new OutageLog.LastError("timeout", Instant.ofEpochSecond(second));
        return new Stores(
                Optional.of(new OutageLog.Status(false, Instant.EPOCH, Optional.of("timeout"), Optional.of(error))),
                Optional.empty());
    }

    @Test
    void keepsWaitStartTimeUntilWaitCodeChanges() {
        var first = waitingFor(WAIT);
        var updated = waitingFor(Optional.of(new Wait(Wait.Code.IMPOSSIBLE_RECORD, "other words", Optional.empty())));
        waitingFor(Optional.empty());
        var later = waitingFor(WAIT);

        assertThat(updated.since()).isEqualTo(first.since());
        assertThat(later.since()).isAfterOrEqualTo(first.since());
        assertThat(first.until()).hasValueSatisfying(until -> assertThat(until).isAfter(first.since()));
        assertThat(updated.until()).isEmpty();
    }

    private long revision(PublicRole role, Optional<LeaderRecord> leader, Optional<Wait> wait, Stores stores) {
        return observe(role, leader, wait, stores).number();
    }

    private LeadershipState.WaitingFor waitingFor(Optional<Wait> wait) {
        return observe(PublicRole.FOLLOWER, Optional.empty(), wait, UNKNOWN_STORES)
                .waitingFor()
                .orElseGet(() -> new LeadershipState.WaitingFor("none", "", Instant.EPOCH, Optional.empty()));
    }

    private Revision observe(PublicRole role, Optional<LeaderRecord> leader, Optional<Wait> wait, Stores stores) {
        return observer.observe(
                new Snapshot(role, leader, wait.map(Wait::code), stores.withoutLastErrors(), true, Optional.empty()),
                wait);
    }

    @Test
    void documentedWaitCodesMatchEnum() {
        var documented = Document.read(Path.of("docs/runbooks.md")).firstColumnWith("redis_unreachable");

        assertThat(documented)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(Wait.Code.values()).map(Wait.Code::toString).toList());
    }
}
