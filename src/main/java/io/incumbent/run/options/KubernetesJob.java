package io.incumbent.run.options;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/** The Kubernetes Job whose pod this invocation runs in. */
public record KubernetesJob(String name, String uid) {

    private static final Pattern NAME_AND_UID = Pattern.compile("([a-z0-9.-]+)/(\\p{XDigit}[\\p{XDigit}-]+)");

    /** The CronJob controller appends the scheduled time to the name, in minutes since the Unix epoch. */
    private static final Pattern SCHEDULED_NAME = Pattern.compile(".+-(\\d{8})");

    /** An earlier time is a number that a person has chosen, such as the date in {@code report-20270108}. */
    private static final Instant EARLIEST_SCHEDULED_TIME = Instant.parse("2021-01-01T00:00:00Z");

    /** Parses {@code NAME/UID}, and returns empty if the text has another form. */
    public static Optional<KubernetesJob> parse(String text) {
        var parts = NAME_AND_UID.matcher(text);
        return parts.matches() ? Optional.of(new KubernetesJob(parts.group(1), parts.group(2))) : Optional.empty();
    }

    /** Returns the time for which a CronJob has created this Job, or empty if it was created by hand. */
    public Optional<Instant> scheduledAt() {
        var parts = SCHEDULED_NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        var time = Instant.EPOCH.plus(Duration.ofMinutes(Long.parseLong(parts.group(1))));
        return time.isBefore(EARLIEST_SCHEDULED_TIME) ? Optional.empty() : Optional.of(time);
    }
}
