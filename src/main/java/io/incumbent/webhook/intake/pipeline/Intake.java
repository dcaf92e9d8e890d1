package io.incumbent.webhook.intake.pipeline;

import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.parse.ResolvedSource;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Accepts webhooks from the HTTP layer and stores them as signals. */
public interface Intake {

    /**
     * Checks whether the request can be rejected without reading its body, so that the body of an unauthenticated
     * request takes up no memory. This method does no I/O.
     *
     * @return the rejection, or empty if the body has to be read
     */
    Optional<IntakeResult> rejectEarly(IntakeRequest.Head head, ResolvedSource source);

    /**
     * Parses a request and stores its signal without blocking. Every expected failure is reported as an
     * {@link IntakeResult}, so the stage completes exceptionally only on an unexpected exception. It completes within a
     * bounded time even if the database hangs.
     */
    CompletionStage<IntakeResult> submit(IntakeRequest request, ResolvedSource source);
}
