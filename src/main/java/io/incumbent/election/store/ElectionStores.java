package io.incumbent.election.store;

import io.incumbent.election.store.StoreCalls.CallKind;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * The two stores, and the means to call them without blocking.
 *
 * @param callTimeout the timeout of the calls that these methods start. The election protocol computes its own.
 */
public record ElectionStores(LeaseStore lease, TermStore terms, StoreCalls calls, Duration callTimeout) {

    /** Starts a call. The callback receives its result, or an empty value if the call fails or times out. */
    public <T> void submit(CallKind kind, Callable<T> call, Consumer<Optional<T>> onComplete) {
        calls.submit(kind, callTimeout, call, onComplete);
    }

    /** Starts a call that has no result. The callback receives whether it succeeded. */
    public void attempt(CallKind kind, Runnable call, Consumer<Boolean> onComplete) {
        submit(kind, Executors.callable(call, true), response -> onComplete.accept(response.isPresent()));
    }

    /** Starts a call and runs {@code onSuccess} only if it succeeds. */
    public void execute(CallKind kind, Runnable call, Runnable onSuccess) {
        submit(kind, Executors.callable(call, true), response -> response.ifPresent(_ -> onSuccess.run()));
    }

    /** Publishes a notification to the group. A lost notification can delay a handover, but never makes it unsafe. */
    public void publish(Notification notification) {
        execute(CallKind.LEASE_READ, () -> lease.publish(notification, callTimeout), () -> {});
    }
}
