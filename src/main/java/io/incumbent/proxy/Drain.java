package io.incumbent.proxy;

import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;

/**
 * Decides how long a handover waits for requests, in two phases:
 *
 * <ol>
 *   <li>The proxy keeps serving new requests until those that were open at the start have finished.
 *   <li>The proxy holds new requests until all others have finished or are older than the stop timeout.
 * </ol>
 *
 * <p>An occasional long request uses up its stop timeout in the first phase, so new requests are held only briefly. If
 * clients send long requests continuously, the second phase lasts almost a whole stop timeout.
 *
 * <p>Held requests wait in a bounded queue, in this proxy and in each standby's proxy. When any queue is half full, the
 * drain aborts requests sooner to avoid an overflow.
 */
record Drain(SentRequests sent, Exchanges exchanges, Routes routes, ProxyTarget target) {

    /** A burst can fill the queue of held requests within milliseconds, so requests younger than this are spared. */
    private static final Duration MIN_AGE_TO_ABORT = Duration.ofSeconds(1);

    /** Returns whether to end the first phase, which began at {@code startedAt}, and to start holding new requests. */
    boolean shouldHold(long startedAt, long now) {
        return !routes.isLocal()
                || target.hasFailed()
                || target.hasEnded()
                || sent.inProgress(now).stream().allMatch(it -> it.wasSentAfter(startedAt));
    }

    /** Aborts overdue requests. If the second phase is over, closes the streams and returns true. */
    boolean tryFinish(long now) {
        abortOverdue(now);
        boolean over = target.hasEnded()
                || sent.inProgress(now).stream().allMatch(it -> it.isOlderThan(target.stopTimeout(), now));
        if (over) {
            sent.closeStreams();
        }
        return over;
    }

    /** Aborts long requests, which would keep the application from stopping gracefully. */
    void abortOverdue(long now) {
        boolean queueHalfFull = exchanges.isAnyQueueHalfFull(now);
        for (var request : sent.inProgress(now)) {
            if (shouldAbort(request, queueHalfFull, now)) {
                request.exchange().fail(Rejection.NO_RESPONSE, "the handover could not wait any longer");
            }
        }
    }

    private boolean shouldAbort(SentRequests.Sent request, boolean queueHalfFull, long now) {
        var exchange = request.exchange();
        boolean overdue = request.isOlderThan(target.stopTimeout(), now);
        if (exchange.request().hasMethod(HttpMethod.GET)) {
            return overdue || (queueHalfFull && request.isOlderThan(MIN_AGE_TO_ABORT, now));
        }
        // Any other request may change data, and an abort hides the outcome from its client, so it is a last resort.
        return overdue && (queueHalfFull || exchange.response().mayBeEndless());
    }
}
