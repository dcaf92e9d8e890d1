package io.incumbent.run.lifecycle;

import io.incumbent.election.Term;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Whether one invocation of a {@code --once} job may start, given the group's recorded runs. */
public sealed interface RunDecision {

    /** No other run prevents this invocation from starting the job. */
    record Vacant(Optional<RecordedRun> previousWithUnknownOutcome) implements RunDecision {}

    /** The run of this invocation is recorded. */
    record Recorded(Term term, Optional<RecordedRun> previousWithUnknownOutcome) implements RunDecision {}

    /** The invocation must not start the job because of another run. */
    record Skip(SkipReason reason, RecordedRun run) implements RunDecision {}

    /** The runs were read after the start deadline, when retention may already have deleted a duplicate run. */
    record TooLate() implements RunDecision {}

    enum SkipReason {
        /** The same command runs or ran in this window. This is the only reason that needs no attention. */
        DUPLICATE,
        DIFFERENT_COMMAND,
        INTERRUPTED,
        OUTCOME_UNKNOWN,
        /** A run outside this window has not ended yet. */
        STILL_RUNNING
    }

    /**
     * Decides for an invocation. Only a leader may act on {@link Vacant}, in the fenced transaction that read the runs.
     *
     * @param instance the ID of this process, which records at most one run
     * @param window how close in time another invocation must be to count as a duplicate
     * @param runs the latest runs, newest first, including all that can be within the window
     */
    static RunDecision of(
            String instance, InvocationTime invoked, Duration window, String commandDigest, List<RecordedRun> runs) {
        var previous =
                runs.stream().filter(run -> !run.instance().equals(instance)).findFirst();
        var unknown = previous.filter(run -> run.status() == RecordedRun.Status.UNKNOWN);
        // An earlier attempt to record this run may have committed although its response was lost.
        var own = runs.stream().filter(run -> run.instance().equals(instance)).findFirst();
        if (own.isPresent()) {
            return new Recorded(own.get().term(), unknown);
        }
        for (var run : runs) {
            if (invoked.isWithin(window, run.invoked())) {
                return new Skip(reasonToSkip(run, commandDigest), run);
            }
        }
        for (var run : runs) {
            if (run.status() == RecordedRun.Status.RUNNING) {
                return new Skip(SkipReason.STILL_RUNNING, run);
            }
        }
        return new Vacant(unknown);
    }

    /**
     * Turns {@link Vacant} into {@link TooLate} after the start deadline. {@link JobLifecycle} cannot enforce that
     * deadline if the process is paused while it reads the runs.
     *
     * @param age the age of the invocation, sampled after the runs were read
     */
    default RunDecision unlessTooLate(Duration age, Optional<Duration> startDeadline) {
        boolean late = startDeadline.filter(limit -> age.compareTo(limit) > 0).isPresent();
        return late && this instanceof Vacant ? new TooLate() : this;
    }

    private static SkipReason reasonToSkip(RecordedRun run, String commandDigest) {
        if (run.commandDigest().isPresent() && !run.commandDigest().get().equals(commandDigest)) {
            return SkipReason.DIFFERENT_COMMAND;
        }
        return switch (run.status()) {
            case RUNNING, FINISHED -> SkipReason.DUPLICATE;
            case INTERRUPTED -> SkipReason.INTERRUPTED;
            case UNKNOWN -> SkipReason.OUTCOME_UNKNOWN;
        };
    }
}
