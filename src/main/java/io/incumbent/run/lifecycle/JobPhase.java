package io.incumbent.run.lifecycle;

import io.incumbent.election.Term;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/** The phases that only a {@code --once} job has. A job passes through each of them at most once, in this order. */
public sealed interface JobPhase extends ProgramState.Phase {

    /**
     * Waiting to become the leader and record a run, or to read the run of another invocation.
     *
     * @param checkAt when the runs may be checked next, or empty while a check is in progress
     * @param failure why the latest check failed, or empty if it did not
     * @param overlap the run that was still running at the latest successful check, if any
     * @param awaitsResult whether another pod was running this pod's run at the latest successful check
     */
    record Waiting(
            StartDeadline deadline,
            Optional<Deadline> checkAt,
            Optional<String> failure,
            Optional<Overlap> overlap,
            boolean awaitsResult)
            implements JobPhase {

        static Waiting until(StartDeadline deadline, Deadline checkAt, boolean awaitsResult) {
            return new Waiting(deadline, Optional.of(checkAt), Optional.empty(), Optional.empty(), awaitsResult);
        }

        Deadline giveUpAt() {
            return deadline.at();
        }

        Waiting withDeadline(StartDeadline next) {
            return new Waiting(next, checkAt, failure, overlap, awaitsResult);
        }

        Waiting whileChecking() {
            return new Waiting(deadline, /* checkAt= */ Optional.empty(), failure, overlap, awaitsResult);
        }

        Waiting afterFailedCheck(String cause, Deadline nextCheck) {
            return new Waiting(deadline, Optional.of(nextCheck), Optional.of(cause), overlap, awaitsResult);
        }

        Waiting afterCheck(Optional<Overlap> found, Deadline nextCheck) {
            return new Waiting(
                    deadline,
                    Optional.of(nextCheck),
                    /* failure= */ Optional.empty(),
                    found,
                    /* awaitsResult= */ false);
        }
    }

    /** Another run that has until {@code skipAt} to record its result. */
    record Overlap(RecordedRun run, Deadline skipAt) {}

    /**
     * The run has been recorded.
     *
     * @param program the phase of the job's processes
     * @param timeoutAt when the job is stopped, or empty if it has no timeout or has not started yet
     * @param stopReason why the job is being stopped, or empty if it is not
     */
    record InRun(Term term, ProgramState.Phase program, Optional<Deadline> timeoutAt, Optional<RunResult> stopReason)
            implements JobPhase {}

    /**
     * The job is gone. The term is kept until its result is stored, so that nobody reads the outcome as unknown.
     *
     * @param limit the latest time to which a ride-through can postpone {@code giveUpAt}
     */
    record RecordingResult(Term term, RunResult result, Deadline giveUpAt, Deadline limit) implements JobPhase {}

    /**
     * When an invocation gives up on starting its job. After a PostgreSQL promotion, the election waits before it
     * issues a new term, and that wait begins only when an instance first sees the promotion. The deadline is suspended
     * during the wait, because the invocation would otherwise fail although both stores work.
     *
     * @param extension how much the deadline has been extended
     * @param lastSeenWaitingAt the time of the latest {@link ProgramEvent.Observed}, if the election was waiting
     */
    record StartDeadline(Deadline at, Duration extension, Optional<Long> lastSeenWaitingAt) {

        /**
         * Observed events are at most a second apart, so a longer gap means that the process was paused. A pause must
         * not extend the deadline.
         */
        private static final Duration MAX_EXTENSION_PER_EVENT = Duration.ofSeconds(2);

        static StartDeadline after(Duration limit, long now) {
            return new StartDeadline(Deadline.after(limit, now), Duration.ZERO, Optional.empty());
        }

        /** Extends the deadline by the time for which it has been suspended since the previous event. */
        StartDeadline afterObservation(boolean electionIsWaiting, long now) {
            var elapsed = lastSeenWaitingAt
                    .map(since -> Duration.ofNanos(now - since))
                    .orElse(Duration.ZERO);
            var waited = ComparableUtils.min(elapsed, MAX_EXTENSION_PER_EVENT);
            return new StartDeadline(
                    new Deadline(at.nanos() + waited.toNanos()),
                    extension.plus(waited),
                    electionIsWaiting ? Optional.of(now) : Optional.empty());
        }
    }
}
