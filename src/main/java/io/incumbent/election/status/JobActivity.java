package io.incumbent.election.status;

import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.JobRecord;
import io.incumbent.election.status.GroupStatus.Leader;
import java.util.List;
import java.util.Optional;

/** Determines whether a group is running an {@code incumbent run --once} job, is between runs, or has no job. */
record JobActivity(Evidence evidence, Optional<Leader> leader) {

    /** Returns whether the leader holds its term for a run of the job. */
    boolean isRunning() {
        return leader.isPresent()
                && evidence.runs().stream()
                        .anyMatch(run -> run.term() == leader.get().term());
    }

    /** Returns whether the group has no leader only because its job is between runs. */
    boolean isIdle() {
        var term = evidence.snapshot().flatMap(GroupSnapshot::term);
        if (leader.isPresent() || evidence.runs().isEmpty() || term.isEmpty()) {
            return false;
        }
        var row = term.get();
        // The history is newer than the snapshot, so the gap after the snapshot's term may already have ended.
        return evidence.history().stream().anyMatch(gap -> gap.idle() && gap.term() == row.term())
                && !Jobs.needsLeader(row, evidence.snapshot().orElseThrow(), evidence.local());
    }

    List<Finding> findings() {
        return status().map(job -> new JobFindings(job, evidence, isIdle()).findings())
                .orElse(List.of());
    }

    /** Old runs alone do not make a job, because the group may now be used for something else. */
    Optional<JobStatus> status() {
        if (evidence.job().isEmpty() && !isIdle() && !isRunning()) {
            return Optional.empty();
        }
        var job = evidence.job().orElse(JobRecord.EMPTY);
        return evidence.snapshot().map(snapshot -> JobStatus.of(job, evidence.runs(), snapshot.now()));
    }
}
