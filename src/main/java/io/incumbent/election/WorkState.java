package io.incumbent.election;

import java.util.Locale;

/** What the work of an instance is doing. The work is a long-running program or an application session. */
public enum WorkState {
    RUNNING,
    /** The work has been told to stop, or has announced that it is stopping. */
    STOPPING,
    /** A failback told the session to stop, and the session is still working after the stop timeout. */
    OVERDUE,
    STOPPED;

    /** Returns the value that is stored in PostgreSQL. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
