package io.incumbent.cli.command;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.incumbent.cli.client.ApiClient;
import io.incumbent.cli.client.CommandFailure;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.Options;
import io.incumbent.platform.logging.LogText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Determines which signals the arguments of {@code signals}, {@code retry} or {@code queue delete} refer to.
 *
 * @param id the signal ID on the command line
 */
record SignalSelection(Invocation invocation, ApiClient api, Optional<String> id) {

    private static final List<String> TIMES =
            List.of(Options.RECEIVED_AFTER, Options.RECEIVED_BEFORE, Options.COMPLETED_AFTER, Options.COMPLETED_BEFORE);

    /** The filters other than {@code --key} and {@code --source}, which together name one signal. */
    static final List<String> BULK_FILTERS = Stream.concat(
                    Stream.of(Options.STATUS, Options.WHERE, Options.HEADER, Options.ERROR, Options.EXACT_ERROR),
                    TIMES.stream())
            .toList();

    static final List<String> FILTERS = Stream.concat(BULK_FILTERS.stream(), Stream.of(Options.SOURCE, Options.KEY))
            .toList();

    static final String NO_SELECTION =
            "Specify a signal ID or --key, or --status, --where, --header, --received-after or --completed-after.";

    private static final Pattern WORD_START = Pattern.compile("-(.)");

    /** Returns the ID if the arguments name one signal without further conditions. Returns empty for a dry run. */
    Optional<String> single() {
        if (hasAny(id.isPresent() ? FILTERS : BULK_FILTERS)) {
            return Optional.empty();
        }
        // A dry run looks up the key too, so that it fails whenever the command would.
        var named = id.or(() -> invocation.option(Options.KEY, String.class).map(this::findByKey));
        return invocation.has(Options.DRY_RUN) ? Optional.empty() : named;
    }

    private String findByKey(String key) {
        warnAboutUnknownSource();
        var signals = api.get("/signals", filter().put("limit", 2)).path("signals");
        if (signals.size() == 1) {
            return signals.path(0).path("id").asText();
        }
        var source = invocation.option(Options.SOURCE, String.class).map(name -> " from " + LogText.quoted(name));
        var problem = signals.isEmpty()
                ? "No signal%s has the key %s. Run 'incumbent signals' to see the keys of recent signals."
                : "Several signals%s have the key %s. Add --source, or use an ID from 'incumbent signals --key'.";
        throw new CommandFailure(ExitCode.FAILURE, problem.formatted(source.orElse(""), LogText.quoted(key)));
    }

    /** Returns whether the selection is narrower than all signals of a source with some status or error. */
    boolean namesEventsOrPeriod() {
        return id.isPresent()
                || hasAny(List.of(
                        Options.KEY, Options.WHERE, Options.HEADER, Options.RECEIVED_AFTER, Options.COMPLETED_AFTER));
    }

    private boolean hasAny(List<String> options) {
        return options.stream().anyMatch(invocation::has);
    }

    String path(String signal) {
        if (signal.isBlank()) {
            throw invocation.usageError("The signal ID is empty.");
        }
        return "/signals/" + ApiClient.encode(signal);
    }

    /** Returns the filters as the fields of a request. A field has the name of its option, in camel case. */
    ObjectNode filter() {
        requireOrder(Options.RECEIVED_AFTER, Options.RECEIVED_BEFORE);
        requireOrder(Options.COMPLETED_AFTER, Options.COMPLETED_BEFORE);
        if (!invocation.option(Options.STATUS, String.class).orElse("COMPLETED").equals("COMPLETED")) {
            invocation.reject(
                    "a status other than COMPLETED", List.of(Options.COMPLETED_AFTER, Options.COMPLETED_BEFORE));
        }
        var filter = JsonNodeFactory.instance.objectNode();
        id.ifPresent(signal -> filter.put("id", signal));
        for (var option : FILTERS) {
            var field = WORD_START
                    .matcher(option.substring("--".length()))
                    .replaceAll(match -> match.group(1).toUpperCase(Locale.ROOT));
            invocation.option(option, Object.class).ifPresent(value -> {
                if (value instanceof List<?> values) {
                    values.forEach(element -> filter.withArrayProperty(field).add(element.toString()));
                } else {
                    filter.put(field, value.toString());
                }
            });
        }
        return filter;
    }

    /**
     * Returns a name if a time is relative. The instance recognizes a repeated command by its filter, and uses this
     * name in place of the times, which have moved on by then.
     */
    Optional<String> name() {
        if (TIMES.stream().allMatch(option -> invocation.age(option).isEmpty())) {
            return Optional.empty();
        }
        return Optional.of(TIMES.stream()
                .flatMap(option -> time(option).map(value -> option + "=" + value).stream())
                .collect(joining(" ")));
    }

    /** Returns the parsed value, so that its spelling does not matter. */
    private Optional<String> time(String option) {
        return invocation
                .age(option)
                .map(Duration::toString)
                .or(() -> invocation.option(option, Instant.class).map(Instant::toString));
    }

    private void requireOrder(String startOption, String endOption) {
        var start = invocation.option(startOption, Instant.class);
        var end = invocation.option(endOption, Instant.class);
        if (start.isPresent() && end.isPresent() && !start.get().isBefore(end.get())) {
            throw invocation.usageError("%s must be earlier than %s.".formatted(startOption, endOption));
        }
    }

    /** Returns a request body with only the value of {@code --reason}, if there is one. */
    ObjectNode reason() {
        var body = JsonNodeFactory.instance.objectNode();
        invocation.option(Options.REASON, String.class).ifPresent(reason -> body.put("reason", reason));
        return body;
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
