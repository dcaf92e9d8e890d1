package io.incumbent.webhook.operations;

import static java.util.stream.Collectors.joining;

import io.incumbent.webhook.signal.DeliveryStatus;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Selects the signals of a bulk operation. An empty criterion matches every signal.
 *
 * @param error text that the detail of the last attempt must contain
 * @param exactError the whole detail of the last attempt, or an empty string for signals that have none
 * @param received when the signal was stored
 * @param changed when the signal got its current status. For a completed signal, this is the time of completion.
 */
public record SignalFilter(
        DeliveryStatus status,
        Optional<String> source,
        Optional<String> error,
        Optional<String> exactError,
        TimeRange received,
        TimeRange changed) {

    SignalFilter withRanges(TimeRange newReceived, TimeRange newChanged) {
        return new SignalFilter(status, source, error, exactError, newReceived, newChanged);
    }

    /** Describes the criteria other than the source, which the audit trail stores separately. */
    String describe() {
        var change = status == DeliveryStatus.COMPLETED ? "completed" : "changed";
        return Stream.of(
                        Optional.of("status=" + status),
                        received.after().map(time -> "receivedAfter=" + time),
                        received.before().map(time -> "receivedBefore=" + time),
                        changed.after().map(time -> change + "After=" + time),
                        changed.before().map(time -> change + "Before=" + time),
                        error.map(text -> "error=" + text),
                        exactError.map(text -> "exactError=" + text))
                .flatMap(Optional::stream)
                .collect(joining(" "));
    }
}
