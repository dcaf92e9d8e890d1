package io.incumbent.client;

import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The scheduled methods of a process that have no {@code failAfter}. One that keeps throwing is reported to the
 * instance until it succeeds, and causes one failover per process. This class is thread-safe.
 */
final class ScheduledTasks {

    /** The consecutive exceptions after which a method is failing. */
    static final int LIMIT = 3;

    /** Whether a method has succeeded or has reached the limit, whichever happened last. */
    record Result(Term term, boolean failing) {}

    private final Map<String, Optional<Result>> results = new LinkedHashMap<>();
    private boolean hasFailedOver;

    synchronized void declare(String method) {
        results.putIfAbsent(method, Optional.empty());
    }

    void onSuccess(String method, Term term) {
        var previous = replace(method, new Result(term, /* failing= */ false));
        if (previous.filter(Result::failing).isPresent()) {
            Log.log(Level.INFO, method + " has succeeded again");
        }
    }

    void onLimit(String method, Term term, Throwable failure) {
        var _ = replace(method, new Result(term, /* failing= */ true));
        Log.log(
                Level.ERROR,
                method + " has thrown " + LIMIT + " times in a row, so the group is degraded until it succeeds. If its"
                        + " exceptions are normal, catch them, or set failAfter = 0.",
                failure);
    }

    private synchronized Optional<Result> replace(String method, Result result) {
        var previous = results.getOrDefault(method, Optional.empty());
        results.put(method, Optional.of(result));
        return previous;
    }

    synchronized Map<String, Optional<Result>> snapshot() {
        return new LinkedHashMap<>(results);
    }

    /** Fails the term if a method is failing in it, no method is running, and this process has not done so before. */
    void failOverIfDue(RunningTasks running) {
        failOver(running)
                .ifPresent(method -> Log.log(
                        Level.ERROR,
                        "This process gives up " + running.term() + " so that another replica can try " + method
                                + ". It does that only once."));
    }

    private synchronized Optional<String> failOver(RunningTasks running) {
        if (hasFailedOver) {
            return Optional.empty();
        }
        for (var entry : results.entrySet()) {
            if (entry.getValue().equals(Optional.of(new Result(running.term(), /* failing= */ true)))) {
                hasFailedOver = running.failIfIdle();
                return hasFailedOver ? Optional.of(entry.getKey()) : Optional.empty();
            }
        }
        return Optional.empty();
    }
}
