package io.incumbent.run.lifecycle;

import io.incumbent.election.Term;
import java.time.Duration;
import java.time.Instant;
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

    /** Another pod has started this pod's run with the same command, so the result of that run is this pod's. */
    record Shared(RecordedRun run) implements RunDecision {}

    /** This pod's run has not started, and must wait for another run to end. */
    record Blocked(RecordedRun run) implements RunDecision {}

    /** This pod's scheduled time is so far from PostgreSQL's time that a duplicate run could go unnoticed. */
    record OutOfRange(Instant scheduledAt) implements RunDecision {}

    /** The runs were read after the start deadline, when retention may already have deleted a duplicate run. */
    record TooLate() implements RunDecision {}

    /** Neither the command line nor the group's record says which invocations belong to the same run. */
    record NoSchedule() implements RunDecision {}

    enum SkipReason {
        /** Another host runs or ran the same command. This is the only reason that needs no attention. */
        DUPLICATE,
        DIFFERENT_COMMAND,
        FAILED,
        INTERRUPTED,
        OUTCOME_UNKNOWN,
        /** A scheduler invokes a job once per host, so a person has probably started one of the two invocations. */
        SAME_HOST,
        /** See {@link DuplicateRule#isOffSchedule}. */
        OFF_SCHEDULE,
        /** A run that this invocation does not belong to has not ended yet. */
        STILL_RUNNING
    }

    /**
     * Decides for an invocation. Only a leader may act on {@link Vacant}, in the fenced transaction that read the runs.
     *
     * @param runs the latest runs, newest first, including all that the rule needs
     */
    static RunDecision of(JobInvocation invocation, DuplicateRule rule, List<RecordedRun> runs) {
        var instance = invocation.instance();
        var previous =
                runs.stream().filter(run -> !run.instance().equals(instance)).findFirst();
        var unknown = previous.filter(run -> run.status() == RecordedRun.Status.UNKNOWN);
        // An earlier attempt to record this run may have committed although its response was lost.
        var own = runs.stream().filter(run -> run.instance().equals(instance)).findFirst();
        if (own.isPresent()) {
            return new Recorded(own.get().term(), unknown);
        }
        boolean isPod = rule instanceof DuplicateRule.Kubernetes;
        var duplicate = rule.findRun(invocation, runs);
        if (duplicate.isPresent()) {
            var run = duplicate.get();
            return isPod && invocation.hasDigestOf(run)
                    ? new Shared(run)
                    : new Skip(reasonToSkip(invocation, rule, run), run);
        }
        for (var run : runs) {
            if (run.status() == RecordedRun.Status.RUNNING) {
                return isPod ? new Blocked(run) : new Skip(SkipReason.STILL_RUNNING, run);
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

    /**
     * Turns {@link Vacant} into {@link OutOfRange} if the pod is too early or too late for its scheduled time.
     *
     * @param age the age of the invocation, sampled after the runs were read
     */
    default RunDecision unlessOutOfRange(DuplicateRule rule, InvocationTime time, Duration age) {
        return this instanceof Vacant && rule instanceof DuplicateRule.ScheduledJob job && !job.mayStart(time, age)
                ? new OutOfRange(job.scheduledAt())
                : this;
    }

    private static SkipReason reasonToSkip(JobInvocation invocation, DuplicateRule rule, RecordedRun run) {
        if (run.commandDigest().isPresent() && !invocation.hasDigestOf(run)) {
            return SkipReason.DIFFERENT_COMMAND;
        }
        return switch (run.status()) {
            case RUNNING, FINISHED -> {
                if (invocation.isOnHostOf(run)) {
                    yield SkipReason.SAME_HOST;
                }
                yield rule.isOffSchedule(invocation.time(), run) ? SkipReason.OFF_SCHEDULE : SkipReason.DUPLICATE;
            }
            case FAILED -> SkipReason.FAILED;
            case INTERRUPTED -> SkipReason.INTERRUPTED;
            case UNKNOWN -> SkipReason.OUTCOME_UNKNOWN;
        };
    }
}
