package io.incumbent.webhook.intake.pipeline;

import io.incumbent.platform.time.Deadline;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.buffer.BufferedIntake;
import io.incumbent.webhook.intake.write.PendingSignal;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Limits the number, total size and duration of the webhook requests in progress in this process. Requests over the
 * limit are rejected immediately rather than queued.
 *
 * <p>One shared timer checks all timeouts, which avoids a thread wakeup per request.
 */
final class AdmissionLimit {
    /** Every request gets a response within this time, because some providers time out after only 3 seconds. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(2400);

    private static final long TIMEOUT_CHECK_INTERVAL_MILLIS = 100;

    private static final int RESERVE_DIVISOR = 4;

    private final int maxRequests;
    private final long maxBytes;
    private final IntakeMeters meters;
    private final Set<Ticket> admitted = new HashSet<>();
    private final Executor timer =
            CompletableFuture.delayedExecutor(TIMEOUT_CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);
    private long bytesInUse;
    private boolean timeoutCheckScheduled;

    AdmissionLimit(int maxRequests, long maxBytes, IntakeMeters meters) {
        this.maxRequests = maxRequests;
        this.maxBytes = maxBytes;
        this.meters = meters;
    }

    /**
     * Tracks one request. The request counts against the limit until all work on it has finished, even if the sender
     * has already received a timeout response.
     */
    final class Ticket implements PendingSignal.Completion, BufferedIntake.Responder {
        private final CompletableFuture<IntakeResult> response = new CompletableFuture<>();
        private final long startNanos = System.nanoTime();
        private final Deadline deadline = Deadline.after(RESPONSE_TIMEOUT, startNanos);
        private final int bytes;

        private Ticket(int bytes) {
            this.bytes = bytes;
        }

        long elapsedNanos() {
            return System.nanoTime() - startNanos;
        }

        /** Returns whether the response is a success, or can still be one. After a pause, it is about to time out. */
        boolean canSucceed() {
            return switch (response.state()) {
                case RUNNING -> !deadline.hasPassed(System.nanoTime());
                case SUCCESS ->
                    response.resultNow() instanceof IntakeResult.Accepted
                            || response.resultNow() instanceof IntakeResult.Duplicate;
                case FAILED, CANCELLED -> false;
            };
        }

        @Override
        public CompletableFuture<IntakeResult> response() {
            return response;
        }

        @Override
        public boolean isDone() {
            return response.isDone();
        }

        @Override
        public void complete(IntakeResult result) {
            respond(result);
            release(this);
        }

        @Override
        public void fail(Throwable failure) {
            if (response.completeExceptionally(failure)) {
                meters.recordOutcome(null);
            }
            release(this);
        }

        /** Sends the response unless one has been sent. Unlike {@link #complete}, this keeps the request admitted. */
        private synchronized void respond(IntakeResult result) {
            if (!response.isDone()) {
                meters.recordOutcome(result);
                response.complete(result);
            }
        }
    }

    /**
     * Admits a request, or returns an already completed ticket if the limit has been reached. If no other request is in
     * progress, the request is admitted regardless of its size.
     *
     * @param bufferedBytes the size of the outage buffer's contents, which share the memory for request bodies
     * @param useReserve whether the request may exceed the limits by a quarter. This lets it reach the outage buffer
     *     while the blocked writes of other sources have exhausted the limits.
     */
    synchronized Ticket admit(int bytes, long bufferedBytes, boolean useReserve) {
        int requestLimit = maxRequests + (useReserve ? Math.ceilDiv(maxRequests, RESERVE_DIVISOR) : 0);
        long byteLimit = maxBytes - bufferedBytes + (useReserve ? maxBytes / RESERVE_DIVISOR : 0);
        var ticket = new Ticket(bytes);
        boolean tooManyBytes = !admitted.isEmpty() && bytesInUse + bytes > byteLimit;
        if (admitted.size() >= requestLimit || tooManyBytes) {
            ticket.respond(new IntakeResult.Overloaded());
            return ticket;
        }
        scheduleTimeoutCheck();
        admitted.add(ticket);
        bytesInUse += bytes;
        return ticket;
    }

    private void scheduleTimeoutCheck() {
        if (!timeoutCheckScheduled) {
            timer.execute(() -> checkTimeouts().forEach(ticket -> ticket.respond(new IntakeResult.Unavailable())));
            timeoutCheckScheduled = true;
        }
    }

    /** Returns the tickets that have timed out, and schedules the next check if any request is still in progress. */
    private synchronized List<Ticket> checkTimeouts() {
        timeoutCheckScheduled = false;
        if (!admitted.isEmpty()) {
            scheduleTimeoutCheck();
        }
        return admitted.stream()
                .filter(ticket -> ticket.deadline.hasPassed(System.nanoTime()))
                .toList();
    }

    private synchronized void release(Ticket ticket) {
        if (admitted.remove(ticket)) {
            bytesInUse -= ticket.bytes;
        }
    }

    synchronized int requestsInProgress() {
        return admitted.size();
    }

    /** Returns a future that completes when every request currently in progress has a response. */
    synchronized CompletableFuture<?> whenAllResponded() {
        return CompletableFuture.allOf(
                        admitted.stream().map(ticket -> ticket.response).toArray(CompletableFuture<?>[]::new))
                .handle((_, _) -> true);
    }
}
