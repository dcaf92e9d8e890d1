package io.incumbent.app.startup;

import io.incumbent.check.Redaction;
import io.incumbent.platform.config.SecretRecorder;
import io.incumbent.platform.config.SettingNames;
import io.incumbent.platform.logging.LogText;
import io.quarkus.runtime.QuarkusBindException;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.ConfigValidationException;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.lang3.exception.ExceptionUtils;

/** Turns a startup failure that an operator can fix into a one-line message without a stack trace. */
public final class StartupErrorMessage {

    /** Matches error codes and class names, such as "SRCFG00039: " and "java.lang.IllegalArgumentException: ". */
    private static final Pattern FRAMEWORK_BOILERPLATE =
            Pattern.compile("SRCFG\\d+: | to enum class [^ ,]+|[a-z]+(?:\\.[a-zA-Z$]+)+(?:Exception|Error): ");

    private static final Pattern INVALID_VALUE = Pattern.compile(
            "The config property (?<key>\\S+) with the config value \"(?<value>.*)\""
                    + " threw an Exception whilst being converted (?<problem>.*)",
            Pattern.DOTALL);
    private static final Pattern EMPTY_VALUE =
            Pattern.compile("The config property (?<key>\\S+) is defined as the empty String.*");
    private static final Pattern UNKNOWN_KEY =
            Pattern.compile("(?<key>\\S+) in (?<source>.*) does not map to any root.*");

    /** Quarkus throws a specific exception if the HTTP port is in use, but not if the management port is. */
    private static final Pattern MANAGEMENT_BIND_FAILURE =
            Pattern.compile("Unable to start the management interface on .*:(?<port>\\d+)");

    private StartupErrorMessage() {}

    /**
     * Returns a message that names the setting and its value, or empty if the failure is not a configuration problem.
     */
    public static Optional<String> explain(Throwable cause) {
        return Stream.iterate(cause, t -> t != null, Throwable::getCause)
                .map(StartupErrorMessage::describe)
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Describes a failure that {@link #explain} does not recognize. */
    public static String rootCause(Throwable cause) {
        return LogText.oneLine(ExceptionUtils.getRootCause(cause).toString());
    }

    private static Optional<String> describe(Throwable cause) {
        return switch (cause) {
            case ConfigValidationException e -> Optional.of(describeProblems(e));
            case ConfigurationException e -> Optional.of(simplify(String.valueOf(e.getMessage())));
            case QuarkusBindException e -> Optional.of(portInUse(e.getPort()));
            case IllegalStateException e -> describeManagementBindFailure(e);
            default -> Optional.empty();
        };
    }

    private static Optional<String> describeManagementBindFailure(IllegalStateException e) {
        var failure = MANAGEMENT_BIND_FAILURE.matcher(String.valueOf(e.getMessage()));
        return failure.matches() ? Optional.of(portInUse(Integer.parseInt(failure.group("port")))) : Optional.empty();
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

    /** Rewords the messages of SmallRye Config that operators commonly see. */
    private static String simplify(String message) {
        var text = FRAMEWORK_BOILERPLATE.matcher(message).replaceAll("");
        text = reword(text, INVALID_VALUE, StartupErrorMessage::invalidValue);
        // Credentials are removed only now, because invalidValue needs the original value to redact it.
        text = LogText.oneLine(LogText.withoutCredentials(text));
        text = reword(text, EMPTY_VALUE, StartupErrorMessage::emptyValue);
        text = reword(text, UNKNOWN_KEY, StartupErrorMessage::unknownSetting);
        return text.replaceFirst(
                "Invalid duration: .*", "Invalid duration. Specify a number and a unit, such as 10s or 500ms");
    }

    private static String reword(String text, Pattern pattern, Function<MatchResult, String> wording) {
        return pattern.matcher(text).replaceFirst(match -> Matcher.quoteReplacement(wording.apply(match)));
    }

    private static String invalidValue(MatchResult match) {
        var key = match.group("key");
        var value = match.group("value");
        var problem = match.group("problem");
        var shown = SecretRecorder.isUrl(key) ? Redaction.value(key, value) : value;
        if (!shown.equals(value)) {
            // The message of a URISyntaxException ends with the unredacted value, or with one element of a list.
            problem = problem.replaceFirst("(?s) at index \\d+: .*", "");
        }
        return key + " is '" + shown + "': " + problem;
    }

    private static String emptyValue(MatchResult match) {
        return match.group("key") + " is empty. Set a value, or remove the setting to use the default";
    }

    private static String unknownSetting(MatchResult match) {
        var key = match.group("key");
        return "unknown setting " + key + " in " + match.group("source") + ". "
                + SettingNames.hint(key, /* asVariable= */ false);
    }
}
