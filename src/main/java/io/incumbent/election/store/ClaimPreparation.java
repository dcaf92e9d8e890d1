package io.incumbent.election.store;

import io.incumbent.election.store.StoreCalls.CallKind;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Prepares this instance to claim a term, and undoes the preparation if no claim follows. */
public final class ClaimPreparation {

    /** How long a prepared connection stays open. A successor bids well within this time. */
    public static final Duration LIFETIME = Duration.ofSeconds(5);

    private final ElectionStores stores;
    private final Threads threads;
    /** Numbers the preparations, so that an old timer does not close the connection of a newer one. */
    private final AtomicLong latest = new AtomicLong();

    public ClaimPreparation(ElectionStores stores, Threads threads) {
        this.stores = stores;
        this.threads = threads;
    }

    /** Starts a preparation. The callback receives whether this instance could claim and verify a term. */
    public void start(Consumer<Boolean> onComplete) {
        submit(stores.terms()::prepareClaim, onComplete);
    }

    /** Only opens the connection for the read-back. A complete preparation would delay a bid that is imminent. */
    public void startLogin() {
        submit(Executors.callable(stores.terms()::logInEarly, true), _ -> {});
    }

    private void submit(Callable<Boolean> preparation, Consumer<Boolean> onComplete) {
        long current = latest.incrementAndGet();
        stores.submit(CallKind.READ_BACK, preparation, result -> {
            // A call that has failed or timed out may have opened the connection anyway.
            threads.schedule(LIFETIME, () -> {
                if (latest.get() == current) {
                    stores.terms().discardPreparedClaim();
                }
            });
            onComplete.accept(result.orElse(false));
        });
    }
}
