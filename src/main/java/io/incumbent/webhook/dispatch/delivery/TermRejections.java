package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.election.Term;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.webhook.dispatch.delivery.http.SendResult;
import io.incumbent.webhook.dispatch.delivery.http.SendResult.Response;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A delivery target responds with 412 if it has already seen a higher term. This class determines whether that means
 * that this instance is no longer the leader, in which case the response does not count as a failed attempt.
 *
 * <p>If the term is still current, the target must have stored a higher term from another database, for example from
 * before a restore. A failover would not help, so the response is treated as an ordinary failure.
 *
 * @param termCheck checks whether a term is known to be current. It must not block or fail.
 * @param timeout the timeout of the check, which keeps a delivery from occupying its slot forever
 * @param target the name of the target in log messages
 */
record TermRejections(
        Function<Term, CompletionStage<Boolean>> termCheck,
        Duration timeout,
        String target,
        LogRateLimiter warningLimit) {

    private static final Log LOG = Log.of(TermRejections.class);

    private static final int PRECONDITION_FAILED = 412;

    /**
     * Determines whether the target rejected the signal's term and this instance cannot confirm that the term is still
     * current. Does not block.
     */
    CompletableFuture<Boolean> isStaleTermRejection(ClaimedSignal signal, SendResult result) {
        boolean rejected = result instanceof Response response && response.status() == PRECONDITION_FAILED;
        if (!rejected || signal.term().isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        var term = signal.term().get();
        return termCheck
                .apply(term)
                .toCompletableFuture()
                .copy() // The timeout must not complete the original future.
                .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                // The caller's work must not delay the election's thread, which completes the check.
                .thenApplyAsync(confirmed -> isStale(term, confirmed), Thread::startVirtualThread);
    }

    private boolean isStale(Term term, boolean confirmed) {
        if (confirmed && warningLimit.shouldLog("")) {
            LOG.warn(LogMessage.of("delivery target rejected the current term as stale. If the database was"
                            + " restored, reset the highest term stored by the target.")
                    .with("target", target)
                    .with("term", term)
                    .with("status", "412"));
        }
        return !confirmed;
    }
}
