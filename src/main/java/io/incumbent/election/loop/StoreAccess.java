package io.incumbent.election.loop;

import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.platform.logging.Diagnosis;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tests whether this instance can log in to a store and make the changes that an election needs. Each test returns
 * immediately, and its callback receives the error code, or empty if the test has passed.
 *
 * @param lockBlocker describes a transaction that holds a lock that this instance needs, and cannot be ended
 */
public record StoreAccess(ElectionStores stores, Supplier<Optional<Diagnosis>> lockBlocker) {

    /** Returns whether both tests pass. */
    public CompletionStage<Boolean> testBoth() {
        var lease = new CompletableFuture<Boolean>();
        var term = new CompletableFuture<Boolean>();
        testLease(error -> lease.complete(error.isEmpty()));
        testTerm(error -> term.complete(error.isEmpty()));
        return lease.thenCombine(term, Boolean::logicalAnd);
    }

    void testLease(Consumer<Optional<String>> callback) {
        stores.calls().check(CallKind.LEASE, timeout(), () -> stores.lease().checkAccess(timeout()), callback);
    }

    void testTerm(Consumer<Optional<String>> callback) {
        if (lockBlocker.get().isPresent()) {
            callback.accept(Optional.of("locked"));
        } else {
            stores.calls().check(CallKind.READ_BACK, timeout(), stores.terms()::checkAccess, callback);
        }
    }

    /** A test is a login and a request, and an election allows one call timeout for each. */
    private Duration timeout() {
        return stores.callTimeout().multipliedBy(2);
    }
}
