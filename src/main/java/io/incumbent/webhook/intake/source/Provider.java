package io.incumbent.webhook.intake.source;

import java.util.Map;

/**
 * A webhook provider or generic scheme that a source can select with its {@code scheme} setting.
 *
 * @param scheme the value of the {@code scheme} setting
 * @param name the display name
 * @param settings the defaults for the source's settings, including inherited ones
 */
public record Provider(String scheme, String name, Kind kind, Map<String, String> settings) {

    /** The kind of authentication. Each kind is also a generic scheme. */
    public enum Kind {
        HMAC,
        TOKEN,
        NONE
    }
}
