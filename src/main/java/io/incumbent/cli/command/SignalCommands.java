package io.incumbent.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.incumbent.cli.client.ApiClient;
import io.incumbent.cli.output.SignalFormatter;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.Options;
import io.incumbent.platform.logging.LogText;
import java.util.List;
import java.util.Optional;

/** Implements the commands that inspect and retry signals. */
public record SignalCommands(Invocation invocation, ApiClient api) {

    public int signals() {
        var selection = selection();
        if (selection.id().isPresent()) {
            invocation.reject("a signal ID", SignalSelection.FILTERS);
            invocation.reject("a signal ID", List.of(Options.COUNT, Options.LIMIT, Options.CURSOR));
            show(selection.path(selection.id().get()));
        } else if (invocation.has(Options.COUNT)) {
            invocation.reject(Options.COUNT, List.of(Options.LIMIT, Options.CURSOR));
            count(selection);
        } else {
            list(selection);
        }
        return ExitCode.SUCCESS;
    }

    /** Prints the body as the instance returns it, because parsing would round numbers and drop repeated fields. */
    private void show(String path) {
        var response = api.get(path);
        invocation.printGroupOfList(api.group());
        var signal = response.json();
        Optional<String> jsonBody = invocation.wantsJson() || signal.has("bodyBase64")
                ? Optional.empty()
                : Optional.of(api.getText(path + "/body"));
        invocation.print(response.body(), SignalFormatter.details(signal, jsonBody));
    }

    /** The instance interrupts a long search, so one page can take several requests. */
    private void list(SignalSelection selection) {
        int limit = invocation.option(Options.LIMIT, Integer.class).orElse(Options.DEFAULT_LIMIT);
        var query = JsonNodeFactory.instance.objectNode().put("limit", limit);
        query.setAll(selection.filter());
        invocation.option(Options.CURSOR, String.class).ifPresent(cursor -> query.put("cursor", cursor));
        selection.warnAboutUnknownSource();
        var page = JsonNodeFactory.instance.objectNode();
        var signals = page.putArray("signals");
        while (true) {
            var part = api.get("/signals", query);
            part.path("signals").forEach(signals::add);
            page.set("next", part.get("next"));
            if (!page.hasNonNull("next") || signals.size() >= limit) {
                break;
            }
            reportSearch(signals.size());
            query.put("limit", limit - signals.size()).set("cursor", page.get("next"));
        }
        invocation.printGroupOfList(api.group());
        Page.print(invocation, page, SignalFormatter.list(signals));
    }

    private void count(SignalSelection selection) {
        var query = selection.filter();
        selection.warnAboutUnknownSource();
        var result = JsonNodeFactory.instance.objectNode().put("count", 0L);
        var statuses = result.putObject("statuses");
        while (true) {
            JsonNode part = api.get("/queue/count", query);
            result.put(
                    "count", result.path("count").asLong() + part.path("count").asLong());
            part.path("statuses")
                    .forEachEntry((status, count) ->
                            statuses.put(status, statuses.path(status).asLong() + count.asLong()));
            if (!part.hasNonNull("next")) {
                break;
            }
            reportSearch(result.path("count").asLong());
            query.set("cursor", part.get("next"));
        }
        invocation.printGroup(api.group());
        invocation.print(result, SignalFormatter.count(statuses) + "." + System.lineSeparator());
    }

    private void reportSearch(long found) {
        invocation.warn("Still searching. Found %s so far.".formatted(SignalFormatter.count(found)));
    }

    public int retry() {
        var selection = selection();
        var id = selection.single();
        if (id.isPresent()) {
            retryOne(selection, id.get());
            return ExitCode.SUCCESS;
        }
        var status = invocation.option(Options.STATUS, String.class);
        boolean includesCompleted = status.orElse("COMPLETED").equals("COMPLETED");
        if (includesCompleted && !selection.namesEventsOrPeriod()) {
            throw invocation.usageError(
                    status.isEmpty()
                            ? SignalSelection.NO_SELECTION
                            : "Replaying completed signals requires the start of a time range, or their content."
                                    + " Add --completed-after, --received-after, --where or --header.");
        }
        var path = includesCompleted ? BulkOperation.REPLAY_PATH : "/signals/retry";
        new BulkOperation(selection, path, BulkOperation.RETRY).run(Optional.empty());
        return ExitCode.SUCCESS;
    }

    private void retryOne(SignalSelection selection, String id) {
        var path = selection.path(id);
        invocation.printGroup(api.group());
        var body = selection.reason();
        // The message describes this state, so the retry must not apply to another one.
        api.find(path)
                .ifPresent(signal -> body.put("status", signal.path("status").asText()));
        boolean wasCompleted = body.path("status").asText().equals("COMPLETED");
        var response = api.post(path + "/retry", body);
        var message = "Signal " + LogText.oneLine(id)
                + (wasCompleted
                        ? " was already completed. It is queued and will be delivered again."
                        : " queued for delivery.");
        if (wasCompleted && invocation.wantsJson()) {
            invocation.warn(message);
        }
        invocation.print(response.body(), message + System.lineSeparator());
    }

    private SignalSelection selection() {
        return new SignalSelection(invocation, api, invocation.argument());
    }
}
