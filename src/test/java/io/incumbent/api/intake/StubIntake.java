package io.incumbent.api.intake;

import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.parse.ResolvedSource;
import io.incumbent.webhook.intake.pipeline.Intake;
import io.incumbent.webhook.intake.rejection.RejectedSignals;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A stub intake that returns a configured result and records the last request. */
@Alternative
@Singleton
public class StubIntake implements Intake, RejectedSignals.Listener {

    private volatile CompletionStage<IntakeResult> nextResult = new CompletableFuture<>();
    private volatile Optional<IntakeRequest> lastRequest = Optional.empty();

    public void respondWith(IntakeResult result) {
        respondWith(CompletableFuture.completedFuture(result));
    }

    public void respondWith(CompletionStage<IntakeResult> futureResult) {
        lastRequest = Optional.empty();
        nextResult = futureResult;
    }

    /** Returns the last request, or empty if none has arrived since the result was configured. */
    public Optional<IntakeRequest> lastRequest() {
        return lastRequest;
    }

    @Override
    public Optional<IntakeResult> rejectEarly(IntakeRequest.Head head, ResolvedSource source) {
        return Optional.empty();
    }

    @Override
    public CompletionStage<IntakeResult> submit(IntakeRequest request, ResolvedSource source) {
        lastRequest = Optional.of(request);
        return nextResult;
    }

    @Override
    public void onRejection(String source, String reason, boolean authenticated) {}
}
