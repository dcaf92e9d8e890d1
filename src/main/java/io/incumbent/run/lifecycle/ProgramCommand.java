package io.incumbent.run.lifecycle;

import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.run.lifecycle.ProgramEvent.Trust;
import java.time.Duration;

/** A side effect that {@link ProgramLifecycle} requests. */
public sealed interface ProgramCommand {

    /** Counts the recent failures of the program on this instance, including those before a restart of Incumbent. */
    record CountFailures(Term term) implements ProgramCommand {}

    /**
     * Records a new run of the job in a fenced transaction, unless another run is in the window or still running.
     *
     * @param extension how long the start deadline was suspended while the election waited after a promotion
     */
    record RecordRun(Duration extension) implements ProgramCommand {}

    /** Checks the job's runs while another instance is the leader. */
    record ReadRuns() implements ProgramCommand {}

    record RecordResult(Term term, RunResult result) implements ProgramCommand {}

    /** Reports that the job's previous run has no result. */
    record ReportUnknownOutcome(RecordedRun run) implements ProgramCommand {}

    /** Makes drains and the release of the term wait until {@link UnblockRelease}. */
    record BlockRelease() implements ProgramCommand {}

    record UnblockRelease() implements ProgramCommand {}

    record Start(Trust trust) implements ProgramCommand {}

    /** Lets the program run until the given time on the supervisor's clock. */
    record ExtendDeadline(long until) implements ProgramCommand {}

    /** Sends SIGTERM. {@code renewalsFailing} means that it is sent because the validity period is about to end. */
    record Terminate(boolean renewalsFailing) implements ProgramCommand {}

    /** Sends SIGKILL. */
    record Kill() implements ProgramCommand {}

    /** Reports that the start is delayed because the program has recently failed on this instance. */
    record ReportDelayedStart(int failures, Duration delay) implements ProgramCommand {}

    /** @param restarts whether the program will be restarted in the same term, unless the leader hands over first */
    record ReportFailure(WorkFailure failure, boolean restarts) implements ProgramCommand {}

    /** Asks the leader to hand over because of the failure that was just reported. */
    record RequestHandover(int exitCode) implements ProgramCommand {}

    /** Hands over during the restart delay, if a standby could start the program right away. */
    record OfferTerm(Term term) implements ProgramCommand {}

    /** Tests whether a restarted process could log in to both stores. */
    record TestLogin() implements ProgramCommand {}

    /** Reports that a failed program is restarted in place, because no other leader could be elected. */
    record ReportRestartInPlace() implements ProgramCommand {}

    /** Reports that the program did not exit within the stop timeout. */
    record ReportOverrun(Term term) implements ProgramCommand {}

    record ReportRestart(int exitCode, Duration delay) implements ProgramCommand {}

    /** Reports that {@link CountFailures} timed out, so the program starts as if it had no recent failures. */
    record ReportHistoryTimeout(Duration waited) implements ProgramCommand {}

    /** Records the program's exit code, steps down, and exits with that code. */
    record StepDownAndExit(Term term, int exitCode) implements ProgramCommand {}

    /**
     * Like {@link StepDownAndExit}, after the search for a standby has ended.
     *
     * @param termEnded whether the term is already over, which usually means that a standby has taken over
     */
    record ExitAfterFailure(Term term, int exitCode, boolean termEnded) implements ProgramCommand {}

    /** Reports why a {@code --once} invocation ends, and exits with the matching code. */
    record EndJob(JobEnding ending) implements ProgramCommand {}

    /** Exits immediately without releasing the term, because the program cannot be killed. */
    record Abandon() implements ProgramCommand {}
}
