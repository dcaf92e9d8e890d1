package io.incumbent.election.handover;

import io.incumbent.election.protocol.Timing;
import java.time.Duration;
import java.util.List;

/**
 * The handover state machine: a function from a state, an event, and the current time to a new state and a list of
 * commands. It uses no I/O, threads, clocks, or logging. {@link HandoverTransition} contains the rules.
 *
 * @param instance the ID of this instance
 * @param readinessTimeout how long a load balancer may take to probe the successor's readiness, or zero if traffic is
 *     not routed by readiness
 */
record HandoverMachine(String instance, Timing timing, Duration readinessTimeout) {

    /** How often a request is sent again, and how often both parties poll for a message that is overdue. */
    static final Duration RESEND_INTERVAL = Duration.ofMillis(200);

    /** The result of applying one event: the new state and the commands to execute, in order. */
    record Step(HandoverState state, List<HandoverCommand> commands) {}

    /**
     * Applies an event and returns the new state with the commands to execute.
     *
     * @param now the current reading of the monotonic clock, which must not be earlier than in the previous call
     */
    Step step(HandoverState state, HandoverEvent event, long now) {
        return new HandoverTransition(this, state, now).apply(event);
    }

    /** Returns how long to wait for a store call, which normally reports its own timeout well before that. */
    Duration responseTimeout() {
        return timing.callTimeout().multipliedBy(2);
    }

    /**
     * Returns how long a nominee may take to accept. Without notifications, the exchange takes up to four polls, and
     * the fifth is a margin.
     */
    Duration acceptanceTimeout() {
        return timing.callTimeout().plus(RESEND_INTERVAL.multipliedBy(5));
    }

    /** Returns how long a standby may take to prepare. Without notifications, it must poll for the request. */
    Duration preparationTimeout() {
        return timing.renewInterval().plus(acceptanceTimeout());
    }

    /** Returns how long the election may take to stop, which covers the timeouts of all its steps. */
    Duration leaveTimeout() {
        return timing.drainTimeout().plus(timing.callTimeout().multipliedBy(3));
    }
}
