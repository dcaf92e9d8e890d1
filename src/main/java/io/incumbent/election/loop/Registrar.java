package io.incumbent.election.loop;

import io.incumbent.election.protocol.Timing;
import io.incumbent.election.restart.RuntimeDirectory;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/**
 * Registers the instance ID before the first bid, so that two processes never act under the same ID. If the ID is
 * taken, a new one is generated. Attempts are retried with backoff, which prevents a busy loop if the database is
 * unresponsive or reports every ID as taken.
 */
public final class Registrar {

    private static final Log LOG = Log.of(Registrar.class);
    private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(100);

    private final Ticker ticker;
    private final ElectionStores stores;
    private final InstanceIdentity identity;
    private final DatabaseReadiness database;
    private final RuntimeDirectory directory;
    private final Backoff backoff;
    private final AtomicBoolean inProgress = new AtomicBoolean();
    private volatile Deadline nextAttemptAt;
    private int attempts;

    /**
     * Creates a registrar whose first attempt is due immediately.
     *
     * @param directory saves the registered instance ID before the first bid
     */
    public Registrar(
            InstanceIdentity identity,
            Timing timing,
            Ticker ticker,
            ElectionStores stores,
            DatabaseReadiness database,
            RuntimeDirectory directory,
            RandomGenerator random) {
        this.database = database;
        this.directory = directory;
        this.ticker = ticker;
        this.stores = stores;
        this.identity = identity;
        this.backoff = new Backoff(timing.callTimeout(), timing.renewInterval(), random);
        this.nextAttemptAt = new Deadline(ticker.nanos());
    }

    /** Returns the instance ID, which can change until it is registered. */
    String instance() {
        return identity.instance();
    }

    /** Returns whether this instance may join the election. If not, this starts the next attempt once it is due. */
    boolean ensureRegistered(long now) {
        if (!database.isReady()) {
            return false;
        }
        if (identity.isRegistered()) {
            return true;
        }
        if (nextAttemptAt.hasPassed(now) && inProgress.compareAndSet(false, true)) {
            stores.submit(CallKind.TERM, stores.terms()::registerInstance, this::onAttemptFinished);
        }
        return false;
    }

    private void onAttemptFinished(Optional<Boolean> response) {
        attempts++;
        response.ifPresent(this::onResponse);
        nextAttemptAt = Deadline.after(MIN_RETRY_DELAY.plus(backoff.delayAfter(attempts)), ticker.nanos());
        inProgress.set(false);
    }

    private void onResponse(boolean registered) {
        if (registered) {
            directory.initialize(identity.instance());
            identity.markRegistered();
            return;
        }
        var takenId = identity.instance();
        identity.regenerateId();
        LOG.warn(LogMessage.of("instance ID is already in use by another process; retrying with a new ID")
                .with("id", takenId)
                .with("newId", identity.instance()));
    }
}
