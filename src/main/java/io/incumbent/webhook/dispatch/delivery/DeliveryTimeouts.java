package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.config.ConfigRules;
import io.incumbent.webhook.intake.schedule.OccurrenceKey;
import io.incumbent.webhook.intake.schedule.SchedulesConfig;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Determines which signals have a response timeout other than {@code incumbent.delivery.timeout}.
 *
 * @param bySource the timeouts that are configured for individual sources
 * @param sourcesBySchedule the source that each schedule assigns to its signals
 */
public record DeliveryTimeouts(Map<String, Duration> bySource, Map<String, String> sourcesBySchedule) {

    /** The default timeout for scheduled signals. It is long, because a retry would start a running job again. */
    private static final Duration MAX_JOB_DURATION = Duration.ofDays(1);

    /** @throws ConfigurationException if the timeout of a source is out of range */
    public static DeliveryTimeouts of(SourcesConfig sources, SchedulesConfig schedules) {
        var bySource = new HashMap<String, Duration>();
        sources.all()
                .forEach((name, source) -> source.timeout().ifPresent(timeout -> {
                    var key = "incumbent.sources." + name + ".timeout";
                    ConfigRules.requireBetween(
                            key, timeout, Duration.ofMillis(1), MAX_JOB_DURATION, /* example= */ MAX_JOB_DURATION);
                    bySource.put(name, timeout);
                }));
        var sourcesBySchedule = new HashMap<String, String>();
        schedules
                .all()
                .forEach((name, schedule) ->
                        sourcesBySchedule.put(name, schedule.source().orElse(name)));
        return new DeliveryTimeouts(Map.copyOf(bySource), Map.copyOf(sourcesBySchedule));
    }

    /** Returns the timeout for the signal with this source and idempotency key, or empty if the default applies. */
    Optional<Duration> find(String source, String key) {
        return Optional.ofNullable(bySource.get(source))
                .or(() -> isScheduled(source, key) ? Optional.of(MAX_JOB_DURATION) : Optional.empty());
    }

    /** A schedule can share its source with webhooks, so the key must also name a schedule that has this source. */
    private boolean isScheduled(String source, String key) {
        return sourcesBySchedule.containsValue(source) // Avoids parsing the keys of other sources.
                && OccurrenceKey.parse(key)
                        .filter(occurrence -> source.equals(sourcesBySchedule.get(occurrence.schedule())))
                        .isPresent();
    }
}
