package io.incumbent.platform.logging;

import java.util.Locale;
import java.util.Set;

/**
 * The reason why a call to a store or to the Kubernetes API failed. Each service defines its own enum, and equivalent
 * failures have the same constant name in every enum. The names are safe to publish because they contain no addresses,
 * usernames or secrets.
 */
public interface FailureKind {

    /** Returns the name in lowercase with hyphens. It is stable, because monitoring tools and clients compare it. */
    default String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String name();

    /**
     * Returns whether this kind identifies a specific cause. A timeout or a closed connection does not, because it may
     * be a symptom of a problem that another call has already reported.
     */
    default boolean hasSpecificCause() {
        return !Set.of("TIMEOUT", "NO_CONNECTION_IN_TIME", "CONNECTION_CLOSED").contains(name());
    }

    /** Returns whether the whole service was unavailable, in which case any successful call ends the outage. */
    default boolean isServiceUnavailable() {
        return Set.of("UNREACHABLE", "HOST_UNKNOWN", "STARTING_OR_STOPPING", "LOADING")
                .contains(name());
    }
}
