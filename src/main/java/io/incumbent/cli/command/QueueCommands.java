package io.incumbent.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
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
import java.util.function.Consumer;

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
        var selection = new SignalSelection(invocation, api, Optional.empty());
        selection.warnAboutUnknownSource();
        var body = selection.reason();
        invocation.option(Options.SOURCE, String.class).ifPresent(source -> body.put("source", source));
        var state = api.post("/queue/" + action, body).json();
        invocation.print(state, SignalFormatter.pauses(state.path("pauses")));
        if (action.equals("resume")
                && !body.has("source")
                && !state.path("pauses").isEmpty()) {
            invocation.warn("The pauses of single sources remain. To end one, add --source.");
        }
        return ExitCode.SUCCESS;
    }

    private void rejectDeleteOptions(String command) {
        invocation.reject(command, SignalSelection.BULK_FILTERS);
        invocation.reject(command, List.of(Options.KEY, Options.YES, Options.DRY_RUN));
    }

    private int delete() {
        var selection = new SignalSelection(invocation, api, invocation.argument(1));
        var id = selection.single();
        if (id.isPresent()) {
            var path = selection.path(id.get()) + "/delete";
            invocation.printGroup(api.group());
            var response = api.post(path, selection.reason());
            invocation.print(response.body(), "Signal %s deleted.%n".formatted(LogText.oneLine(id.get())));
            return ExitCode.SUCCESS;
        }
        if (!invocation.has(Options.STATUS) && !selection.namesEventsOrPeriod()) {
            throw invocation.usageError(SignalSelection.NO_SELECTION);
        }
        Optional<Consumer<JsonNode>> confirmation =
                invocation.has(Options.YES) ? Optional.empty() : Optional.of(this::requireConfirmation);
        new BulkOperation(selection, "/queue/delete", BulkOperation.DELETE).run(confirmation);
        return ExitCode.SUCCESS;
    }

    private void requireConfirmation(JsonNode preview) {
        var question = "Permanently delete %s? [y/N] ".formatted(SignalFormatter.count(preview.path("pending")));
        if (!confirm(SignalFormatter.sample(preview) + question)) {
            throw new CommandFailure(ExitCode.FAILURE, "Nothing was deleted. To delete without a prompt, use --yes.");
        }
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
}
