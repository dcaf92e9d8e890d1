package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.dispatch.delivery.DeliveryConfig.ClientError;
import io.incumbent.webhook.dispatch.delivery.http.SendResult;
import io.incumbent.webhook.dispatch.delivery.http.SendResult.Response;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.HttpStatusClass;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Interprets a target's response: determines the signal's outcome, and whether the target counts as failing. */
record ResponsePolicy(RetrySchedule schedule, DeliveryConfig config, InstantSource clock) {

    /** The health of the target, as indicated by the result of one request. */
    sealed interface Verdict {

        record Healthy() implements Verdict {}

        /** @param unreachable whether the connection failed, which cannot have been caused by the signal */
        record Failing(boolean unreachable) implements Verdict {}

        /** The target is working but requests a delay, possibly only for this signal or its tenant. */
        record Throttling(Duration retryAfter) implements Verdict {}

        record Inconclusive() implements Verdict {}
    }

    private static final int GONE = 410;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVICE_UNAVAILABLE = 503;

    /** The 4xx statuses that indicate a temporary condition rather than a problem with the signal. */
    private static final Set<Integer> TRANSIENT_CLIENT_ERRORS = Set.of(408, 412, 425, 429);

    /** @param elapsed the duration of the attempt */
    Outcome outcome(SendResult result, ClaimedSignal signal, Duration elapsed) {
        return switch (result) {
            case SendResult.NotPermitted _ -> new Outcome.Requeued();
            case SendResult.NoResponse(var detail, var _) -> failureOutcome(signal, elapsed, Duration.ZERO, detail);
            case SendResult.NotConnected(var detail) -> failureOutcome(signal, elapsed, Duration.ZERO, detail);
            case Response response -> outcome(response, signal, elapsed);
        };
    }

    private Outcome outcome(Response response, ClaimedSignal signal, Duration elapsed) {
        var body = LogText.excerpt(response.body());
        var detail = response.status() + (body.isEmpty() ? "" : ": " + body);
        if (isPermanentFailure(response.status())) {
            return new Outcome.Dead(String.valueOf(response.status()), detail);
        }
        return switch (HttpStatusClass.valueOf(response.status())) {
            case SUCCESS -> new Outcome.Completed(detail);
            case REDIRECTION -> failureOutcome(signal, elapsed, Duration.ZERO, redirectDetail(response));
            default -> failureOutcome(signal, elapsed, retryAfter(response), detail);
        };
    }

    private boolean isPermanentFailure(int status) {
        return status == GONE
                || config.deadStatuses().orElse(List.of()).contains(status)
                || (HttpStatusClass.CLIENT_ERROR.contains(status)
                        && config.clientError() == ClientError.DEAD
                        && !TRANSIENT_CLIENT_ERRORS.contains(status));
    }

    /**
     * Describes a redirect. Redirects are not followed, because signals must go only to the configured URL. The signal
     * is not dead-lettered, since an operator can correct the URL.
     */
    private static String redirectDetail(Response response) {
        return LogText.detail(response.status() + ": redirect not followed (Location: "
                + response.location()
                        .map(LogText::withoutCredentials)
                        .map(LogText::excerpt)
                        .orElse("none")
                + "). Set incumbent.dispatch.url, or the source's url setting, to the final URL of the target.");
    }

    /**
     * Classifies the health of the target based on the result of one request.
     *
     * <p>A 429 or 503 response with Retry-After is throttling. Without that header the required delay is unknown, so
     * the target counts as failing. Any other 4xx response is inconclusive, because it may concern only this signal or
     * come from a proxy that has no route to the target.
     */
    Verdict verdict(SendResult result) {
        return switch (result) {
            case SendResult.NoResponse _ -> new Verdict.Failing(/* unreachable= */ false);
            case SendResult.NotConnected _ -> new Verdict.Failing(/* unreachable= */ true);
            case SendResult.NotPermitted _ -> new Verdict.Inconclusive();
            case Response response -> verdict(response);
        };
    }

    private Verdict verdict(Response response) {
        int status = response.status();
        if (isPermanentFailure(status)) {
            return new Verdict.Inconclusive();
        }
        var delay = retryAfter(response);
        if (status == TOO_MANY_REQUESTS || status == SERVICE_UNAVAILABLE) {
            return delay.isPositive() ? new Verdict.Throttling(delay) : new Verdict.Failing(/* unreachable= */ false);
        }
        return switch (HttpStatusClass.valueOf(status)) {
            case SUCCESS -> new Verdict.Healthy();
            case CLIENT_ERROR -> new Verdict.Inconclusive();
            default -> new Verdict.Failing(/* unreachable= */ false);
        };
    }

    /** Parses the Retry-After header as a number of seconds or an HTTP date. Returns zero for anything else. */
    private Duration retryAfter(Response response) {
        if (response.retryAfter().isEmpty()) {
            return Duration.ZERO;
        }
        var value = response.retryAfter().get().strip();
        try {
            if (value.matches("\\d+")) {
                return Duration.ofSeconds(Long.parseLong(value));
            }
            return Optional.ofNullable(DateFormatter.parseHttpDate(value))
                    .map(Date::toInstant)
                    .map(date -> Duration.between(clock.instant(), date))
                    .orElse(Duration.ZERO);
        } catch (NumberFormatException _) {
            return Duration.ZERO;
        }
    }

    private Outcome failureOutcome(ClaimedSignal signal, Duration elapsed, Duration minDelay, String detail) {
        var delay = schedule.backoff(signal.source(), signal.handle().attempt(), minDelay);
        return schedule.retryOrDeadLetter(signal.source(), signal.timeInQueue(), elapsed, delay, detail);
    }
}
