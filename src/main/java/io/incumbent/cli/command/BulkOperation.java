package io.incumbent.cli.command;

import static io.incumbent.cli.output.SignalFormatter.count;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.cli.client.CommandFailure;
import io.incumbent.cli.output.SignalFormatter;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.Options;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.operations.BatchCursor;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Runs a bulk retry or deletion one step at a time. It prints the result, and its progress on standard error. */
record BulkOperation(SignalSelection selection, String path, Wording wording) {

    static final String REPLAY_PATH = "/queue/replay";

    static final Wording RETRY = new Wording("retry", "queued for delivery", "retried");
    static final Wording DELETE = new Wording("delete", "deleted", "deleted");

    private static final int SIGNALS_PER_PROGRESS_LINE = 10_000;

    private static final int MAX_ATTEMPTS = 5;
    private static final Duration INITIAL_RETRY_DELAY = Duration.ofMillis(200);

    /** @param field the name of the count in the JSON output */
    record Wording(String verb, String participle, String field) {}

    /** @param confirmation receives the result of a dry run, and throws unless the user accepts it */
    void run(Optional<Consumer<JsonNode>> confirmation) {
        var request = selection.filter();
        selection.name().ifPresent(name -> request.put("name", name));
        request.putIfAbsent("status", request.textNode("ANY"));
        request.setAll(selection.reason());
        invocation().printGroup(selection.api().group());
        selection.warnAboutUnknownSource();

        boolean dryRun = invocation().has(Options.DRY_RUN);
        if (dryRun || confirmation.isPresent()) {
            var preview = runSteps(request.deepCopy().put("dryRun", true));
            if (dryRun) {
                printPreview(preview);
                return;
            }
            if (!preview.path("pending").isEmpty()) {
                confirmation.orElseThrow().accept(preview);
            }
            request.set("cursor", preview.get("confirmation"));
        }
        printResult(runSteps(request));
    }

    /** Sends the request until the response has no next cursor, and returns the last response. */
    private JsonNode runSteps(ObjectNode request) {
        var key = UUID.randomUUID().toString();
        var previous = new AtomicReference<JsonNode>(JsonNodeFactory.instance.missingNode());
        var onSignal = new Thread(() -> reportInterruption(request, previous.get()), "report-interruption");
        Runtime.getRuntime().addShutdownHook(onSignal);
        try {
            while (true) {
                var batch = send(request, key);
                reportContinuation(batch);
                if (previous.get().hasNonNull("continuedFrom")) { // Only the first response has this field.
                    ((ObjectNode) batch).set("continuedFrom", previous.get().get("continuedFrom"));
                }
                if (!batch.hasNonNull("next")) {
                    return batch;
                }
                reportProgress(previous.getAndSet(batch), batch);
                request.set("cursor", batch.get("next"));
            }
        } catch (CommandFailure e) {
            return onFailure(request, previous.get(), e);
        } finally {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        }
    }

    private void reportContinuation(JsonNode batch) {
        if (batch.hasNonNull("continuedFrom")) {
            var message = path.equals(REPLAY_PATH)
                    ? "Continuing the unfinished replay of %s. Only its remaining signals are selected."
                    : "Continuing the unfinished operation of %s. Its remaining signals are included.";
            invocation()
                    .warn(message.formatted(
                            LogText.oneLine(batch.path("continuedFrom").asText())));
        }
    }

    /** A step of the selection takes a few seconds or finds 10,000 signals, so each of them gets a line. */
    private void reportProgress(JsonNode previous, JsonNode batch) {
        long total = batch.path("total").asLong();
        long pending = SignalFormatter.sum(batch.path("pending"));
        if (total == 0 && pending >= SignalFormatter.sum(previous.path("pending")) && !isLast(batch.path("next"))) {
            invocation().warn("%s selected so far.".formatted(count(pending)));
        } else if (total / SIGNALS_PER_PROGRESS_LINE > previous.path("total").asLong() / SIGNALS_PER_PROGRESS_LINE) {
            invocation().warn("%s %s so far, %d remaining.".formatted(count(total), wording.participle(), pending));
        }
    }

    private JsonNode onFailure(ObjectNode request, JsonNode previous, CommandFailure failure) {
        boolean outcomeUnknown = failure.exitCode() == ExitCode.IN_PROGRESS;
        if (request.has("dryRun") && outcomeUnknown) {
            throw new CommandFailure(
                    ExitCode.FAILURE, "Cannot select the signals, so nothing was changed. " + failure.reason());
        }
        if (outcomeUnknown || !previous.isMissingNode()) {
            reportInterruption(request, previous);
        }
        if (isLast(previous.path("next"))) {
            return previous;
        }
        throw failure;
    }

    private void reportInterruption(ObjectNode request, JsonNode previous) {
        if (isLast(previous.path("next"))) {
            invocation()
                    .warn("All signals are queued, but the replay may still be recorded as unfinished."
                            + " Do not repeat the command.");
        } else if (!request.has("dryRun")) {
            long total = previous.path("total").asLong();
            var message = total == 0
                    ? "Interrupted before the instance reported a change. Repeat the command. If nothing was changed,"
                            + " it starts over, and relative times count from then."
                    : "Interrupted with at least %s %s. Repeat the command to continue."
                            .formatted(count(total), wording.participle());
            invocation().warn(message);
        }
    }

    private static boolean isLast(JsonNode cursor) {
        return BatchCursor.parse(cursor.asText()).filter(BatchCursor::last).isPresent();
    }

    /** Repeats a request whose response was lost. The cursor and the idempotency key make that safe. */
    private JsonNode send(ObjectNode body, String key) {
        Optional<CommandFailure> lostResponse = Optional.empty();
        for (int attempt = 1; ; attempt++) {
            try {
                return selection
                        .api()
                        .post(path, Map.of("Idempotency-Key", key), body)
                        .json();
            } catch (CommandFailure e) {
                // IN_PROGRESS means that the response was lost. That failure takes precedence over later ones, because
                // the request may have taken effect even if its retry is rejected.
                if (e.exitCode() == ExitCode.IN_PROGRESS) {
                    lostResponse = Optional.of(e);
                }
                if (lostResponse.isEmpty() || attempt == MAX_ATTEMPTS) {
                    throw lostResponse.orElse(e);
                }
            }
            LockSupport.parkNanos(INITIAL_RETRY_DELAY.toNanos() << (attempt - 1));
        }
    }

    private void printPreview(JsonNode preview) {
        var pending = preview.path("pending");
        requireNamedSignal(preview);
        var json = JsonNodeFactory.instance.objectNode().put("count", SignalFormatter.sum(pending));
        json.set("statuses", pending);
        json.set("left", preview.get("left"));
        json.set("sample", preview.get("sample"));
        var summary = "Would %s %s.%n".formatted(wording.verb(), SignalFormatter.count(pending))
                + SignalFormatter.left(preview.path("left"));
        invocation().print(json, summary + SignalFormatter.sample(preview));
    }

    private void printResult(JsonNode batch) {
        requireNamedSignal(batch);
        long total = batch.path("total").asLong();
        var json = JsonNodeFactory.instance.objectNode().put(wording.field(), total);
        if (wording.equals(RETRY)) {
            json.put("more", false);
        }
        json.set("left", batch.get("left"));
        var left = batch.path("left");
        invocation()
                .print(
                        json,
                        matchesNothing(batch)
                                ? "No signals match the filters." + System.lineSeparator()
                                : "%s %s.%n".formatted(count(total), wording.participle())
                                        + SignalFormatter.left(left));
        if (path.equals(REPLAY_PATH) && batch.hasNonNull("continuedFrom") && total == 0 && !batch.hasNonNull("next")) {
            invocation().warn("That replay had nothing left to do. Repeating the command starts a new one.");
        }
    }

    /** A command that names a signal has failed if it does not find that signal. */
    private void requireNamedSignal(JsonNode batch) {
        if (matchesNothing(batch) && selection.id().isPresent()) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "Signal %1$s does not exist, or does not match the filters. Run 'incumbent signals %1$s'."
                            .formatted(LogText.oneLine(selection.id().get())));
        }
    }

    private static boolean matchesNothing(JsonNode batch) {
        return batch.path("total").asLong() == 0
                && batch.path("pending").isEmpty()
                && batch.path("left").isEmpty()
                && !batch.hasNonNull("continuedFrom");
    }

    private Invocation invocation() {
        return selection.invocation();
    }
}
