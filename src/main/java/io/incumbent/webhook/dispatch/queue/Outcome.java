package io.incumbent.webhook.dispatch.queue;

import java.time.Duration;

/** The outcome of one delivery attempt. */
public sealed interface Outcome {

    /**
     * Returns a human-readable line of at most 500 characters, which is stored with the attempt. Never log it, because
     * it can contain text from a target or a pull worker, and that text may repeat the payload.
     */
    String detail();

    /** Returns the name of this outcome in SQL statements. Its lowercase form is used as a metric tag. */
    default String code() {
        return switch (this) {
            case Completed _ -> "COMPLETED";
            case Failed _ -> "FAILED";
            case Dead _ -> "DEAD";
            case Requeued _ -> "GIVEN_BACK";
        };
    }

    record Completed(String detail) implements Outcome {}

    /** The attempt failed, and the signal is retried after the given delay. */
    record Failed(Duration delay, String detail) implements Outcome {}

    /**
     * The signal is dead-lettered. It is not redelivered unless it is retried manually.
     *
     * @param cause an HTTP status such as {@code 410}, or {@code max-age} or {@code worker}. It is used as a metric
     *     tag, so its cardinality must be low.
     */
    record Dead(String cause, String detail) implements Outcome {}

    /**
     * The signal is requeued and the attempt does not count. This happens if the signal was not sent, or if the target
     * rejected this instance's term as stale.
     *
     * @param delay the delay until the signal is due again. If it is zero, the signal keeps its position in the queue.
     */
    record Requeued(Duration delay) implements Outcome {

        public Requeued() {
            this(Duration.ZERO);
        }

        @Override
        public String detail() {
            return "requeued";
        }
    }
}
