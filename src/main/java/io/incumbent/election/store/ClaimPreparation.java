package io.incumbent.election.store;

import io.incumbent.election.store.StoreCalls.CallKind;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Opens the connection for a claim's read-back ahead of the claim, and closes it if no claim follows. */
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

    /** Opens the connection, and tells the callback whether this instance could claim and verify a term. */
    public void start(Consumer<Boolean> onComplete) {
        submit(stores.terms()::prepareClaim, onComplete);
    }

    /** Only opens the connection, because the test that {@link #start} performs would delay an imminent bid. */
    public void startLogin() {
        submit(Executors.callable(stores.terms()::logInEarly, /* result= */ true), _ -> {});
    }

    private void submit(Callable<Boolean> preparation, Consumer<Boolean> onComplete) {
        long current = latest.incrementAndGet();
        stores.submit(CallKind.READ_BACK, preparation, result -> {
            // Schedule this even after a failure or a timeout, because the call may still have opened the connection.
            threads.schedule(LIFETIME, () -> {
                if (latest.get() == current) {
                    stores.terms().discardPreparedClaim();
                }
            });
            onComplete.accept(result.orElse(false));
        });
    }
}
