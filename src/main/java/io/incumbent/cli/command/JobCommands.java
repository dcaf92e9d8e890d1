package io.incumbent.cli.command;

import static io.incumbent.cli.output.JsonFields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.incumbent.cli.client.CommandFailure;
import io.incumbent.cli.client.JobSource;
import io.incumbent.cli.output.JobFormatter;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.JobArguments;
import io.incumbent.cli.syntax.Options;
import io.incumbent.platform.logging.LogText;
import io.incumbent.schedule.query.JobAction;
import io.incumbent.schedule.query.ResultCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Implements {@code runs}, {@code logs} and {@code jobs}. */
public record JobCommands(Invocation invocation, JobSource source) {

    private static final List<String> RUN_OPTIONS =
            List.of(Options.FROM, Options.TO, JobArguments.RESULT, Options.LIMIT, Options.CURSOR);

    /** How many runs each request reads in the search for one that has started. Any number may have been skipped. */
    private static final int SEARCH_PAGE_SIZE = 500;

    public int run() {
        return switch (invocation.command()) {
            case RUNS -> listRuns();
            case LOGS -> printOutput(invocation.argument().orElseThrow());
            case JOBS -> JobArguments.action(invocation).map(this::execute).orElseGet(this::listJobs);
            default -> throw new IllegalStateException(invocation.command().commandName() + " is not a job command");
        };
    }

    private int listRuns() {
        var parameters = Page.parameters(invocation, RUN_OPTIONS);
        invocation.argument().ifPresent(job -> parameters.put("job", job));
        var page = source.runs(parameters);
        printGroupOf(page.path("runs"));
        Page.print(invocation, page, JobFormatter.runs(page.path("runs")));
        return ExitCode.SUCCESS;
    }

    private int listJobs() {
        var list = source.jobs();
        printGroupOf(list.path("jobs"));
        invocation.print(list, JobFormatter.jobs(list.path("jobs")));
        return ExitCode.SUCCESS;
    }

    /** Names the group, unless the table has a column for it. */
    private void printGroupOf(JsonNode entries) {
        var groups = JobFormatter.groups(entries);
        (groups.size() == 1 ? Optional.of(groups.getFirst()) : source.group()).ifPresent(invocation::printGroupOfList);
    }

    private int printOutput(String runOrJob) {
        var document = runOrJob.matches("\\d+") ? source.output(runOrJob) : latestOutput(runOrJob);
        var output = document.path("output");
        if (!invocation.wantsJson()) {
            invocation.err().println(JobFormatter.summary(document.path("run")));
            JobFormatter.outputNotice(document).ifPresent(invocation::warn);
        }
        invocation.print(document, output.isTextual() ? output.asText() : "");
        return output.isTextual() ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }

    private JsonNode latestOutput(String job) {
        var group = source.inGroupOf(job);
        var run = latestStartedRun(group, job);
        if (run.hasNonNull("id")) {
            return group.output(text(run, "id"));
        }
        var withoutOutput = JsonNodeFactory.instance.objectNode();
        withoutOutput.set("run", run);
        return withoutOutput.putNull("output").put("omittedBytes", 0);
    }

    /** The run of a schedule counts as started once it has stored its signal. */
    private static JsonNode latestStartedRun(JobSource group, String job) {
        var parameters = new TreeMap<>(Map.of("job", job, "limit", String.valueOf(SEARCH_PAGE_SIZE)));
        while (true) {
            var page = group.runs(parameters);
            var started = page.path("runs")
                    .valueStream()
                    .filter(run -> run.hasNonNull("startedAt") || JobFormatter.hasResult(run, ResultCode.QUEUED))
                    .findFirst();
            if (started.isPresent()) {
                return started.get();
            }
            if (!page.hasNonNull("next")) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "no run of %s has started. To see missed and skipped runs, use 'incumbent runs'."
                                .formatted(LogText.quoted(job)));
            }
            parameters.put("cursor", text(page, "next"));
        }
    }

    private int execute(JobAction action) {
        var response = source.execute(action, invocation.argument(1).orElseThrow(), OperatorCommands.body(invocation));
        invocation.printGroup(text(response.path("job"), "group"));
        invocation.print(response, JobFormatter.confirmation(action, response));
        return ExitCode.SUCCESS;
    }
}
