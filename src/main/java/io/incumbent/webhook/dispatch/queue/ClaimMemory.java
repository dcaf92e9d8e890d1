package io.incumbent.webhook.dispatch.queue;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the memory used by the bodies of claimed signals. Memory is reserved before the bodies are read and released
 * when they are no longer needed. No method blocks.
 *
 * <p>A reservation never takes all of the free memory, so large bodies leave room for smaller ones. In addition to the
 * budget, an <em>overflow slot</em> holds one body of any size. A body that does not fit in the budget waits only for
 * that slot, so a steady stream of smaller bodies cannot starve it.
 *
 * <p>With several delivery targets, each has a {@link #partition} of the budget and its own overflow slot. No further
 * slot is filled while the slots of all targets together hold more than the undivided budget.
 */
@Singleton
class ClaimMemory {

    /** How many claims may run at the same time. Each reserves at most the corresponding fraction of the budget. */
    static final int CONCURRENT_CLAIMS = 4;

    /**
     * Limits claimed bodies to 1/16 of the heap. A body can take four times its size, because it is held as text from
     * the database, as bytes, and as the copy that is sent.
     */
    private static final int HEAP_DIVISOR = 16;

    /** A reservation leaves 1/8 of the budget or half of the free memory for smaller bodies, whichever is less. */
    private static final int HEADROOM_DIVISOR = 8;

    private final int totalBytes;
    private int freeBytes;
    private final SharedOverflow shared;
    private CompletableFuture<Void> nextRelease = new CompletableFuture<>();

    // The overflow slot is in use from its reservation, but its signal is known only once the claim has returned.
    private boolean overflowInUse;
    private int overflowBytes;
    private Optional<ClaimedSignal> overflowSignal = Optional.empty();

    /**
     * Memory for one claim statement. It must be passed to {@link #commit} exactly once.
     *
     * @param overflow whether the reservation occupies the overflow slot instead of a part of the budget
     */
    record Reservation(int bytes, boolean overflow) {}

    @Inject
    ClaimMemory() {
        this(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
    }

    ClaimMemory(long bytes) {
        this(bytes, new SharedOverflow(bytes));
    }

    private ClaimMemory(long bytes, SharedOverflow shared) {
        this.shared = shared;
        this.totalBytes = Math.clamp(bytes, CONCURRENT_CLAIMS, Integer.MAX_VALUE);
        this.freeBytes = totalBytes;
    }

    /** Returns a new budget whose size is this budget divided by {@code parts}. */
    ClaimMemory partition(int parts) {
        return new ClaimMemory(totalBytes / parts, shared);
    }

    int totalBytes() {
        return totalBytes;
    }

    /** Reserves memory for a batch of bodies whose sizes are not known yet. The reservation shrinks as memory fills. */
    synchronized Reservation reserveBatch() {
        return reserve(Math.min(totalBytes / CONCURRENT_CLAIMS, reservableBytes()));
    }

    /** Reserves memory for one body. Returns empty if neither the budget nor the overflow slot can take it now. */
    synchronized Optional<Reservation> reserveBody(int bytes) {
        if (bytes <= reservableBytes()) {
            return Optional.of(reserve(bytes));
        }
        if (overflowInUse || !shared.tryReserve(bytes, this)) {
            return Optional.empty();
        }
        overflowInUse = true;
        overflowBytes = bytes;
        return Optional.of(new Reservation(bytes, /* overflow= */ true));
    }

    private int reservableBytes() {
        return freeBytes - Math.min(freeBytes / 2, totalBytes / HEADROOM_DIVISOR);
    }

    private Reservation reserve(int bytes) {
        freeBytes -= bytes;
        return new Reservation(bytes, /* overflow= */ false);
    }

    /** Ends a reservation. The bodies that were claimed with it keep their memory until they are released. */
    void commit(Reservation reservation, List<ClaimedSignal> claimed) {
        synchronized (this) {
            if (!reservation.overflow()) {
                int usedBytes = claimed.stream().mapToInt(ClaimMemory::sizeOf).sum();
                freeBytes += reservation.bytes() - usedBytes;
                return;
            }
            overflowSignal = claimed.stream().findFirst();
            overflowInUse = overflowSignal.isPresent();
        }
        if (claimed.isEmpty()) {
            shared.release(reservation.bytes()).forEach(ClaimMemory::announceRelease);
        }
    }

    void release(Collection<ClaimedSignal> signals) {
        if (signals.isEmpty()) {
            return;
        }
        List<ClaimMemory> waiting = List.of();
        synchronized (this) {
            for (var signal : signals) {
                if (overflowSignal.filter(signal::equals).isPresent()) {
                    overflowSignal = Optional.empty();
                    overflowInUse = false;
                    waiting = shared.release(overflowBytes);
                } else {
                    freeBytes += sizeOf(signal);
                }
            }
        }
        waiting.forEach(ClaimMemory::announceRelease);
        announceRelease();
    }

    private void announceRelease() {
        CompletableFuture<Void> released;
        synchronized (this) {
            released = nextRelease;
            nextRelease = new CompletableFuture<>();
        }
        released.complete(null);
    }

    /** Returns a future that completes the next time a body is released. */
    synchronized CompletableFuture<Void> nextRelease() {
        return nextRelease;
    }

    private static int sizeOf(ClaimedSignal signal) {
        return signal.body().bytes().length;
    }

    /** The total size of the bodies in the overflow slots of all targets. */
    private static final class SharedOverflow {

        private final long limit;
        private final Set<ClaimMemory> waiting = new LinkedHashSet<>();
        private long usedBytes;

        SharedOverflow(long limit) {
            this.limit = limit;
        }

        /** Checks only the bytes already in use, so that a body larger than the limit can still be admitted. */
        synchronized boolean tryReserve(int bytes, ClaimMemory requester) {
            if (usedBytes > limit) {
                waiting.add(requester);
                return false;
            }
            usedBytes += bytes;
            return true;
        }

        /** Frees the bytes, and returns the budgets that {@link #tryReserve} has rejected, which can now try again. */
        synchronized List<ClaimMemory> release(int bytes) {
            usedBytes -= bytes;
            var rejected = List.copyOf(waiting);
            waiting.clear();
            return rejected;
        }
    }
}
