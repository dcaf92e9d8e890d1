package io.incumbent.cli.syntax;

import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.os.HostTimeZone;
import io.incumbent.platform.time.Recurrence;
import io.incumbent.run.options.KubernetesJob;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.runtime.configuration.DurationConverter;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.commons.lang3.compare.ComparableUtils;
import picocli.CommandLine.TypeConversionException;

/** Converts option values. Each method throws a {@link TypeConversionException} that describes the valid values. */
final class OptionValues {

    private OptionValues() {}

    /** Parses a duration. A number without a unit is a number of seconds. */
    static Duration duration(String text) {
        return parseDuration(text).orElseThrow(() -> invalid(text, "a number and a unit, such as 500ms, 10s or 5m"));
    }

    static Duration duration(String text, Duration min, Duration max) {
        var duration = duration(text);
        if (duration.compareTo(min) < 0 || duration.compareTo(max) > 0) {
            throw invalid(text, "a duration from %s to %s".formatted(DurationText.of(min), DurationText.of(max)));
        }
        return duration;
    }

    /** Parses a duration or a cron expression. The default time zone is the one that cron uses on this host. */
    static Recurrence recurrence(String text, Duration max) {
        if (parseDuration(text).isPresent()) {
            return new Recurrence.Interval(duration(text, Duration.ZERO, max));
        }
        // A cron expression is a macro such as @daily, has several fields, or starts with a time zone.
        boolean looksLikeCron = text.strip().matches("(?s)@.*|.*\\s.*\\s.*|CRON_TZ=.*");
        if (!looksLikeCron) {
            throw invalid(
                    text,
                    "a number and a unit (s, m for minutes, h or d), such as 7d, or a cron expression in"
                            + " quotes, such as '0 2 * * MON-FRI' or '@monthly'");
        }
        try {
            boolean namesZone = text.strip().startsWith("CRON_TZ=");
            return Recurrence.Cron.parse(
                    text,
                    namesZone ? "UTC" : HostTimeZone.ofThisProcess().resolve().getId());
        } catch (IllegalArgumentException e) {
            throw invalid(text, "a valid cron expression: " + LogText.oneLine(String.valueOf(e.getMessage())));
        }
    }

    static KubernetesJob kubernetesJob(String text) {
        return KubernetesJob.parse(text)
                .orElseThrow(() -> invalid(
                        text,
                        "NAME/UID, from the pod's labels batch.kubernetes.io/job-name and"
                                + " batch.kubernetes.io/controller-uid"));
    }

    /** Parses an RFC 3339 timestamp, or a duration with a unit that is counted back from now. */
    static Instant time(String text) {
        try {
            // No record is older than 1970, and the API rejects times before the year 1.
            return age(text)
                    .map(Instant.now().truncatedTo(ChronoUnit.MILLIS)::minus)
                    .map(time -> ComparableUtils.max(time, Instant.EPOCH))
                    .orElseGet(() -> OffsetDateTime.parse(text).toInstant());
        } catch (DateTimeException | ArithmeticException _) {
            throw invalid(text, "a timestamp, such as 2026-01-31T08:00:00Z, or a duration before now, such as 2h");
        }
    }

    /** Parses a time that is given as a duration before now. */
    static Optional<Duration> age(String text) {
        // A bare number is more likely a year or a Unix timestamp than a number of seconds.
        return text.matches("\\d+") ? Optional.empty() : parseDuration(text);
    }

    static long integer(String text, long min, long max) {
        if (!text.matches("\\d{1,18}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
            throw invalid(text, "an integer from %d to %d".formatted(min, max));
        }
        return Long.parseLong(text);
    }

    static String choice(String text, List<String> choices) {
        return choices.stream()
                .filter(text::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> invalid(text, list(choices)));
    }

    /** Returns the text unchanged if the parser accepts it. */
    static String validated(String text, Function<String, Optional<?>> parser, String expected) {
        return parser.apply(text).map(_ -> text).orElseThrow(() -> invalid(text, expected));
    }

    /** Joins at least two choices, as in "a, b or c". */
    static String list(List<String> choices) {
        return String.join(", ", choices.subList(0, choices.size() - 1)) + " or " + choices.getLast();
    }

    private static Optional<Duration> parseDuration(String text) {
        try {
            return Optional.ofNullable(DurationConverter.parseDuration(text))
                    .filter(duration -> !duration.isNegative());
        } catch (IllegalArgumentException | ArithmeticException _) {
            return Optional.empty();
        }
    }

    private static TypeConversionException invalid(String text, String expected) {
        return new TypeConversionException(LogText.quoted(text) + ". Specify " + expected + ".");
    }

    static String group(String text) {
        try {
            return ConfigRules.requireValidName("the group name", text);
        } catch (ConfigurationException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
