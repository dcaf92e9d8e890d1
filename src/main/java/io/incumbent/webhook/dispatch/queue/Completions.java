package io.incumbent.webhook.dispatch.queue;

import java.util.Map;

/**
 * Successful deliveries that a claim records in its own transaction, before it looks for signals. The next signal with
 * the same ordering key then takes one commit instead of two. One claim can consist of several transactions, so this
 * object remembers whether one of them has committed. Not thread-safe.
 */
public final class Completions {

    public static final Completions NONE = new Completions(Map.of());

    private Map<ClaimHandle, Outcome> unrecorded;

    public Completions(Map<ClaimHandle, Outcome.Completed> outcomes) {
        this.unrecorded = Map.copyOf(outcomes);
    }

    /** Returns false if the outcomes must still be passed to {@link ClaimStore#settle}, as after a failed claim. */
    public boolean areRecorded() {
        return unrecorded.isEmpty();
    }

    Map<ClaimHandle, Outcome> unrecorded() {
        return unrecorded;
    }

    void markRecorded() {
        unrecorded = Map.of();
    }
}
