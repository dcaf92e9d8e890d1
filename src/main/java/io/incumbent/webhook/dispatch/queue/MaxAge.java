package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import java.time.Duration;

/**
 * The age at which a signal is dead-lettered.
 *
 * @param setting names the setting that the value comes from, in the text of a dead letter
 */
public record MaxAge(Duration value, String setting) {

    private static final String CAUSE = "max-age";

    /** Returns the outcome of a signal whose last attempt has failed. */
    public Outcome.Dead retriesExhausted(String error) {
        return new Outcome.Dead(
                CAUSE,
                LogText.detail("dead-lettered after retrying for " + DurationText.of(value) + " (" + setting
                        + "); last error: " + error));
    }

    /** Returns the outcome of a signal that is too old for another attempt. */
    Outcome.Dead expired(Duration age) {
        return new Outcome.Dead(
                CAUSE,
                "expired: the signal is " + DurationText.of(age) + " old, which exceeds " + setting + " ("
                        + DurationText.of(value) + ")");
    }
}
