package io.incumbent.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.platform.logging.LogText;

/**
 * Runs a replay or a deletion one batch at a time, and reports its progress on standard error.
 *
 * @param verb the past participle for messages, such as "deleted"
 */
record BulkOperation(Invocation invocation, ApiClient api, String path, String verb) {

    private static final int SIGNALS_PER_PROGRESS_LINE = 10_000;

    /** Returns the total number of signals. */
    long run(ObjectNode request) {
        var body = request.deepCopy();
        long total = 0;
        try {
            while (true) {
                var batch = api.post(path, body).json();
                if (batch.hasNonNull("continuedFrom")) {
                    invocation.warn("Continuing the unfinished replay of %s, with its original time range."
                            .formatted(
                                    LogText.oneLine(batch.path("continuedFrom").asText())));
                }
                long previous = total;
                total += batch.path("count").asLong();
                if (!batch.hasNonNull("next")) {
                    return total;
                }
                if (total / SIGNALS_PER_PROGRESS_LINE > previous / SIGNALS_PER_PROGRESS_LINE) {
                    invocation.warn("%s %s so far.".formatted(count(total), verb));
                }
                body.set("cursor", batch.path("next"));
            }
        } catch (CommandFailure e) {
            if (body.has("cursor")) {
                invocation.warn("Interrupted with at least %s %s. Repeat the command to continue."
                        .formatted(count(total), verb));
            }
            throw e;
        }
    }

    /** Describes the result of {@link #run} in one line. */
    String describe(long total) {
        return (total == 0 ? "No signals match the filters." : "%s %s.".formatted(count(total), verb))
                + System.lineSeparator();
    }

    static String count(long signals) {
        return signals + (signals == 1 ? " signal" : " signals");
    }
}
