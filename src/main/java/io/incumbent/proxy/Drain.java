package io.incumbent.proxy;

import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;

/**
 * Decides how long a handover waits for requests. In the first phase, the proxy keeps serving while the requests that
 * were open finish. In the second, it holds new requests. That phase is usually short, because a long request has used
 * up its time by then.
 */
record Drain(SentRequests sent, Exchanges exchanges, Routes routes, ProxyTarget target) {

    /** A burst can fill the queue within milliseconds, which is no reason to abort a request that is about to end. */
    private static final Duration MIN_AGE_TO_ABORT = Duration.ofSeconds(1);

    /** Returns whether the first phase, which began at the given time, can end before the stop timeout. */
    boolean shouldHold(long startedAt) {
        return !routes.isLocal()
                || target.hasFailed()
                || target.hasEnded()
                || sent.inProgress().stream().allMatch(it -> it.at() - startedAt > 0);
    }

    /**
     * Ends the second phase, unless a request still has time. Streams and overdue requests are then aborted, because an
     * application that stops gracefully would wait for them.
     */
    boolean tryFinish(long now) {
        boolean halfFull = exchanges.isAnyQueueHalfFull(now);
        var remaining = sent.inProgress();
        if (!target.hasEnded()) {
            if (!remaining.stream().allMatch(it -> isOverdue(it, halfFull, now))) {
                return false;
            }
            remaining.forEach(
                    it -> it.exchange().fail(Rejection.NO_RESPONSE, "the handover could not wait any longer"));
        }
        sent.closeStreams();
        return true;
    }

    private boolean isOverdue(SentRequests.Sent request, boolean halfFull, long now) {
        return request.isOlderThan(target.stopTimeout(), now)
                || (halfFull
                        && request.exchange().request().hasMethod(HttpMethod.GET)
                        && request.isOlderThan(MIN_AGE_TO_ABORT, now));
    }
}
