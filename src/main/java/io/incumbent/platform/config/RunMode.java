package io.incumbent.platform.config;

import java.util.List;
import java.util.stream.Stream;

/**
 * The mode of this process, as selected by its command-line arguments. Commands that do not need Quarkus, such as
 * {@code smoke-test}, exit before a mode is chosen.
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
    /** Tests the configuration against the stores and exits: {@code incumbent check}. */
    CHECK,
    /** Executes a status or operator command through PostgreSQL instead of HTTP, and exits. */
    STATUS;

    /** Returns whether this process participates in the election. */
    public boolean joinsElection() {
        return this == SERVE || this == RUN;
    }

    /** Returns the arguments for Quarkus, which pass this mode and its parameters to the beans. */
    public String[] toArguments(List<String> parameters) {
        return Stream.concat(Stream.of(name()), parameters.stream()).toArray(String[]::new);
    }

    /** Returns the mode in the result of {@link #toArguments}. Tests start Quarkus without arguments. */
    public static RunMode of(String... arguments) {
        return arguments.length == 0 ? SERVE : valueOf(arguments[0]);
    }

    /** Returns the parameters in the result of {@link #toArguments}. */
    public static List<String> parameters(String... arguments) {
        return Stream.of(arguments).skip(1).toList();
    }
}
