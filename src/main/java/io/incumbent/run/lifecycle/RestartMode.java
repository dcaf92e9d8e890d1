package io.incumbent.run.lifecycle;

/** Who starts the program again after it has exited on its own, or has become unhealthy. */
public enum RestartMode {
    /** Incumbent steps down and exits when the program exits. */
    NEVER,
    /** Incumbent restarts the program, and hands over only if it keeps failing. */
    IN_PLACE,
    /**
     * After a failure, Incumbent hands over and exits, so that the container is replaced. It restarts the program in
     * place after any other exit, and whenever an exit would leave the group unable to elect a leader.
     */
    EXIT_ON_FAILURE
}
