package io.incumbent.api.http;

import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the memory of concurrent requests with a semaphore whose size depends on the heap. A request holds its units
 * until its response is sent or its connection is closed.
 */
public final class RequestQuota {

    private final int capacity;
    private final Semaphore available;

    /** Creates a quota of one unit for each given number of bytes in the heap. */
    public RequestQuota(int heapBytesPerUnit) {
        this.capacity = Math.clamp(Runtime.getRuntime().maxMemory() / heapBytesPerUnit, 1, Integer.MAX_VALUE);
        this.available = new Semaphore(capacity, true);
    }

    /**
     * Takes units for a request. A request that needs more than the whole quota takes all of it.
     *
     * @param responseEnded the result of {@link #whenResponseEnds}
     * @throws ProblemException if other requests hold too many units
     */
    public void take(int units, CompletionStage<?> responseEnded) {
        int taken = Math.min(units, capacity);
        hold(available.tryAcquire(taken), taken, responseEnded);
    }

    /** Like {@link #take}, but first waits for other requests to end. */
    public void await(int units, Duration maxWait, CompletionStage<?> responseEnded) throws InterruptedException {
        int taken = Math.min(units, capacity);
        hold(available.tryAcquire(taken, maxWait.toNanos(), TimeUnit.NANOSECONDS), taken, responseEnded);
    }

    private void hold(boolean acquired, int taken, CompletionStage<?> responseEnded) {
        if (!acquired) {
            throw new ProblemException(Problem.overloaded());
        }
        var _ = responseEnded.thenRun(() -> available.release(taken));
    }

    /**
     * Returns a future that completes when the response has been sent or the connection is closed. Call this before
     * blocking, because an end handler that is added after the connection has closed is never invoked.
     */
    public static CompletableFuture<Void> whenResponseEnds(RoutingContext context) {
        var ended = new CompletableFuture<Void>();
        context.addEndHandler(_ -> ended.complete(null));
        if (context.response().closed()) {
            ended.complete(null);
        }
        return ended;
    }
}
