package io.incumbent.run.lifecycle;

import io.incumbent.election.Term;
import io.incumbent.run.lifecycle.RecordedRun.Status;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/** The runs in the database of a {@link JobSimulation}. */
final class SimulatedRuns {

    /** The runs by term. A run without a result has the status {@code RUNNING}. */
    private final TreeMap<Long, RecordedRun> runs = new TreeMap<>();

    void add(RecordedRun run) {
        runs.put(run.term().number(), run);
    }

    void recordResult(Term term, RunResult result) {
        var status = switch (result) {
            case RunResult.Exited exited -> exited.exitCode() == 0 ? Status.FINISHED : Status.FAILED;
            case RunResult.TimedOut _ -> Status.FAILED;
            default -> Status.INTERRUPTED;
        };
        runs.computeIfPresent(term.number(), (_, run) -> with(run, status));
    }

    /** Applies the retention, which never deletes the latest term. */
    void deleteBefore(Instant cutoff, long latestTerm) {
        runs.headMap(latestTerm).values().removeIf(run -> run.startedAt().isBefore(cutoff));
    }

    /** Returns the runs, newest first. */
    List<RecordedRun> read(LongPredicate isTermHeld) {
        return runs.descendingMap().values().stream()
                .map(run -> run.status() == Status.RUNNING
                                && !isTermHeld.test(run.term().number())
                        ? with(run, Status.UNKNOWN)
                        : run)
                .toList();
    }

    static RecordedRun with(RecordedRun run, Status status) {
        return new RecordedRun(
                run.term(),
                run.instance(),
                run.hostname(),
                run.invoked(),
                run.startedAt(),
                run.commandDigest(),
                status,
                run.forced());
    }
}
