package io.incumbent.election.handover;

import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;

/**
 * Tracks whether requests for the leader may reach this instance because of a planned change of leader. Load balancers
 * learn about the change with a delay, so they route to the former leader after it has stepped down. They also route to
 * the successor as soon as it reports that it is ready, which is before it has been elected.
 *
 * <p>An open window grants no authority. It never affects the term, readiness or delivery.
 */
public final class HandoverWindow implements TransitionListener {

    /**
     * How long a routing change may take to reach every proxy. On Kubernetes, the readiness probe and kube-proxy each
     * add up to one second.
     */
    static final Duration ROUTING_DELAY = Duration.ofSeconds(5);

    private volatile Optional<Deadline> closesAt = Optional.empty();
    private volatile boolean hasSteppedDown;

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        if (before instanceof Role.Leader && isPlannedStepDown(step.role())) {
            hasSteppedDown = true;
            open(now);
        } else if (step.role() instanceof Role.Standby || step.role() instanceof Role.Candidate) {
            hasSteppedDown = false;
        }
    }

    public void open(long now) {
        closesAt = Optional.of(Deadline.after(ROUTING_DELAY, now));
    }

    /**
     * Returns whether the window is open. For a leader that stepped down in order to exit, it stays open until the
     * process exits, because the configured drain delay may be longer than {@link #ROUTING_DELAY}.
     *
     * @param role the current role. The election publishes a step-down before {@link #onTransition} opens the window,
     *     so a planned step-down counts as open by itself.
     */
    public boolean isOpen(Role role, long now) {
        return isPlannedStepDown(role)
                || (role instanceof Role.Stopped && hasSteppedDown)
                || Deadline.isPending(closesAt, now);
    }

    private static boolean isPlannedStepDown(Role role) {
        return role instanceof Role.SteppingDown steppingDown
                && switch (steppingDown.reason()) {
                    case STEPPED_DOWN, UNHEALTHY, FAILBACK, NO_WORK, SHUTDOWN, EXITED, FAILED, DETACHED -> true;
                    case CRASHED, EXPIRED, SUPERSEDED, SPLIT_BRAIN, UNVERIFIED -> false;
                };
    }
}
