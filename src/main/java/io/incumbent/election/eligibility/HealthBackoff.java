package io.incumbent.election.eligibility;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps leadership from returning too soon to an instance that stepped down because its application was unhealthy. An
 * application that fails only under the leader's load recovers right after each handover, so leadership would move back
 * and forth. The instance can still be elected if the group has no leader. This class is thread-safe.
 */
public final class HealthBackoff {

    private static final Log LOG = Log.of(HealthBackoff.class);

    private static final int INITIAL_HEALTH_CHECKS = 10;
    private static final int MAX_DOUBLINGS = 4;

    private final Eligibility eligibility;
    private final Ticker ticker;
    private final Duration initial;
    private int doublings;
    private Deadline endsAt;
    private Deadline forgottenAt;

    public HealthBackoff(Eligibility eligibility, Ticker ticker, Duration healthCheckInterval) {
        this.eligibility = eligibility;
        this.ticker = ticker;
        this.initial = healthCheckInterval.multipliedBy(INITIAL_HEALTH_CHECKS);
        this.endsAt = new Deadline(ticker.nanos());
        this.forgottenAt = endsAt;
    }

    /** Starts a backoff. It is twice as long as the previous one, unless that one ended long ago. */
    public synchronized void start() {
        long now = ticker.nanos();
        doublings = forgottenAt.hasPassed(now) ? 0 : Math.min(doublings + 1, MAX_DOUBLINGS);
        var duration = initial.multipliedBy(1L << doublings);
        endsAt = Deadline.after(duration, now);
        forgottenAt = Deadline.after(duration.plus(initial.multipliedBy(1L << MAX_DOUBLINGS)), now);
        LOG.warn("leadership will not be handed back to this instance for " + DurationText.of(duration)
                + ", because its application was unhealthy. To end the backoff, uncordon the instance.");
        refresh();
    }

    public synchronized void reset() {
        endsAt = new Deadline(ticker.nanos());
        forgottenAt = endsAt;
        refresh();
    }

    /** Reports the current state to {@link Eligibility}. A backoff ends only when this method is called. */
    public synchronized void refresh() {
        eligibility.report(
                Eligibility.Source.BACKOFF,
                endsAt.hasPassed(ticker.nanos()) ? Optional.empty() : Optional.of(new Ineligibility.Backoff()));
    }
}
