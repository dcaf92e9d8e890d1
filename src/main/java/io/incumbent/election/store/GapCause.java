package io.incumbent.election.store;

import java.time.Duration;
import java.util.Optional;

/**
 * The cause of a period without a leader, as observed by this instance.
 *
 * @param detail the kind of error that a store returned, if any
 * @param termBefore the last term that this instance knew before the gap, or 0 if it knew none
 * @param termAfter the first term that this instance saw after the gap
 * @param endedByThisInstance whether this instance is the leader of {@code termAfter}
 * @param timeSinceStart how long ago this instance stopped seeing a leader
 * @param timeSinceEnd how long ago this instance saw a leader again
 */
public record GapCause(
        String code,
        Optional<String> detail,
        long termBefore,
        long termAfter,
        boolean endedByThisInstance,
        Duration timeSinceStart,
        Duration timeSinceEnd) {}
