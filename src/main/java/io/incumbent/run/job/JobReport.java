package io.incumbent.run.job;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.LeadershipState;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.run.lifecycle.DuplicateRule;
import io.incumbent.run.lifecycle.JobEnding;
import io.incumbent.run.lifecycle.RecordedRun;
import io.incumbent.run.lifecycle.RunDecision;
import io.incumbent.run.lifecycle.RunResult;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/**
 * The exit code and the explanation for an invocation of {@code incumbent run --once}.
 *
 * @param routine whether the message needs no attention. If false, it is printed regardless of the log level.
 */
public record JobReport(int exitCode, String message, boolean routine) {

    // From sysexits.h. A skipped job (75) is usually harmless, so an outage (69) has a different exit code.
    static final int EX_UNAVAILABLE = 69;
    static final int EX_TEMPFAIL = 75;

    private static final int USAGE_ERROR = 2;
    private static final int KILLED = 137;

    private static final String CREATE_JOB = " To run it now, use kubectl create job --from=cronjob/NAME.";

    public static JobReport of(JobEnding ending, LeadershipState state) {
        var job = "job \"%s\"".formatted(state.group());
        return switch (ending) {
            case JobEnding.Ran ran -> ofResult(job, ran.result());
            case JobEnding.Skipped(var reason, var run) ->
                new JobReport(
                        EX_TEMPFAIL,
                        "skipping %s: %s".formatted(job, describe(reason, run)),
                        /* routine= */ reason == RunDecision.SkipReason.DUPLICATE);
            case JobEnding.Shared shared -> ofSharedRun(job, shared);
            case JobEnding.OutOfRange(var scheduledAt) ->
                unavailable(("not starting %s: the name of its Kubernetes Job stands for the scheduled time %s, which"
                                        + " is more than %s ago or more than %s ahead by PostgreSQL's clock.")
                                .formatted(
                                        job,
                                        scheduledAt,
                                        DurationText.of(DuplicateRule.Kubernetes.MAX_DELAY),
                                        DurationText.of(DuplicateRule.Kubernetes.MAX_LEAD))
                        + CREATE_JOB);
            case JobEnding.LeaderWithoutRun(var waited) -> {
                var leader = state.leader().map(LeaderRecord::instance).orElse("another instance");
                yield notice(
                        EX_TEMPFAIL,
                        ("skipping %s: %s is the leader, but recorded no run within %s. It may be running an earlier"
                                        + " release, or a daemon in the same group.")
                                .formatted(job, leader, startDeadline(waited)));
            }
            case JobEnding.NoSchedule _ ->
                notice(
                        USAGE_ERROR,
                        job + " needs --expect-every or --window, so that a host that starts late does not repeat a"
                                + " run. Pass its schedule, as in --expect-every '0 2 * * *'. To run it by hand, add"
                                + " --force.");
            case JobEnding.NoLeader(var waited) -> unavailable(noLeaderMessage(state, waited));
            case JobEnding.Unconfirmed(var waited, var cause) ->
                unavailable("giving up on %s because its runs could not be checked or recorded within %s: %s"
                        .formatted(job, startDeadline(waited), cause));
        };
    }

    public static String unknownOutcome(String group, RecordedRun run) {
        return "the outcome of the previous run of job \"%s\" is unknown: it started %s, and recorded no result"
                .formatted(group, where(run));
    }

    private static JobReport ofSharedRun(String job, JobEnding.Shared shared) {
        var outcome = switch (shared.run().status()) {
            case FINISHED -> "succeeded.";
            case FAILED -> "failed.";
            case INTERRUPTED -> "was interrupted.";
            case RUNNING, UNKNOWN -> "the outcome of that run is unknown.";
        };
        var message = "skipping %s: it already started %s, and %s".formatted(job, where(shared.run()), outcome);
        return shared.succeeded()
                ? new JobReport(0, message, /* routine= */ true)
                : notice(EX_TEMPFAIL, message + CREATE_JOB);
    }

    private static JobReport ofResult(String job, RunResult result) {
        var noRetry = " No other host repeats this run.";
        return switch (result) {
            case RunResult.Exited(int exitCode, var _)
            when exitCode == KILLED ->
                notice(
                        KILLED,
                        job + " exited with code 137. It or incumbent-guard was probably killed with SIGKILL,"
                                + " for example because the host ran out of memory." + noRetry);
            case RunResult.Exited(int exitCode, var _) ->
                new JobReport(exitCode, job + " exited with code " + exitCode, /* routine= */ exitCode == 0);
            case RunResult.TimedOut _ ->
                notice(RunLog.TIMED_OUT, job + " was stopped because it exceeded --timeout (exit code 124)");
            case RunResult.LostLeadership _ ->
                unavailable(
                        job + " was interrupted because this instance could not renew its leadership (exit code 69)."
                                + noRetry);
            case RunResult.Stopped _ -> unavailable(job + " was interrupted by a shutdown or a switchover." + noRetry);
            case RunResult.NotStarted _ ->
                unavailable(job + " did not start, because this instance stopped being the leader just after it had"
                        + " recorded the run. To run it now, add --force.");
        };
    }

    private static String describe(RunDecision.SkipReason reason, RecordedRun run) {
        var force = " To run it anyway, add --force.";
        var template = switch (reason) {
            case DUPLICATE -> "it already started %s." + force;
            case DIFFERENT_COMMAND ->
                "a different command already started in the same group, %s. Give each job its own --group." + force;
            case FAILED -> "it already started %s, and failed." + force;
            case INTERRUPTED -> "it already started %s, and was interrupted." + force;
            case OUTCOME_UNKNOWN -> "it already started %s, and the outcome of that run is unknown." + force;
            case SAME_HOST -> "it already started %s, which is this host." + force;
            case OFF_SCHEDULE -> "it already started %s, which counts for the same scheduled time." + force;
            case STILL_RUNNING ->
                "the run that started %s is still running. Runs never overlap, even with --force. To stop a job that"
                        + " hangs, set --timeout.";
        };
        return template.formatted(where(run));
    }

    private static String startDeadline(Duration waited) {
        return DurationText.of(waited) + " (--start-deadline)";
    }

    private static String where(RecordedRun run) {
        return "on %s at %s".formatted(run.hostname(), run.startedAt().truncatedTo(ChronoUnit.SECONDS));
    }

    private static String noLeaderMessage(LeadershipState state, Duration waited) {
        var cause = state.waitingFor();
        return LogMessage.of("giving up on the job because group \"%s\" has had no leader for %s: %s"
                        .formatted(
                                state.group(),
                                startDeadline(waited),
                                cause.map(LeadershipState.WaitingFor::detail)
                                        .orElse("this instance could not acquire leadership")))
                .with("waitingFor", cause.map(LeadershipState.WaitingFor::code).orElse("election"))
                .with("status", EX_UNAVAILABLE)
                .toString();
    }

    private static JobReport unavailable(String message) {
        return notice(EX_UNAVAILABLE, message);
    }

    private static JobReport notice(int exitCode, String message) {
        return new JobReport(exitCode, message, /* routine= */ false);
    }
}
