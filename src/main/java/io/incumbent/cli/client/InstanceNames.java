package io.incumbent.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.cli.output.InstanceFormatter;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.platform.logging.LogText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the instance that a user means by an ID, a name, or a prefix of an ID, in {@code GET /instances}. */
public record InstanceNames(JsonNode instances) {

    /** Returns empty if the instances cannot be listed, for example for lack of permission. */
    public static Optional<InstanceNames> tryRead(ElectionSource source) {
        try {
            return Optional.of(new InstanceNames(source.instances(Map.of())));
        } catch (CommandFailure _) {
            return Optional.empty();
        }
    }

    /**
     * Returns the ID of the instance.
     *
     * @throws CommandFailure with a list of candidates, if no instance or more than one matches
     */
    public String resolve(String text) {
        return find(text).orElseThrow(() -> {
            var all = matching(_ -> true);
            var running = matching(InstanceNames::isRunning);
            var advice = all.isEmpty() ? "" : " Choose one of: " + describe(running.isEmpty() ? all : running);
            return new CommandFailure(
                    ExitCode.FAILURE,
                    "There is no instance %s in this group.%s".formatted(LogText.quoted(text), advice));
        });
    }

    /**
     * Returns the ID of the instance, or empty if none matches. A name takes precedence over a prefix, so web-1 never
     * selects web-10. A running instance takes precedence over its stopped predecessors.
     *
     * @throws CommandFailure with a list of candidates, if more than one instance matches
     */
    public Optional<String> find(String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        List<Predicate<JsonNode>> rules = List.of(
                instance -> id(instance).equals(text),
                instance -> instance.path("name").asText("").equals(text),
                instance -> id(instance).startsWith(text));
        for (var rule : rules) {
            var running = matching(rule.and(InstanceNames::isRunning));
            var matches = running.isEmpty() ? matching(rule) : running;
            if (matches.size() > 1) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "%s matches more than one instance. Choose one of: %s"
                                .formatted(LogText.quoted(text), describe(matches)));
            }
            if (!matches.isEmpty()) {
                return Optional.of(id(matches.getFirst()));
            }
        }
        return Optional.empty();
    }

    public boolean hasHeartbeat(String id) {
        return matching(instance -> id(instance).equals(id)).stream()
                .anyMatch(instance -> !instance.path("stale").asBoolean()
                        && !instance.path("role").asText().equals("no_heartbeat"));
    }

    private List<JsonNode> matching(Predicate<JsonNode> condition) {
        return instances.valueStream().filter(condition).toList();
    }

    private static boolean isRunning(JsonNode instance) {
        return !instance.path("stale").asBoolean()
                && !List.of("stopped", "no_heartbeat")
                        .contains(instance.path("role").asText());
    }

    private static String id(JsonNode instance) {
        return instance.path("instance").asText();
    }

    private static String describe(List<JsonNode> candidates) {
        return candidates.stream()
                .map(instance -> LogText.oneLine("%s (%s)".formatted(id(instance), InstanceFormatter.role(instance))))
                .collect(Collectors.joining(", "));
    }
}
