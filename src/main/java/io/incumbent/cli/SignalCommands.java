package io.incumbent.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.platform.logging.LogText;
import java.util.List;
import java.util.Map;

/** Implements the commands that inspect and retry signals. */
record SignalCommands(Invocation invocation, ApiClient api) {

    private static final List<String> LIST_OPTIONS =
            List.of(Options.STATUS, Options.SOURCE, Options.KEY, Options.LIMIT, Options.CURSOR);

    /** Maps each filter of a bulk retry to its field in the request. */
    private static final Map<String, String> RETRY_FILTERS = Map.of(
            Options.STATUS, "status",
            Options.SOURCE, "source",
            Options.ERROR, "error",
            Options.RECEIVED_AFTER, "receivedAfter",
            Options.RECEIVED_BEFORE, "receivedBefore");

    int signals() {
        var id = invocation.argument();
        if (id.isPresent()) {
            invocation.reject("a signal ID", LIST_OPTIONS);
            var signal = api.get(path(id.get()), Map.of());
            invocation.printGroupOfList(api.group());
            invocation.print(signal, SignalFormatter.details(signal));
        } else {
            var page = api.get("/signals", Page.parameters(invocation, LIST_OPTIONS));
            invocation.printGroupOfList(api.group());
            Page.print(invocation, page, SignalFormatter.list(page));
        }
        return ExitCode.SUCCESS;
    }

    int queue() {
        var counts = api.get("/queue", Map.of());
        invocation.printGroupOfList(api.group());
        invocation.print(counts, SignalFormatter.queue(counts));
        return ExitCode.SUCCESS;
    }

    int retry() {
        var id = invocation.argument();
        if (id.isPresent()) {
            invocation.reject(
                    "a signal ID", RETRY_FILTERS.keySet().stream().sorted().toList());
            retryOne(id.get());
        } else if (invocation.has(Options.STATUS)) {
            retryMatching();
        } else {
            throw invocation.usageError("Specify a signal ID, or --status DEAD or --status FAILED to retry in bulk.");
        }
        return ExitCode.SUCCESS;
    }

    private void retryOne(String id) {
        var path = path(id);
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
        invocation.printGroup(api.group());
        var filter = newObject();
        RETRY_FILTERS.forEach((option, field) ->
                invocation.option(option, Object.class).ifPresent(value -> filter.put(field, value.toString())));
        // Use the instance's clock, because this host's clock may be far from the database's.
        var startedAt = api.get("/queue", Map.of()).path("asOf").asText();
        long total = 0;
        try {
            for (boolean more = true; more; ) {
                var batch = api.post("/signals/retry", filter).json();
                total += batch.path("retried").asLong();
                more = batch.path("more").asBoolean();
                filter.put("attemptedBefore", startedAt); // Do not select the signals that have failed again.
            }
        } catch (CommandFailure e) {
            if (total > 0) {
                invocation.warn(describe(total) + " Repeat the command to retry the rest.");
            }
            throw e;
        }
        invocation.print(
                newObject().put("retried", total).put("more", false), describe(total) + System.lineSeparator());
    }

    private static String describe(long retried) {
        return retried == 0
                ? "No signals match the filters."
                : "%d %s queued for immediate retry.".formatted(retried, retried == 1 ? "signal" : "signals");
    }

    private String path(String id) {
        if (id.isBlank()) {
            throw invocation.usageError("The signal ID is empty.");
        }
        return "/signals/" + ApiClient.encode(id);
    }

    private static ObjectNode newObject() {
        return JsonNodeFactory.instance.objectNode();
    }
}
