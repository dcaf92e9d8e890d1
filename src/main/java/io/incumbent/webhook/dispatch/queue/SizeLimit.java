package io.incumbent.webhook.dispatch.queue;

/** Limits the total size of the bodies that one claim reads, and decides what happens to one that is too large. */
sealed interface SizeLimit {

    /** Returns the maximum total size of the bodies. */
    int bytes();

    /** Claims signals in queue order, and stops at the first one that does not fit. */
    record InOrder(int bytes) implements SizeLimit {}

    /** Claims only the first signal whose body has exactly this size. */
    record SingleBody(int bytes) implements SizeLimit {}

    /**
     * Like {@link InOrder}, but skips signals whose body alone exceeds the limit. A skipped signal keeps its position
     * in the queue, and still blocks later signals with the same ordering key.
     */
    record SkipLarger(int bytes) implements SizeLimit {}
}
