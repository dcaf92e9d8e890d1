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

    /** A burst can fill the queue of held requests within milliseconds, so requests younger than this are spared. */
    private static final Duration MIN_AGE_TO_ABORT = Duration.ofSeconds(1);

    /** Returns whether to end the first phase, which began at {@code startedAt}, and to start holding new requests. */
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
     * Aborts long requests, which would keep the application from stopping gracefully. A GET request is aborted at the
     * stop timeout, or earlier if a queue of held requests is half full. Any other request may change data, and an
     * abort hides the outcome from its client. It may therefore exceed the stop timeout until a queue is half full,
     * unless its response may be endless.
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
