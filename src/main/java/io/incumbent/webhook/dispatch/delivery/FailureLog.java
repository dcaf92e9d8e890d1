package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.delivery.http.SendResult;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.signal.TraceContext;
import java.time.Duration;

/**
 * Logs a warning for the first failed delivery after a successful one, at most once a minute. This reports failures
 * that do not open the circuit breaker, such as a few failing signals or 4xx responses.
 */
final class FailureLog {

    private static final Log LOG = Log.of(FailureLog.class);

    private final String targetName;
    private final LogRateLimiter warningLimit;
    private volatile boolean warnedSinceLastSuccess;

    FailureLog(String targetName, Ticker ticker) {
        this.targetName = targetName;
        this.warningLimit = new LogRateLimiter(Duration.ofMinutes(1), ticker::nanos);
    }

    void recordResult(ClaimedSignal signal, SendResult result, Outcome outcome) {
        if (outcome instanceof Outcome.Completed) {
            warnedSinceLastSuccess = false;
        } else if (!warnedSinceLastSuccess
                && outcome instanceof Outcome.Failed
                && shouldWarn(signal, result)
                && warningLimit.shouldLog("")) {
            warnedSinceLastSuccess = true;
            LOG.warn(LogMessage.of("delivery failed; the signal will be retried")
                    .with("target", targetName)
                    .with("signal", signal.handle().signal())
                    .with("trace", signal.trace().map(TraceContext::traceId).orElse("none"))
                    .withQuoted("error", result.summary()));
        }
    }

    private static boolean shouldWarn(ClaimedSignal signal, SendResult result) {
        return switch (result) {
            case SendResult.NotConnected _ -> true;
            // Other failures are reported only on a signal's first attempt. Retry-After is throttling, not a failure.
            case SendResult.NoResponse _ -> signal.isFresh();
            case SendResult.Response response ->
                signal.isFresh() && response.retryAfter().isEmpty();
            case SendResult.NotPermitted _ -> false;
        };
    }
}
