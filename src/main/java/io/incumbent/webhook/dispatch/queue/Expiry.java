package io.incumbent.webhook.dispatch.queue;

import java.util.Optional;
import java.util.Set;

/** Determines which signals are too old to be delivered or handed to a worker. */
public interface Expiry {

    /** Returns the age at which the signals of a source expire, or empty if they get an attempt at any age. */
    Optional<MaxAge> maxAge(String source);

    /** Returns the names of the configured sources. */
    Set<String> configuredSources();
}
