package io.incumbent.cli;

import static io.incumbent.cli.output.JsonFields.NONE;
import static io.incumbent.cli.output.JsonFields.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.cli.output.HistoryFormatter;
import io.incumbent.cli.output.JobFormatter;
import io.incumbent.cli.output.JsonFields;
import io.incumbent.cli.output.TextTable;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.platform.logging.LogText;
import java.io.PrintStream;
import java.util.stream.Collectors;

/** Prints the result of {@code incumbent groups}. */
public final class GroupsReport {

    private GroupsReport() {}

    /** Prints the document of {@code GET /groups}, and returns the exit code. */
    public static int print(JsonNode list, Action.ListGroups options, PrintStream out) {
        var groups = list.path("groups");
        var withProblems = groups.valueStream()
                .filter(group -> !group.path("problems").isEmpty())
                .toList();
        if (options.json()) {
            out.println(list);
        } else if (groups.isEmpty()) {
            out.println("This database has no groups.");
        } else {
            out.print(table(groups));
            if (!withProblems.isEmpty()) {
                out.printf("%nGroups that need attention (%d of %d):%n", withProblems.size(), groups.size());
            }
            withProblems.forEach(
                    group -> out.println("  " + LogText.oneLine(text(group, "group") + ": " + text(group, "reason"))));
        }
        return options.check() && !withProblems.isEmpty() ? ExitCode.NEEDS_ATTENTION : ExitCode.SUCCESS;
    }

    private static TextTable table(JsonNode groups) {
        var table = new TextTable("GROUP", "STATE", "PROBLEMS", "LEADER", "STANDBYS", "LAST RUN");
        for (var group : groups) {
            var problems =
                    group.path("problems").valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
            table.addRow(
                    text(group, "group"),
                    text(group, "state"),
                    problems.isEmpty() ? NONE : problems,
                    text(group.path("leader"), "name"),
                    text(group, "standbys"),
                    group.hasNonNull("jobs")
                            ? JobFormatter.counts(group.path("jobs"))
                            : lastRun(group.path("lastRun")));
        }
        return table;
    }

    private static String lastRun(JsonNode run) {
        return run.isObject()
                ? "%s ago, %s".formatted(JsonFields.elapsedSince(run, "startedAt"), HistoryFormatter.runResult(run))
                : NONE;
    }
}
