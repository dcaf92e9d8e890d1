package io.incumbent.election.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.history.AllGroupsQuery;
import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.JobRun;
import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.election.history.LeadershipQueries.Entry;
import io.incumbent.election.history.LeadershipQueries.Filter;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@link Evidence} from which the status is computed. If PostgreSQL cannot be queried, methods throw
 * {@link DatabaseUnavailableException} or {@link PoolExhaustedException}.
 *
 * @param localState supplies the state of this instance, or empty if this process is not part of the election
 */
public record StatusReader(LeadershipQueries queries, Supplier<Optional<LeadershipState>> localState) {

    /** The number of history entries that are searched for the most recent outage. */
    private static final int RECENT_ENTRIES = 10;

    private static final int RECENT_RUNS = 5;

    /** An item of {@code GET /leadership/history}: the stored entry and, for a gap that is not idle, the outage. */
    @RegisterForReflection
    public record HistoryEntry(
            @JsonUnwrapped Entry entry,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Outage outage) {}

    /** Ignores a PostgreSQL replica, whose rows may be outdated. See {@link Evidence} for the parameters. */
    public Evidence evidence(String group, Optional<String> leaderlessImpact) {
        var snapshot = Optional.of(queries.snapshot()).filter(GroupSnapshot::primary);
        // Read the local state right after the snapshot, so that both describe nearly the same moment.
        var local = localState.get();
        var history = snapshot.isPresent() ? queries.history(Filter.NONE, RECENT_ENTRIES) : List.<Entry>of();
        List<JobRun> runs = snapshot.flatMap(GroupSnapshot::term)
                .map(latest -> queries.runs(latest.term(), RECENT_RUNS))
                .orElse(List.of());
        var work = snapshot.isPresent() ? queries.work() : WorkSnapshot.NONE;
        var job = snapshot.flatMap(_ -> queries.job());
        var blocker = snapshot.flatMap(queries::claimBlocker);
        return new Evidence(group, now(), local, snapshot, history, runs, work, job, blocker, leaderlessImpact);
    }

    /** Returns the evidence for the state of every group, by name. It omits past outages and stopped instances. */
    public static List<Evidence> allGroups(QueryRunner runner) {
        return AllGroupsQuery.read(runner, RECENT_RUNS).stream()
                .map(group -> new Evidence(
                        group.name(),
                        now(),
                        Optional.empty(),
                        Optional.of(group.snapshot()),
                        group.history(),
                        group.runs(),
                        group.work(),
                        group.job(),
                        group.claimBlocker(),
                        Optional.empty()))
                .toList();
    }

    /** Returns what this instance knows about the group without querying PostgreSQL. */
    public Evidence evidenceWithoutDatabase(String group) {
        return new Evidence(
                group,
                now(),
                localState.get(),
                Optional.empty(),
                List.of(),
                List.of(),
                WorkSnapshot.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** @param staleAfter the heartbeat age at which an instance is stale, or empty to use each instance's setting */
    public List<InstanceStatus> instances(Optional<Duration> staleAfter) {
        return new Roles(queries.snapshot(), localState.get()).instances(staleAfter);
    }

    /** Returns the most recent history entries that match the filter, newest first. */
    public List<HistoryEntry> history(Filter filter, int limit) {
        var entries = queries.history(filter, limit);
        boolean hasOpenGap = entries.stream().anyMatch(Outages::isOpenGap);
        Optional<GroupSnapshot> snapshot = hasOpenGap ? Optional.of(queries.snapshot()) : Optional.empty();
        var local = localState.get();
        // A leader that is riding through has an expired term, which the database alone reports as a gap.
        return entries.stream()
                .filter(entry -> !(Outages.isOpenGap(entry) && Roles.isRidingThrough(local, entry.term())))
                .map(entry -> Outages.annotate(entry, snapshot, local))
                .toList();
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.MILLIS);
    }
}
