package io.incumbent.run.crontab;

import io.incumbent.platform.config.ConfigRules;
import io.quarkus.runtime.configuration.DurationConverter;
import java.time.Duration;
import java.util.Optional;

/** The options of a job, which a comment such as {@code # incumbent: name=backup timeout=30m} sets. */
record Annotation(
        Optional<String> name, Optional<Duration> timeout, Optional<Duration> deadline, Optional<Boolean> output) {

    static final Annotation NONE =
            new Annotation(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    static final String EXAMPLE = "'# incumbent: name=backup timeout=30m deadline=1h output=off'";

    private static final Duration DEFAULT_DEADLINE = Duration.ofMinutes(5);
    private static final Duration MIN_DURATION = Duration.ofSeconds(1);
    private static final Duration MAX_DURATION = Duration.ofDays(365);

    Duration deadlineOrDefault() {
        return deadline.orElse(DEFAULT_DEADLINE);
    }

    boolean storesOutput() {
        return output.orElse(true);
    }

    /** Adds the options of one comment, which are the text after its colon. */
    Annotation with(String options) throws LineException {
        var result = this;
        for (var option : options.strip().split("\\s+", -1)) {
            var keyAndValue = option.split("=", 2);
            if (keyAndValue.length < 2) {
                throw new LineException("an annotation consists only of key=value pairs, as in " + EXAMPLE + ".");
            }
            result = result.with(keyAndValue[0], keyAndValue[1]);
        }
        return result;
    }

    private Annotation with(String key, String value) throws LineException {
        return switch (key) {
            case "name" -> new Annotation(once(key, name, nameOf(value)), timeout, deadline, output);
            case "timeout" -> new Annotation(name, once(key, timeout, durationOf(key, value)), deadline, output);
            case "deadline" -> new Annotation(name, timeout, once(key, deadline, durationOf(key, value)), output);
            case "output" -> new Annotation(name, timeout, deadline, once(key, output, isOn(value)));
            default ->
                throw new LineException("the annotation has an unknown key. Use name, timeout, deadline or output.");
        };
    }

    private static <T> Optional<T> once(String key, Optional<T> previous, T value) throws LineException {
        if (previous.isPresent()) {
            throw new LineException("the next job already has the key " + key + ". Remove one of the two.");
        }
        return Optional.of(value);
    }

    /** A name of only digits could not be told apart from the ID of a run. */
    private static String nameOf(String value) throws LineException {
        if (!ConfigRules.isValidName(value) || value.matches("\\d+")) {
            throw new LineException("the name is invalid. Specify 1 to 128 letters, digits, dots, hyphens or"
                    + " underscores that start with a letter or digit and are not all digits.");
        }
        return value;
    }

    private static Duration durationOf(String key, String value) throws LineException {
        return parseDuration(value)
                .filter(duration -> duration.compareTo(MIN_DURATION) >= 0 && duration.compareTo(MAX_DURATION) <= 0)
                .orElseThrow(() -> new LineException(
                        "the %s is invalid. Specify a duration from 1s to 365d, such as 30m.".formatted(key)));
    }

    private static Optional<Duration> parseDuration(String text) {
        try {
            return Optional.ofNullable(DurationConverter.parseDuration(text));
        } catch (IllegalArgumentException | ArithmeticException _) {
            return Optional.empty();
        }
    }

    private static boolean isOn(String value) throws LineException {
        return switch (value) {
            case "on" -> true;
            case "off" -> false;
            default -> throw new LineException("the value of output is invalid. Specify on or off.");
        };
    }
}
