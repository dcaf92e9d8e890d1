package io.incumbent.proxy;

import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;

/**
 * Decides how long a handover waits for requests. In the first phase, the proxy keeps serving while the requests that
 * were open finish. In the second, it holds new requests. That phase is short after an occasional long request, which
 * has used up its time by then. If clients send long requests continuously, one of them starts late in the first phase,
 * and the second lasts almost a whole stop timeout.
 */
record Drain(SentRequests sent, Exchanges exchanges, Routes routes, ProxyTarget target) {

    /** A burst can fill the queue within milliseconds, which is no reason to abort a request that is about to end. */
    private static final Duration MIN_AGE_TO_ABORT = Duration.ofSeconds(1);

    /** Returns whether the first phase, which began at the given time, can end before the stop timeout. */
    boolean shouldHold(long startedAt, long now) {
        return !routes.isLocal()
                || target.hasFailed()
                || target.hasEnded()
                || sent.inProgress(now).stream().allMatch(it -> it.at() - startedAt > 0);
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
     * Aborts requests for which an application that stops gracefully would wait. While the queues have room, a request
     * that may change data can still get its response, because its client would otherwise not learn the outcome.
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
