package io.incumbent.election.simulation;

/** What is wrong with the work on a broken host. */
enum Defect {
    CRASH,
    EXIT_ZERO,
    /** The work keeps running, but its health check times out until it is stopped. */
    HANG,
    NEVER_READY,
    /** The program passes its health check only after a while, and then works. */
    SLOW_START
}
