package io.incumbent.api.status;

import io.incumbent.election.WorkKind;
import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.GroupSnapshot.InstanceRow;
import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.election.history.JobRecord;
import io.incumbent.election.history.JobRun;
import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.election.history.WorkSnapshot;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A stub that returns fixed history and instance rows, or a configured failure, and records the query arguments. */
@Alternative
@Singleton
public class TestLeadershipQueries implements LeadershipQueries {

    static final List<LeadershipQueries.Entry> HISTORY = List.of(
            termEntry(8, "web-1-77aa01fe", "web-1", "2026-01-02T03:05:00Z", null, 12.5, null),
            new LeadershipQueries.Entry(
                    LeadershipQueries.GAP,
                    7,
                    "web-0-1c9e04ab",
                    "web-0",
                    Instant.parse("2026-01-02T03:04:55Z"),
                    Instant.parse("2026-01-02T03:05:00Z"),
                    5,
                    null,
                    null,
                    "redis_unreachable",
                    "timeout",
                    "web-1-77aa01fe",
                    Instant.parse("2026-01-02T03:04:45Z"),
                    null,
                    null,
                    null,
                    false,
                    false),
            termEntry(
                    7,
                    "web-0-1c9e04ab",
                    "web-0",
                    "2026-01-02T03:04:05.678901Z",
                    "2026-01-02T03:04:55Z",
                    49.321,
                    "expired"));
    private static final InstanceRow INSTANCE = new InstanceRow(
            "web-1-77aa01fe",
            Optional.of("web-1"),
            "web-1",
            "0.1.0",
            Optional.empty(),
            Instant.parse("2026-01-02T03:00:00Z"),
            Instant.parse("2026-01-02T03:05:10Z"),
            Duration.ofSeconds(30),
            "standing",
            0,
            WorkKind.NONE,
            false,
            Optional.empty(),
            Optional.of(Duration.ofSeconds(9)),
            Optional.of(Duration.ofSeconds(1)),
            Optional.of(Duration.ofSeconds(3)),
            Optional.empty(),
            Optional.empty());
    private static final TermRow TERM = new TermRow(
            8,
            "web-1-77aa01fe",
            "web-1",
            Instant.parse("2026-01-02T03:05:00Z"),
            Instant.parse("2026-01-02T03:05:09Z"),
            Instant.parse("2026-01-02T03:05:18Z"),
            Optional.of(Duration.ofSeconds(9)),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false);
    private static final GroupSnapshot SNAPSHOT =
            new GroupSnapshot(Instant.parse("2026-01-02T03:05:11.250Z"), true, Optional.of(TERM), List.of(INSTANCE));
    private static final WorkSnapshot WORK = new WorkSnapshot(
            SNAPSHOT.now(),
            Optional.empty(),
            Optional.empty(),
            List.of(new WorkSnapshot.Failure(
                    7,
                    "web-0-1c9e04ab",
                    "web-0",
                    Instant.parse("2026-01-02T03:04:30Z"),
                    "reported",
                    null,
                    true,
                    Optional.of(Duration.ZERO),
                    Duration.ZERO)));

    private final AtomicBoolean onVirtualThread = new AtomicBoolean();
    private volatile @Nullable RuntimeException failure;
    private volatile int lastLimit;
    private volatile LeadershipQueries.Filter lastFilter = new LeadershipQueries.Filter(
            Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    private volatile Optional<LatestTerm> latestTerm = Optional.empty();

    public void reset() {
        failure = null;
        lastLimit = 0;
    }

    public void failWith(RuntimeException e) {
        failure = e;
    }

    void setLatestTerm(@Nullable LatestTerm newest) {
        latestTerm = Optional.ofNullable(newest);
    }

    int lastLimit() {
        return lastLimit;
    }

    LeadershipQueries.Filter lastFilter() {
        return lastFilter;
    }

    boolean ranOnVirtualThread() {
        return onVirtualThread.get();
    }

    @Override
    public List<LeadershipQueries.Entry> history(LeadershipQueries.Filter filter, int limit) {
        this.lastLimit = limit;
        this.lastFilter = filter;
        return returnOrThrow(HISTORY.subList(0, Math.min(limit, HISTORY.size())));
    }

    @Override
    public List<JobRun> runs(long lastTerm, int limit) {
        return returnOrThrow(List.of());
    }

    @Override
    public Optional<LatestTerm> latestTerm() {
        return returnOrThrow(latestTerm);
    }

    @Override
    public GroupSnapshot snapshot() {
        return returnOrThrow(SNAPSHOT);
    }

    @Override
    public Optional<JobRecord> job() {
        return Optional.empty();
    }

    @Override
    public Optional<Integer> claimBlocker(GroupSnapshot snapshot) {
        return Optional.empty();
    }

    @Override
    public WorkSnapshot work() {
        return returnOrThrow(WORK);
    }

    private static LeadershipQueries.Entry termEntry(
            long term,
            String instance,
            String hostname,
            String from,
            @Nullable String to,
            double seconds,
            @Nullable String lossReason) {
        return new LeadershipQueries.Entry(
                "leadership",
                term,
                instance,
                hostname,
                Instant.parse(from),
                to == null ? null : Instant.parse(to),
                seconds,
                "elected",
                lossReason,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                false,
                false);
    }

    private <T> T returnOrThrow(T rows) {
        onVirtualThread.set(Thread.currentThread().isVirtual());
        var exception = failure;
        if (exception != null) {
            throw exception;
        }
        return rows;
    }
}
