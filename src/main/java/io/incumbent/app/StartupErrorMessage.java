package io.incumbent.app;

import io.incumbent.check.Redaction;
import io.incumbent.platform.config.SecretRecorder;
import io.incumbent.platform.config.SettingNames;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.LogText;
import io.quarkus.runtime.QuarkusBindException;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.ConfigValidationException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Turns a startup failure that an operator can fix into a one-line message without a stack trace. */
final class StartupErrorMessage {

    private static final Pattern FRAMEWORK_BOILERPLATE =
            Pattern.compile("SRCFG\\d+: | to enum class [^ ,]+|[a-z]+(?:\\.[a-zA-Z$]+)+(?:Exception|Error): ");
    private static final Pattern INVALID_VALUE = Pattern.compile(
            "The config property (\\S+) with the config value \"(.*)\" threw an Exception whilst being converted (.*)",
            Pattern.DOTALL);

    private static final Pattern EMPTY_VALUE =
            Pattern.compile("The config property (\\S+) is defined as the empty String.*");
    private static final Pattern UNKNOWN_KEY = Pattern.compile("(\\S+) in (.*) does not map to any root.*");

    /** Quarkus throws a specific exception if the HTTP port is in use, but not if the management port is. */
    private static final Pattern MANAGEMENT_BIND_FAILURE =
            Pattern.compile("Unable to start the management interface on .*:(\\d+)");

    private StartupErrorMessage() {}

    /**
     * Returns a message that names the setting and its value, or empty if the failure is not a configuration problem.
     */
    static Optional<String> explain(Throwable cause) {
        return Stream.iterate(cause, t -> t != null, Throwable::getCause)
                .map(StartupErrorMessage::describe)
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Describes a failure that {@link #explain} does not recognize. */
    static String rootCause(Throwable cause) {
        return LogText.oneLine(Causes.of(cause).toList().getLast().toString());
    }

    private static Optional<String> describe(Throwable cause) {
        return switch (cause) {
            case ConfigValidationException e -> Optional.of(describeProblems(e));
            case ConfigurationException e -> Optional.of(simplify(String.valueOf(e.getMessage())));
            case QuarkusBindException e -> Optional.of(portInUse(e.getPort()));
            case IllegalStateException e
            when MANAGEMENT_BIND_FAILURE.matcher(String.valueOf(e.getMessage())).matches() ->
                Optional.of(portInUse(Integer.parseInt(
                        MANAGEMENT_BIND_FAILURE.matcher(e.getMessage()).replaceFirst("$1"))));
            default -> Optional.empty();
        };
    }

    private static String describeProblems(ConfigValidationException e) {
        return IntStream.range(0, e.getProblemCount())
                .mapToObj(i -> simplify(e.getProblem(i).getMessage()))
                .collect(Collectors.joining("; "));
    }

    private static String portInUse(int port) {
        return "port " + port + " is already in use, possibly by another instance. Set quarkus.http.port"
                + " (or quarkus.management.port) to a free port";
    }

    private static String simplify(String message) {
        var line = INVALID_VALUE
                .matcher(FRAMEWORK_BOILERPLATE.matcher(message).replaceAll(""))
                .replaceFirst(match ->
                        Matcher.quoteReplacement(invalidValue(match.group(1), match.group(2), match.group(3))));
        line = LogText.oneLine(LogText.withoutCredentials(line));
        line = EMPTY_VALUE
                .matcher(line)
                .replaceFirst("$1 is empty. Set a value, or remove the setting to use the default");
        line = UNKNOWN_KEY
                .matcher(line)
                .replaceFirst(match -> Matcher.quoteReplacement(unknownSetting(match.group(1), match.group(2))));
        return line.replaceFirst("(Invalid duration): (.*)", "$1. Specify a number and a unit, such as 10s or 500ms");
    }

    /** The message of a {@link java.net.URISyntaxException} ends with the value, or with one element of a list. */
    private static String invalidValue(String key, String value, String problem) {
        var shown = SecretRecorder.isUrl(key) ? Redaction.value(key, value) : value;
        var reason = shown.equals(value) ? problem : problem.replaceFirst("(?s) at index \\d+: .*", "");
        return key + " is '" + shown + "': " + reason;
    }

    private static String unknownSetting(String key, String source) {
        return "unknown setting " + key + " in " + source + ". " + SettingNames.hint(key, false);
    }
}
