package io.incumbent.webhook.dispatch.queue;

import io.incumbent.election.Term;
import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.signal.StoredHeaders;
import io.incumbent.webhook.signal.TraceContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A signal that this instance or a pull worker has claimed.
 *
 * @param replay how many times the signal was requeued after it had been completed
 * @param trace the trace context of the incoming request, if it had one
 * @param headers the other request headers that were stored, or empty if the source was not configured
 * @param json whether the body is JSON
 * @param receivedAt when the signal was stored, according to the database clock
 * @param age how long ago the signal was stored, according to the database clock
 * @param timeInQueue how long ago the signal was stored or last retried manually. It includes earlier attempts and
 *     their backoff, and determines when the signal is dead-lettered.
 * @param term the term that fenced the claim, or empty if all instances process signals
 */
public record ClaimedSignal(
        ClaimHandle handle,
        int replay,
        String source,
        String key,
        Optional<String> orderingKey,
        Optional<String> contentType,
        Optional<TraceContext> trace,
        Optional<StoredHeaders> headers,
        boolean json,
        SignalBody body,
        Instant receivedAt,
        Duration age,
        Duration timeInQueue,
        Optional<Term> term) {

    /** Returns a copy with the given body, and with the time that it took to read the body added to both ages. */
    ClaimedSignal withBody(SignalBody newBody, Duration readTime) {
        return new ClaimedSignal(
                handle,
                replay,
                source,
                key,
                orderingKey,
                contentType,
                trace,
                headers,
                json,
                newBody,
                receivedAt,
                age.plus(readTime),
                timeInQueue.plus(readTime),
                term);
    }

    public static int countRetries(List<ClaimedSignal> signals) {
        return (int) signals.stream().filter(signal -> !signal.isFresh()).count();
    }

    /** Returns whether this is the signal's first attempt. */
    public boolean isFresh() {
        return handle.attempt() == 1;
    }
}
