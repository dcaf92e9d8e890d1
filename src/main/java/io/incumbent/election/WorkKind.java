package io.incumbent.election;

import io.incumbent.platform.logging.Coded;
import java.util.Arrays;
import java.util.Optional;

/** What an instance is configured to run while it is the leader. */
public enum WorkKind implements Coded {
    /** A long-running program of {@code incumbent run}, or the jobs of {@code incumbent cron}. */
    PROGRAM,

    /** The sessions that attach to its socket. */
    SESSION,

    /** A job of {@code incumbent run --once}. */
    JOB,

    /** Neither a program nor sessions, although it may check the health of an application. */
    NONE,

    /** The instance runs a release that does not record the kind of its work. */
    UNKNOWN;

    /** Returns whether the group needs an instance of this kind as its leader at all times. */
    public boolean isContinuous() {
        return this == PROGRAM || this == SESSION;
    }

    public static WorkKind ofCode(Optional<String> code) {
        return Arrays.stream(values())
                .filter(kind -> code.equals(Optional.of(kind.code())))
                .findFirst()
                .orElse(UNKNOWN);
    }
}
