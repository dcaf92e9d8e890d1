package io.incumbent.election.loop;

import io.incumbent.election.protocol.Role;
import io.incumbent.platform.time.Deadline;

/** A task that the election loop runs periodically, regardless of this instance's role. */
public interface PeriodicTask {

    /** Returns when the task is next due. */
    Deadline dueAt();

    /**
     * Runs the task on the election thread. An implementation must advance {@link #dueAt} and move any blocking call to
     * another thread.
     */
    void run(Role role, long now);
}
