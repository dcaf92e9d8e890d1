package io.incumbent.election.store;

import io.incumbent.platform.logging.OutageLog;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** The base of fakes that do not track outages, and therefore only have to implement {@link #submit}. */
public interface UnmonitoredCalls extends StoreCalls {

    @Override
    default void check(CallKind kind, Duration timeout, Runnable call, Consumer<Optional<String>> callback) {
        submit(
                kind,
                timeout,
                Executors.callable(call, true),
                response -> callback.accept(response.isPresent() ? Optional.empty() : Optional.of("timeout")));
    }

    @Override
    default Optional<OutageLog.Status> status(Store store) {
        return Optional.empty();
    }
}
