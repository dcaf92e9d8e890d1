package io.incumbent.election.store;

import io.incumbent.election.Term;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The operator commands that currently apply to one instance.
 *
 * @param cordoned whether the instance is cordoned and must not be elected
 * @param cooldown the remaining cooldown after a step-down, during which the instance is not elected
 * @param stepDowns the pending step-down commands for this instance as the leader, oldest first
 */
public record ActiveCommands(Optional<Pause> pause, boolean cordoned, Duration cooldown, List<StepDown> stepDowns) {

    public static final ActiveCommands NONE = new ActiveCommands(Optional.empty(), false, Duration.ZERO, List.of());

    /** Maintenance mode, in which no instance takes over from a crashed leader. */
    public record Pause(Instant since, Optional<String> reason) {}

    /**
     * A command for the leader of {@code term} to step down.
     *
     * @param successor the instance to hand over to, or empty for any standby
     * @param expired whether the command is so old that its sender no longer expects it to start
     */
    public record StepDown(long commandId, Term term, Optional<String> successor, boolean expired) {}
}
