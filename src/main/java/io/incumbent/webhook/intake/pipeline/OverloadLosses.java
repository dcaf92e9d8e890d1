package io.incumbent.webhook.intake.pipeline;

import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.parse.ResolvedSource;
import io.incumbent.webhook.intake.parse.SignalParser;
import io.incumbent.webhook.intake.parse.SourceResolver;
import io.incumbent.webhook.intake.rejection.RejectedSignals;
import io.incumbent.webhook.intake.rejection.RejectedSignals.Rejection;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Reports the webhooks that an overloaded instance refuses, and whose senders are not known to retry. Only an authentic
 * one is a loss. Expensive checks run one at a time, which is enough to raise the alert without adding to the overload.
 */
final class OverloadLosses {

    /** Up to this size, checking a secret costs about as much as reading the body. */
    private static final int MAX_INLINE_BYTES = 256 * 1024;

    private final SignalParser parser;
    private final RejectedSignals rejections;
    private final Semaphore expensiveCheck = new Semaphore(1);

    OverloadLosses(SignalParser parser, RejectedSignals rejections) {
        this.parser = parser;
        this.rejections = rejections;
    }

    /** @param background runs an expensive check outside the event loop */
    void record(IntakeRequest request, ResolvedSource source, Executor background) {
        if (source.retries()) {
            return;
        }
        if (request.head().authenticated().get()) {
            report(request, /* authenticated= */ true);
        } else if (!source.isExpensiveToVerify() && request.body().bytes().length <= MAX_INLINE_BYTES) {
            report(request, parser.isAuthenticated(request, source));
        } else if (expensiveCheck.tryAcquire()) {
            background.execute(() -> {
                try {
                    report(request, parser.isAuthenticated(request, source));
                } finally {
                    expensiveCheck.release();
                }
            });
        } else {
            report(request, /* authenticated= */ false);
        }
    }

    private void report(IntakeRequest request, boolean authenticated) {
        var source = SourceResolver.firstName(request.head().sourceNames());
        rejections.recordUnretried(Rejection.OVERLOADED, source, authenticated);
    }
}
