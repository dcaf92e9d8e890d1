package io.incumbent.platform.config;

/**
 * The mode of this process, as selected by its command-line arguments. Commands that do not need Quarkus, such as
 * {@code copy-to}, exit before a mode is chosen.
 */
public enum RunMode {
    /** Participates in the election and serves requests. */
    SERVE,
    /** Like {@link #SERVE}, and also runs a program while it is the leader: {@code incumbent run}. */
    RUN,
    /** Serves the status of all groups, which it only reads from PostgreSQL: {@code incumbent observe}. */
    OBSERVE,
    /** Sets up the schema and exits: {@code incumbent migrate}. */
    MIGRATE,
    /** Tests the configuration and exits: {@code incumbent check} and {@code incumbent smoke-test settings}. */
    CHECK,
    /** Executes a status or operator command through PostgreSQL instead of HTTP, and exits. */
    STATUS;

    public boolean joinsElection() {
        return this == SERVE || this == RUN;
    }
}
