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
 */
record Drain(SentRequests sent, Exchanges exchanges, Routes routes, ProxyTarget target) {

    /** A burst can fill the queue within milliseconds, which is no reason to abort a request that is about to end. */
    private static final Duration MIN_AGE_TO_ABORT = Duration.ofSeconds(1);

    /** Returns whether the first phase, which began at the given time, can end before the stop timeout. */
    boolean shouldHold(long startedAt, long now) {
        return !routes.isLocal()
                || target.hasFailed()
                || target.hasEnded()
                || sent.inProgress(now).stream().allMatch(it -> it.wasSentAfter(startedAt));
    }

    /** Returns whether the second phase is over, and then closes the streams. */
    boolean tryFinish(long now) {
        abortOverdue(now);
        boolean over = target.hasEnded()
                || sent.inProgress(now).stream().allMatch(it -> it.isOlderThan(target.stopTimeout(), now));
        if (over) {
            sent.closeStreams();
        }
        return over;
    }

    /**
     * Aborts long requests, which would keep the application from stopping gracefully. A request other than GET may
     * change data, so it can run until a queue is half full. Its client would otherwise not learn the outcome.
     */
    void abortOverdue(long now) {
        boolean halfFull = exchanges.isAnyQueueHalfFull(now);
        for (var request : sent.inProgress(now)) {
            var exchange = request.exchange();
            boolean overdue = request.isOlderThan(target.stopTimeout(), now);
            boolean abort = exchange.request().hasMethod(HttpMethod.GET)
                    ? overdue || (halfFull && request.isOlderThan(MIN_AGE_TO_ABORT, now))
                    : overdue && (halfFull || exchange.response().mayBeEndless());
            if (abort) {
                exchange.fail(Rejection.NO_RESPONSE, "the handover could not wait any longer");
            }
        }
    }
}
