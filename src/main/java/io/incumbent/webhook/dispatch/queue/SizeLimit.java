package io.incumbent.webhook.dispatch.queue;

/** Limits the total size of the bodies that one claim reads, and decides what happens to one that is too large. */
sealed interface SizeLimit {

    /** Returns the maximum total size of the bodies. */
    int bytes();

    /** Claims signals in queue order, and stops at the first one that does not fit. */
    record InOrder(int bytes) implements SizeLimit {}

    /**
     * Claims only the first signal whose body has exactly this size.
     *
     * @param mayInline false if the claim must leave the body to {@link LargeBodies}, whatever its size
     */
    record SingleBody(int bytes, boolean mayInline) implements SizeLimit {

        SingleBody(int bytes) {
            this(bytes, /* mayInline= */ true);
        }
    }

    /**
     * Like {@link InOrder}, but skips signals whose body alone exceeds the limit. A skipped signal keeps its position
     * in the queue, and still blocks later signals with the same ordering key.
     */
    record SkipLarger(int bytes) implements SizeLimit {}
}
