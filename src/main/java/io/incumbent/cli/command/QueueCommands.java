package io.incumbent.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.cli.client.ApiClient;
import io.incumbent.cli.client.CommandFailure;
import io.incumbent.cli.output.SignalFormatter;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.Options;
import io.incumbent.platform.logging.LogText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Implements {@code incumbent queue} and its actions. Confirmations are read from {@code in}. */
public record QueueCommands(Invocation invocation, ApiClient api, InputStream in) {

    public int run() {
        var action = invocation.argument();
        if (action.isEmpty()) {
            showCounts();
            return ExitCode.SUCCESS;
        }
        return switch (action.get()) {
            case "pause", "resume" -> pauseOrResume(action.get());
            case "delete" -> delete();
            default ->
                throw invocation.usageError(
                        "Unknown action '%s'. Use pause, resume or delete.".formatted(action.get()));
        };
    }

    private void showCounts() {
        rejectDeleteOptions("'queue' without an action");
        invocation.reject("'queue' without an action", List.of(Options.SOURCE, Options.REASON));
        var counts = api.get("/queue", Map.of());
        invocation.printGroupOfList(api.group());
        invocation.print(counts, SignalFormatter.queue(counts));
    }

    private int pauseOrResume(String action) {
        rejectDeleteOptions("'queue " + action + "'");
        if (invocation.argument(1).isPresent()) {
            throw invocation.usageError(
                    "'queue %s' takes no argument. To name a source, use --source.".formatted(action));
        }
        invocation.printGroup(api.group());
        new SignalSelection(invocation, api).warnAboutUnknownSource();
        var body = withReason(JsonNodeFactory.instance.objectNode());
        invocation.option(Options.SOURCE, String.class).ifPresent(source -> body.put("source", source));
        var state = api.post("/queue/" + action, body).json();
        invocation.print(state, SignalFormatter.pauses(state.path("pauses")));
        return ExitCode.SUCCESS;
    }

    private void rejectDeleteOptions(String command) {
        invocation.reject(command, SignalSelection.BULK_FILTERS);
        invocation.reject(command, List.of(Options.KEY, Options.YES));
    }

    private int delete() {
        var selection = new SignalSelection(invocation, api);
        var id = selection.single(invocation.argument(1));
        if (id.isPresent()) {
            var path = selection.path(id.get()) + "/delete";
            invocation.printGroup(api.group());
            var response = api.post(path, withReason(JsonNodeFactory.instance.objectNode()));
            invocation.print(response.body(), "Signal %s deleted.%n".formatted(LogText.oneLine(id.get())));
            return ExitCode.SUCCESS;
        }
        if (!invocation.has(Options.STATUS)) {
            throw invocation.usageError("Specify a signal ID or --key, or --status to delete in bulk.");
        }

        var request = withReason(selection.filterUntilNow());
        invocation.printGroup(api.group());
        selection.warnAboutUnknownSource();
        var deletion = new BulkOperation(invocation, api, "/queue/delete", "deleted");
        var approved = invocation.has(Options.YES) ? Optional.of(request) : countAndConfirm(request);
        long total = approved.isPresent() ? deletion.run(approved.get()).total() : 0;
        invocation.print(JsonNodeFactory.instance.objectNode().put("deleted", total), deletion.describe(total));
        return ExitCode.SUCCESS;
    }

    /** Returns the request that deletes only the signals that the user has confirmed, or empty if none match. */
    private Optional<ObjectNode> countAndConfirm(ObjectNode request) {
        var counting = new BulkOperation(invocation, api, "/queue/delete", "counted");
        var dryRun = request.deepCopy().put("dryRun", true);
        var count = counting.run(dryRun);
        if (count.total() <= 0) {
            return Optional.empty();
        }
        if (!confirm("Permanently delete %s? [y/N] ".formatted(BulkOperation.count(count.total())))) {
            throw new CommandFailure(ExitCode.FAILURE, "Nothing was deleted. To delete without a prompt, use --yes.");
        }
        return Optional.of(request.deepCopy()
                .put("changedBefore", count.changedBefore().orElseThrow())
                .put("maxCount", count.total()));
    }

    private boolean confirm(String question) {
        invocation.out().flush();
        invocation.err().print(question);
        invocation.err().flush();
        try {
            var answer = new BufferedReader(new InputStreamReader(in, UTF_8)).readLine();
            return answer != null && answer.strip().matches("(?i)y|yes");
        } catch (IOException _) {
            return false;
        }
    }

    private ObjectNode withReason(ObjectNode body) {
        invocation.option(Options.REASON, String.class).ifPresent(reason -> body.put("reason", reason));
        return body;
    }
}
