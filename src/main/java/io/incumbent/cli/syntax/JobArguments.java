package io.incumbent.cli.syntax;

import static io.incumbent.cli.syntax.ArgSpecs.choice;
import static io.incumbent.cli.syntax.ArgSpecs.duration;
import static io.incumbent.cli.syntax.ArgSpecs.positional;
import static io.incumbent.cli.syntax.ArgSpecs.time;

import io.incumbent.platform.logging.LogText;
import io.incumbent.schedule.query.JobAction;
import io.incumbent.schedule.query.JobCommand;
import io.incumbent.schedule.query.ResultCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;

/** Declares and validates the arguments of {@code runs}, {@code logs} and {@code jobs}. */
public final class JobArguments {

    public static final String RESULT = "--result";

    private JobArguments() {}

    static List<ArgSpec> ofRuns() {
        return List.of(
                positional("JOB", /* required= */ false, "Show only the runs of this job or schedule."),
                time(Options.FROM, "Show only runs that were due at or after this time." + Options.TIME_FORMAT),
                time(Options.TO, "Show only runs that were due before this time."),
                choice(RESULT, "RESULT", "Show only runs with this result", ResultCode.selectors()),
                Options.limit(),
                Options.cursor());
    }

    static List<ArgSpec> ofLogs() {
        return List.of(positional(
                "RUN", /* required= */ true, "The ID of a run, or the name of a job for its latest run that started."));
    }

    static List<ArgSpec> ofJobs() {
        return List.of(
                positional("ACTION", /* required= */ false, "run, suspend or resume."),
                positional(1, "NAME", /* required= */ false, "The name of the job."),
                Options.reason(),
                duration(Options.FOR, Duration.ofSeconds(1), JobCommand.MAX_SUSPENSION, """
                        Suspend the job for this long, such as 2h. Default: until you resume it."""));
    }

    /** Returns the action of {@code jobs}, or empty if the command only reads. Throws if the arguments conflict. */
    public static Optional<JobAction> action(Invocation invocation) {
        if (invocation.command() != Command.JOBS) {
            return Optional.empty();
        }
        var word = invocation.argument();
        if (word.isEmpty()) {
            invocation.reject("the list of jobs", List.of(Options.REASON, Options.FOR));
            return Optional.empty();
        }
        var action = Stream.of(JobAction.values())
                .filter(known -> known.code().equals(word.get()))
                .findFirst()
                .orElseThrow(() -> invocation.usageError(
                        "Unknown action %s. Specify run, suspend or resume. For a job's runs, use 'incumbent runs JOB'."
                                .formatted(LogText.quoted(word.get()))));
        if (invocation.argument(1).isEmpty()) {
            throw invocation.usageError("Specify the name of the job. 'incumbent jobs' lists the names.");
        }
        if (action != JobAction.SUSPEND) {
            invocation.reject("'jobs " + action.code() + "'", List.of(Options.FOR));
        } else if (!invocation.has(Options.REASON)) {
            throw invocation.usageError("Specify with --reason why the job is suspended. The status shows the reason.");
        }
        return Optional.of(action);
    }
}
