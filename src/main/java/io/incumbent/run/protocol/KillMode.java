package io.incumbent.run.protocol;

/** Which processes receive SIGTERM when the program is stopped. The names are the same as in systemd. */
public enum KillMode {
    /** All processes of the program. */
    CONTROL_GROUP,
    /** Only the main process, which is expected to stop its children. SIGKILL still goes to all processes. */
    MIXED
}
