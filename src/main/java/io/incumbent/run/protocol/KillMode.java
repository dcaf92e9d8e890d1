package io.incumbent.run.protocol;

/** Which processes receive SIGTERM when the program is stopped. The names are the same as in systemd. */
public enum KillMode {
    /** All processes of the program. */
    CONTROL_GROUP,
    /**
     * Only the main process, which is expected to stop its children. Once it has exited, the processes that have lost
     * their parent take its place, which covers daemons and wrapper scripts. SIGKILL still goes to all processes.
     */
    MIXED
}
