package io.incumbent.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.cli.client.ApiClient;
import io.incumbent.cli.client.CommandFailure;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.Options;
import io.incumbent.platform.logging.LogText;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Determines which signals the arguments of {@code retry} or {@code queue delete} refer to. */
record SignalSelection(Invocation invocation, ApiClient api) {

    /** Maps each filter of a bulk operation to its field in the request. */
    private static final Map<String, String> FILTERS = Map.of(
            Options.STATUS, "status",
            Options.SOURCE, "source",
            Options.ERROR, "error",
            Options.EXACT_ERROR, "exactError",
            Options.COMPLETED_AFTER, "completedAfter",
            Options.COMPLETED_BEFORE, "completedBefore",
            Options.RECEIVED_AFTER, "receivedAfter",
            Options.RECEIVED_BEFORE, "receivedBefore");

    /** The filters that apply only to bulk operations: all except {@code --source}, which can also qualify a key. */
    static final List<String> BULK_FILTERS = List.of(
            Options.COMPLETED_AFTER,
            Options.COMPLETED_BEFORE,
            Options.ERROR,
            Options.EXACT_ERROR,
            Options.RECEIVED_AFTER,
            Options.RECEIVED_BEFORE,
            Options.STATUS);

    /** Returns the given ID, or the ID of the signal that {@code --key} names. Returns empty if there is neither. */
    Optional<String> single(Optional<String> id) {
        if (id.isPresent()) {
            invocation.reject("a signal ID", BULK_FILTERS);
            invocation.reject("a signal ID", List.of(Options.KEY, Options.SOURCE));
            return id;
        }
        return invocation.option(Options.KEY, String.class).map(this::findByKey);
    }

    private String findByKey(String key) {
        invocation.reject(Options.KEY, BULK_FILTERS);
        warnAboutUnknownSource();
        var signals = api.get("/signals", Page.parameters(invocation, List.of(Options.KEY, Options.SOURCE)))
                .path("signals");
        if (signals.size() == 1) {
            return signals.path(0).path("id").asText();
        }
        var problem = signals.isEmpty()
                ? "No signal has the key '%s'. Run 'incumbent signals' to see the keys of recent signals."
                : "Several signals have the key '%s'. Add --source, or use an ID from 'incumbent signals --key'.";
        throw new CommandFailure(ExitCode.FAILURE, problem.formatted(LogText.oneLine(key)));
    }

    String path(String id) {
        if (id.isBlank()) {
            throw invocation.usageError("The signal ID is empty.");
        }
        return "/signals/" + ApiClient.encode(id);
    }

    ObjectNode filter() {
        var filter = JsonNodeFactory.instance.objectNode();
        FILTERS.forEach((option, field) ->
                invocation.option(option, Object.class).ifPresent(value -> filter.put(field, value.toString())));
        return filter;
    }

    /**
     * Returns the name by which the instance continues an interrupted replay when the command is repeated. It uses the
     * filters as typed, so that a relative time yields the same name. The source is matched separately.
     */
    String filterText() {
        return BULK_FILTERS.stream()
                .filter(invocation::has)
                .map(option -> option + "="
                        + invocation
                                .parsed()
                                .matchedOption(option)
                                .originalStringValues()
                                .getLast())
                .collect(Collectors.joining(" "));
    }

    /** Like {@link #filter}, but excludes the signals that arrive while the operation is running. */
    ObjectNode filterUntilNow() {
        requireOrder(Options.RECEIVED_AFTER, Options.RECEIVED_BEFORE);
        requireOrder(Options.COMPLETED_AFTER, Options.COMPLETED_BEFORE);
        if (invocation.has(Options.COMPLETED_AFTER)) {
            return filter(); // The server excludes signals that complete after the replay begins.
        }
        var before = invocation.option(Options.RECEIVED_BEFORE, Instant.class);
        // Use the instance's clock, because this host's clock may be far from the database's.
        var now = Instant.parse(api.instance().leadership().path("asOf").asText());
        var cutoff = before.filter(now::isAfter).orElse(now);
        return filter().put("receivedBefore", cutoff.toString());
    }

    private void requireOrder(String startOption, String endOption) {
        var start = invocation.option(startOption, Instant.class);
        var end = invocation.option(endOption, Instant.class);
        if (start.isPresent() && end.isPresent() && !start.get().isBefore(end.get())) {
            throw invocation.usageError("%s must be earlier than %s.".formatted(startOption, endOption));
        }
    }

    /** An unknown source is only a warning, because an operator may pause a source before its first webhook arrives. */
    void warnAboutUnknownSource() {
        invocation.option(Options.SOURCE, String.class).ifPresent(source -> {
            var known = api.find("/queue").stream()
                    .flatMap(queue -> queue.path("sources").valueStream())
                    .map(JsonNode::asText)
                    .toList();
            if (!known.isEmpty() && !known.contains(source)) {
                invocation.warn("Unknown source %s: it is not configured and has no signals. Known sources: %s"
                        .formatted(LogText.quoted(source), LogText.detail(String.join(", ", known))));
            }
        });
    }
}
