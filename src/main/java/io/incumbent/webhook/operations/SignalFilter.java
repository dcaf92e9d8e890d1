package io.incumbent.webhook.operations;

import static java.util.stream.Collectors.joining;

import io.incumbent.webhook.signal.DeliveryStatus;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Selects the signals of a bulk operation. An empty criterion matches every signal.
 *
 * @param error text that the detail of the last attempt must contain
 * @param receivedAfter the inclusive lower bound of the time at which the signal was stored
 * @param receivedBefore the exclusive upper bound of that time
 */
public record SignalFilter(
        DeliveryStatus status,
        Optional<String> source,
        Optional<String> error,
        Optional<Instant> receivedAfter,
        Optional<Instant> receivedBefore) {

    /** Describes the criteria other than the source, which the audit trail stores separately. */
    String describe() {
        return Stream.of(
                        Optional.of("status=" + status),
                        receivedAfter.map(time -> "receivedAfter=" + time),
                        receivedBefore.map(time -> "receivedBefore=" + time),
                        error.map(text -> "error=" + text))
                .flatMap(Optional::stream)
                .collect(joining(" "));
    }
}
