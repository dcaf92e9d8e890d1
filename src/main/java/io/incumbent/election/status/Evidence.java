package io.incumbent.election.status;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.JobRecord;
import io.incumbent.election.history.JobRun;
import io.incumbent.election.history.LeadershipQueries.Entry;
import io.incumbent.election.history.WorkSnapshot;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Everything that the status is computed from.
 *
 * @param local the state of the reporting instance, or empty if this process does not take part in the election. It
 *     takes precedence over the snapshot, so it must be read after the snapshot to be the newer of the two.
 * @param snapshot the term and the instances, or empty if the PostgreSQL primary did not respond
 * @param history the most recent history entries, newest first
 * @param runs the most recent runs of the group's job, newest first. None is newer than the snapshot's term.
 * @param job the record of the group's job, if it has one
 * @param claimBlocker the process ID of a PostgreSQL backend that keeps the group from electing a leader
 * @param leaderlessImpact a sentence that describes the consequences of having no leader
 */
public record Evidence(
        String group,
        Instant asOf,
        Optional<LeadershipState> local,
        Optional<GroupSnapshot> snapshot,
        List<Entry> history,
        List<JobRun> runs,
        WorkSnapshot work,
        Optional<JobRecord> job,
        Optional<Integer> claimBlocker,
        Optional<String> leaderlessImpact) {}
