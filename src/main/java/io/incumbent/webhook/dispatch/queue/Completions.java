package io.incumbent.webhook.dispatch.queue;

import java.util.Map;

/**
 * Successful deliveries whose outcomes are recorded in the transaction that claims the next signals. Completing a
 * signal and claiming the next one with the same ordering key then takes one commit instead of two. Claiming can take
 * several transactions, so this object remembers whether one of them has recorded the outcomes. Not thread-safe.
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
