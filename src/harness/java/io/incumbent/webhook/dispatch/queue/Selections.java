package io.incumbent.webhook.dispatch.queue;

import io.incumbent.webhook.dispatch.queue.ManualRetry.Retryable;
import io.incumbent.webhook.dispatch.queue.ManualRetry.Selection;
import java.util.Optional;

/** Creates the selections that tests pass to {@link ManualRetry}. */
public final class Selections {

    private Selections() {}

    public static Selection all(Retryable status) {
        return of(status, Optional.empty());
    }

    public static Selection ofSource(Retryable status, String source) {
        return of(status, Optional.of(source));
    }

    private static Selection of(Retryable status, Optional<String> source) {
        return new Selection(
                status,
                source,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
