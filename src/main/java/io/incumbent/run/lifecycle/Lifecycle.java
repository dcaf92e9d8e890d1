package io.incumbent.run.lifecycle;

import io.incumbent.platform.time.Deadline;
import java.util.List;
import java.util.Optional;

/**
 * Computes the next state of the program's lifecycle from the current state, an event and the time.
 *
 * <p>The caller delivers an {@link ProgramEvent.Observed} event after every other event, whenever leadership may have
 * changed, and at {@link #wakeAt}. Decisions to start or stop the program are made only on that event, so they are
 * never based on an outdated snapshot.
 */
public sealed interface Lifecycle permits ProgramLifecycle, JobLifecycle {

    /** The result of applying one event: the new state and the commands to execute, in order. */
    record Step(ProgramState state, List<ProgramCommand> commands) {}

    ProgramState initialState(long now);

    Step step(ProgramState state, ProgramEvent event, long now);

    /** Returns when the next {@link ProgramEvent.Observed} event is due, or empty if no timer is running. */
    Optional<Deadline> wakeAt(ProgramState state, long now);
}
