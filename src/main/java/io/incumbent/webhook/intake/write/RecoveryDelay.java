package io.incumbent.webhook.intake.write;

import io.incumbent.election.Leadership;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides how long signals with an ordering key are delayed after a PostgreSQL outage. Other instances may have
 * buffered earlier signals during the outage, and need time to store them. The delay has a fixed length, because they
 * cannot be asked: an instance that started during the outage is not registered yet, and a crashed one never responds.
 *
 * <p>An instance whose own buffer stayed empty must also wait, so any sign of a recent outage counts.
 */
@Singleton
public class RecoveryDelay {
    /** The time that the other instances get to reconnect and to store their buffers. */
    private static final Duration DELAY = Duration.ofSeconds(5);

    /** A webhook that has waited this long counts as an outage, because other instances have probably waited too. */
    private static final Duration SLOW_WRITE = Duration.ofSeconds(1);

    private final Supplier<Optional<OutageLog.Status>> electionStatus;
    private final InstantSource clock;
    private final Ticker ticker;
    private Deadline end;

    @Inject
    public RecoveryDelay(Leadership leadership, Ticker ticker) {
        this(() -> leadership.state().stores().postgresql(), ticker, InstantSource.system());
    }

    /** @param electionStatus the state of PostgreSQL as the election sees it */
    RecoveryDelay(Supplier<Optional<OutageLog.Status>> electionStatus, Ticker ticker, InstantSource clock) {
        this.electionStatus = electionStatus;
        this.clock = clock;
        this.ticker = ticker;
        this.end = new Deadline(ticker.nanos());
    }

    public void recordFailedWrite() {
        recordOutage(Duration.ZERO);
    }

    /**
     * Returns the delay for a batch that is about to be stored, which is zero unless there was a recent outage.
     *
     * @param arrivalNanos when the batch's first webhook arrived
     */
    synchronized Duration forBatch(long arrivalNanos, Duration serverUptime) {
        if (Deadline.after(SLOW_WRITE, arrivalNanos).hasPassed(ticker.nanos())) {
            recordOutage(Duration.ZERO);
        }
        recordOutage(serverUptime); // A restart of PostgreSQL is an outage that ended when it started.
        var status = electionStatus.get().orElse(null);
        if (status != null && status.lastError().isPresent()) {
            recordOutage(status.reachable() ? Duration.between(status.since(), clock.instant()) : Duration.ZERO);
        }
        return end.remaining(ticker.nanos());
    }

    /** Extends the delay. {@code sinceRecovery} is zero during an outage, and negative if a clock was set back. */
    private synchronized void recordOutage(Duration sinceRecovery) {
        if (!sinceRecovery.isNegative() && sinceRecovery.compareTo(DELAY) < 0) {
            end = end.later(Deadline.after(DELAY.minus(sinceRecovery), ticker.nanos()));
        }
    }
}
