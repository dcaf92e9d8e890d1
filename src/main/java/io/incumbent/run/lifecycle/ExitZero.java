package io.incumbent.run.lifecycle;

/** What it means when a long-running program exits with code 0 without having been told to stop. */
public enum ExitZero {
    /** It is not a failure, but a loop of early exits degrades the status. */
    UNSPECIFIED,
    FAILURE,
    /** The program recycles itself. */
    EXPECTED
}
