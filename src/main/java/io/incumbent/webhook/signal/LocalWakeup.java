package io.incumbent.webhook.signal;

import jakarta.inject.Singleton;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Notifies listeners in this process that signals have been stored or requeued. The notification is only a hint. A
 * listener that misses it still finds the signals by polling.
 */
@Singleton
public class LocalWakeup {

    private static final long BLOCKED_DELAY_MILLIS = 50;

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean delayedCallPending = new AtomicBoolean();

    /** Registers a listener. It is called after a commit, usually on the same thread, so it must not block or throw. */
    public void onSignalsDue(Runnable listener) {
        listeners.add(listener);
    }

    /** Calls all listeners on the current thread. */
    public void notifySignalsDue() {
        listeners.forEach(Runnable::run);
    }

    /**
     * Reports new signals that wait behind earlier ones with the same ordering key. Notifying for each of them would
     * cause claims that find nothing and delay the key's next delivery, so they share one delayed notification. It
     * cannot be omitted, because the earlier signals may have finished before the new ones became visible.
     */
    public void notifySignalsBlocked() {
        if (delayedCallPending.compareAndSet(false, true)) {
            CompletableFuture.delayedExecutor(BLOCKED_DELAY_MILLIS, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                    .execute(() -> {
                        delayedCallPending.set(false);
                        notifySignalsDue();
                    });
        }
    }
}
