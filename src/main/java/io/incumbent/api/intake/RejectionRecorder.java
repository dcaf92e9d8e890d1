package io.incumbent.api.intake;

import io.incumbent.api.http.Problem;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.parse.SourceResolver;
import io.incumbent.webhook.intake.rejection.RejectedSignals;
import io.incumbent.webhook.intake.rejection.RejectedSignals.Rejection;
import io.incumbent.webhook.intake.rejection.RejectedSignals.Sender;
import io.incumbent.webhook.intake.signature.AuthenticationFailure;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports every rejected webhook to {@link RejectedSignals}, even if it is rejected before it reaches the intake. */
record RejectionRecorder(RejectedSignals rejectedSignals, BasicAuthChallenges challenges, SourceResolver sources) {

    private static final String REJECTION_CONTEXT_KEY = "incumbent.rejection";
    private static final String FAILURE_CONTEXT_KEY = "incumbent.authentication-failure";
    private static final String HEAD_CONTEXT_KEY = "incumbent.head";

    /** Arranges to record the request if it is rejected. Must run before any handler that can reject it. */
    void observe(RoutingContext context) {
        context.addHeadersEndHandler(_ -> beforeResponse(context));
        context.next();
    }

    /** Keeps the reason if the result is a rejection, because the status code alone does not identify it. */
    static void recordReason(RoutingContext context, IntakeResult result) {
        Rejection.of(result).ifPresent(rejection -> context.put(REJECTION_CONTEXT_KEY, rejection));
        if (result instanceof InvalidRequest.Unauthenticated(var cause, var _)) {
            context.put(FAILURE_CONTEXT_KEY, cause);
        } else if (result instanceof InvalidRequest.IntakeClosed) {
            context.put(FAILURE_CONTEXT_KEY, AuthenticationFailure.NOT_CONFIGURED);
        }
    }

    /** Records why the request is being rejected before its body was read. */
    static void recordReason(RoutingContext context, Problem problem, boolean senderRetries) {
        if (problem.status() < 500) {
            context.put(REJECTION_CONTEXT_KEY, Rejection.of(problem.status(), problem.detail()));
        } else if (!senderRetries) {
            context.put(REJECTION_CONTEXT_KEY, Rejection.OVERLOADED);
        }
    }

    /** Keeps the request's head, whose {@code authenticated} flag is set later if the sender is verified. */
    static void recordHead(RoutingContext context, IntakeRequest.Head head) {
        context.put(HEAD_CONTEXT_KEY, head);
    }

    private void beforeResponse(RoutingContext context) {
        int status = context.response().getStatusCode();
        boolean isChallenge = challenges.recordResponse(context);
        @Nullable Rejection rejection = context.get(REJECTION_CONTEXT_KEY);
        if (isChallenge
                || (status >= 500 && !Rejection.OVERLOADED.equals(rejection))
                || context.response().closed()) {
            return; // The sender will retry, or the intake reports the webhook once it knows the outcome.
        }
        if (rejection == null && status >= 400) { // A handler outside the intake has rejected the request.
            rejection = Rejection.of(status, Problem.of(status).detail());
        }
        if (rejection != null) {
            var sender = sender(context);
            rejectedSignals.record(rejection, sender);
            if (!sender.authenticated()) {
                recordUnauthenticated(context, sender);
            }
        }
    }

    private void recordUnauthenticated(RoutingContext context, Sender sender) {
        var source = sources.knownName(sender.sourceNames());
        // Without configured sources, every name is valid.
        boolean unknown = source.isEmpty() && !sources.settingsByName().isEmpty();
        @Nullable
        AuthenticationFailure failure =
                unknown ? AuthenticationFailure.UNKNOWN_SOURCE : context.get(FAILURE_CONTEXT_KEY);
        if (failure != null) {
            rejectedSignals.recordUnauthenticated(source, failure);
        }
    }

    private static Sender sender(RoutingContext context) {
        var request = context.request();
        IntakeRequest.@Nullable Head head = context.get(HEAD_CONTEXT_KEY);
        return new Sender(
                IntakeRoute.sourceNames(context),
                String.valueOf(request.remoteAddress().hostAddress()),
                Optional.ofNullable(request.getHeader("X-Forwarded-For")),
                head != null && head.authenticated().get());
    }
}
