package io.incumbent.webhook.intake.source;

import io.incumbent.webhook.intake.json.JsonPointer;
import java.util.Optional;

/**
 * How the signals of a source get their ordering key.
 *
 * @param configuredPointer the pointer that the user has set for the source
 * @param schemePointer the provider's default
 * @param alwaysOrdered whether signals without the field share one ordering key, instead of having none
 */
public record Ordering(
        Optional<JsonPointer> configuredPointer, Optional<JsonPointer> schemePointer, boolean alwaysOrdered) {

    /** The ordering of a source that is not configured by name. */
    public static final Ordering DEFAULT = new Ordering(Optional.empty(), Optional.empty(), false);

    private static final String POINTER = "ordering-pointer";

    static Ordering parse(SourceSettings settings) {
        var pointer = settings.text(POINTER).map(text -> JsonPointer.of(settings.key(POINTER), text));
        boolean alwaysOrdered = settings.flag("always-ordered").orElse(false); // Only providers have this setting.
        return settings.isConfigured(POINTER)
                ? new Ordering(pointer, Optional.empty(), alwaysOrdered)
                : new Ordering(Optional.empty(), pointer, alwaysOrdered);
    }

    /** Returns the location of the ordering key in the body. The global pointer takes precedence over the scheme's. */
    public Optional<JsonPointer> pointer(Optional<JsonPointer> globalPointer) {
        return configuredPointer.or(() -> globalPointer).or(() -> schemePointer);
    }

    /** Returns the ordering key of a signal whose body has none. */
    public Optional<String> fallbackKey(String sourceName) {
        return alwaysOrdered ? Optional.of(sourceName) : Optional.empty();
    }
}
