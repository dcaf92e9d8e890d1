package io.incumbent.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.cli.client.ApiClient;
import io.incumbent.cli.client.CommandFailure;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.platform.logging.LogText;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a replay or a deletion one batch at a time, and reports its progress on standard error.
 *
 * @param verb the past participle for messages, such as "deleted"
 */
record BulkOperation(Invocation invocation, ApiClient api, String path, String verb) {

    private static final int SIGNALS_PER_PROGRESS_LINE = 10_000;

    private static final int MAX_ATTEMPTS = 5;
    private static final Duration INITIAL_RETRY_DELAY = Duration.ofMillis(200);

    /** Ends the cursor once a replay has queued all signals. Sending that cursor only marks the replay finished. */
    private static final String FINAL_CURSOR_SUFFIX = ".ffffffff-ffff-ffff-ffff-ffffffffffff";

    /** @param changedBefore the filter that limits a deletion to the signals that a dry run has counted */
    record Result(long total, Optional<String> changedBefore) {}

    /**
     * Sends the request until the response has no next cursor. Each request after the first also carries the cursor and
     * the {@code changedBefore} from the previous response, so a body with a cursor means that a batch has succeeded.
     */
    Result run(ObjectNode request) {
        var body = request.deepCopy();
        var key = UUID.randomUUID().toString();
        long total = 0;
        long earlierTotal = 0; // The share of the instance's total that earlier commands have processed.
        try {
            while (true) {
                var batch = send(body, key);
                long inBatch = batch.path("count").asLong();
                if (batch.hasNonNull("continuedFrom")) { // An earlier command was interrupted during this replay.
                    earlierTotal = batch.path("total").asLong() - inBatch;
                    invocation.warn("Continuing the unfinished replay of %s, with its original time range."
                            .formatted(
                                    LogText.oneLine(batch.path("continuedFrom").asText())));
                }
                if (batch.has("changedBefore")) {
                    body.set("changedBefore", batch.path("changedBefore"));
                }
                long previous = total;
                // The instance's total also covers a batch whose response was lost, but not every response has one.
                total = batch.has("total") ? batch.path("total").asLong() - earlierTotal : total + inBatch;
                if (!batch.hasNonNull("next")) {
                    return new Result(
                            total,
                            Optional.ofNullable(body.path("changedBefore").textValue()));
                }
                boolean isProgressDue = total / SIGNALS_PER_PROGRESS_LINE > previous / SIGNALS_PER_PROGRESS_LINE;
                if (isProgressDue) {
                    invocation.warn("%s %s so far.".formatted(count(total), verb));
                }
                body.set("cursor", batch.path("next"));
            }
        } catch (CommandFailure e) {
            return onInterrupted(body, total, e);
        }
    }

    private Result onInterrupted(ObjectNode body, long total, CommandFailure failure) {
        boolean outcomeUnknown = failure.exitCode() == ExitCode.IN_PROGRESS;
        if (body.has("dryRun")) {
            throw outcomeUnknown
                    ? new CommandFailure(
                            ExitCode.FAILURE, "Cannot count the signals, so nothing was deleted. " + failure.reason())
                    : failure;
        }
        if (body.path("cursor").asText().endsWith(FINAL_CURSOR_SUFFIX)) {
            invocation.warn("All signals are queued, but the replay may still be recorded as unfinished."
                    + " Do not repeat the command.");
            return new Result(total, Optional.empty());
        }
        boolean mayHaveChangedSignals = outcomeUnknown || body.has("cursor");
        if (mayHaveChangedSignals) {
            invocation.warn(
                    "Interrupted with at least %s %s. Repeat the command to continue.".formatted(count(total), verb));
        }
        throw failure;
    }

    /** Repeats a request whose response was lost. The cursor and the idempotency key make that safe. */
    private JsonNode send(ObjectNode body, String key) {
        Optional<CommandFailure> lostResponse = Optional.empty();
        for (int attempt = 1; ; attempt++) {
            try {
                var batch = api.post(path, Map.of("Idempotency-Key", key), body).json();
                if (lostResponse.isPresent() && !body.has("dryRun")) {
                    // The lost batch goes uncounted if a proxy drops the key.
                    invocation.warn("A response was lost, so the count may be too low. No signal was affected twice.");
                    // The instance may have mistaken the lost request for an earlier, interrupted command.
                    ((ObjectNode) batch).remove("continuedFrom");
                }
                return batch;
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

    /** Describes the result of {@link #run} in one line. */
    String describe(long total) {
        return describe(total, verb) + System.lineSeparator();
    }

    static String describe(long total, String verb) {
        return total == 0 ? "No signals match the filters." : "%s %s.".formatted(count(total), verb);
    }

    static String count(long signals) {
        return signals + (signals == 1 ? " signal" : " signals");
    }
}
