package io.incumbent.cli.command;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.cli.client.ApiClient;
import io.incumbent.cli.client.CommandFailure;
import io.incumbent.cli.output.SignalFormatter;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.Options;
import io.incumbent.platform.logging.LogText;
import java.util.List;
import java.util.Map;

/** Implements the commands that inspect and retry signals. */
public record SignalCommands(Invocation invocation, ApiClient api) {

    private static final List<String> LIST_OPTIONS =
            List.of(Options.STATUS, Options.SOURCE, Options.KEY, Options.LIMIT, Options.CURSOR);

    public int signals() {
        var id = invocation.argument();
        if (id.isPresent()) {
            invocation.reject("a signal ID", LIST_OPTIONS);
            var signal = api.get(selection().path(id.get()), Map.of());
            invocation.printGroupOfList(api.group());
            invocation.print(signal, SignalFormatter.details(signal));
        } else {
            selection().warnAboutUnknownSource();
            var page = api.get("/signals", Page.parameters(invocation, LIST_OPTIONS));
            invocation.printGroupOfList(api.group());
            Page.print(invocation, page, SignalFormatter.list(page));
        }
        return ExitCode.SUCCESS;
    }

    public int retry() {
        var id = selection().single(invocation.argument());
        var status = invocation.option(Options.STATUS, String.class);
        if (id.isPresent()) {
            retryOne(id.get());
        } else if (status.isEmpty()) {
            throw invocation.usageError("Specify a signal ID or --key, or --status to retry in bulk.");
        } else if (status.get().equals("COMPLETED")) {
            replayCompleted();
        } else {
            retryMatching();
        }
        return ExitCode.SUCCESS;
    }

    private void replayCompleted() {
        if (!invocation.has(Options.COMPLETED_AFTER) && !invocation.has(Options.RECEIVED_AFTER)) {
            throw invocation.usageError(
                    "Replaying completed signals requires a time range. Add --completed-after or --received-after.");
        }
        // The name lets the instance continue an interrupted replay if the same command is repeated.
        var request = selection().filterUntilNow().put("name", selection().filterText());
        request.remove("status");
        invocation.printGroup(api.group());
        selection().warnAboutUnknownSource();
        var replay = new BulkOperation(invocation, api, "/queue/replay", "queued for replay");
        long total = replay.run(request).total();
        invocation.print(newObject().put("retried", total).put("more", false), replay.describe(total));
    }

    private void retryOne(String id) {
        var path = selection().path(id);
        invocation.printGroup(api.group());
        boolean wasCompleted = api.find(path)
                .filter(signal -> signal.path("status").asText().equals("COMPLETED"))
                .isPresent();
        var response = api.post(path + "/retry", newObject());
        var message = "Signal " + LogText.oneLine(id)
                + (wasCompleted
                        ? " was already completed. It is queued and will be delivered again."
                        : " queued for immediate retry.");
        if (wasCompleted && invocation.wantsJson()) {
            invocation.warn(message);
        }
        invocation.print(response.body(), message + System.lineSeparator());
    }

    private void retryMatching() {
        invocation.reject("a status other than COMPLETED", List.of(Options.COMPLETED_AFTER, Options.COMPLETED_BEFORE));
        invocation.printGroup(api.group());
        selection().warnAboutUnknownSource();
        var filter = selection().filter();
        // A retried signal may fail again while this runs, so later batches select only attempts from before the start.
        // Get that time from the instance, because this host's clock may be far from the database's.
        var startedAt = api.get("/queue", Map.of()).path("asOf").asText();
        var verb = "queued for immediate retry";
        long total = 0;
        try {
            for (boolean more = true; more; ) {
                var batch = api.post("/signals/retry", filter).json();
                total += batch.path("retried").asLong();
                more = batch.path("more").asBoolean();
                filter.put("attemptedBefore", startedAt);
            }
        } catch (CommandFailure e) {
            if (total > 0) {
                invocation.warn(BulkOperation.describe(total, verb) + " Repeat the command to retry the rest.");
            }
            throw e;
        }
        var summary = BulkOperation.describe(total, verb) + System.lineSeparator();
        invocation.print(newObject().put("retried", total).put("more", false), summary);
    }

    private SignalSelection selection() {
        return new SignalSelection(invocation, api);
    }

    private static ObjectNode newObject() {
        return JsonNodeFactory.instance.objectNode();
    }
}
