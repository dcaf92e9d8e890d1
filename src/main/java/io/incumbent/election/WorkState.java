package io.incumbent.election;

import io.incumbent.platform.logging.Coded;

/** What the work of an instance is doing. */
public enum WorkState implements Coded {
    /** The work has been started, but is not ready for requests. */
    STARTING,
    RUNNING,
    /** The work has not ended, but fails its health checks. */
    FAILED,
    /** The work has been told to stop, or has announced that it is stopping. */
    STOPPING,
    /** The session is still working after the stop timeout, and keeps its term for as long as it responds. */
    OVERDUE,
    STOPPED;

    /** Returns whether the work has been started and is not about to end. */
    public boolean isActive() {
        return this != STOPPING && this != STOPPED;
    }
}
