package io.incumbent.client;

import java.time.Duration;

/**
 * What the instance has told the client about a term.
 *
 * @param period the validity period
 * @param schema the schema of {@code incumbent_fence}
 * @param simulated whether the term was made up for development or a test, so that no database knows it
 */
record Grant(long number, String group, Duration period, Duration stopTimeout, String schema, boolean simulated) {

    /** Assumed if the instance does not name its stop timeout. */
    static final Duration DEFAULT_STOP_TIMEOUT = Duration.ofSeconds(10);

    /** Assumed if the instance does not name its schema. */
    static final String DEFAULT_SCHEMA = "incumbent";

    static Grant simulated(long number) {
        return new Grant(number, "default", Duration.ofSeconds(8), DEFAULT_STOP_TIMEOUT, DEFAULT_SCHEMA, true);
    }
}
