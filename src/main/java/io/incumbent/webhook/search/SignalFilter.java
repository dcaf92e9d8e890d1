package io.incumbent.webhook.search;

import static java.util.stream.Collectors.joining;

import io.incumbent.webhook.signal.DeliveryStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Selects signals. A signal must meet every criterion that is present. A range of time includes its start and excludes
 * its end, and all times come from the database clock.
 *
 * @param error text that the detail of the last attempt must contain
 * @param exactError the whole detail of the last attempt, or an empty string for signals that have none
 * @param completedAfter like {@code completedBefore}, this matches only completed signals
 * @param changedBefore the end of the range in which the signal got its current status
 * @param attemptedBefore the end of the range in which the last attempt began
 */
public record SignalFilter(
        Optional<UUID> id,
        Optional<DeliveryStatus> status,
        Optional<String> source,
        Optional<String> key,
        Optional<String> error,
        Optional<String> exactError,
        Optional<Instant> receivedAfter,
        Optional<Instant> receivedBefore,
        Optional<Instant> completedAfter,
        Optional<Instant> completedBefore,
        Optional<Instant> changedBefore,
        Optional<Instant> attemptedBefore,
        List<HeaderCondition> headers,
        List<BodyCondition> body) {

    /** The names of the criteria in the API. */
    public static final List<String> FIELDS = List.of(
            "id",
            "status",
            "source",
            "key",
            "error",
            "exactError",
            "receivedAfter",
            "receivedBefore",
            "completedAfter",
            "completedBefore",
            "changedBefore",
            "attemptedBefore",
            "header",
            "where");

    /** Returns a filter that also excludes the signals that have arrived or changed their status since that time. */
    public SignalFilter unchangedSince(Instant time) {
        return new SignalFilter(
                id,
                status,
                source,
                key,
                error,
                exactError,
                receivedAfter,
                receivedBefore,
                completedAfter,
                completedBefore,
                changedBefore.filter(time::isAfter).or(() -> Optional.of(time)),
                attemptedBefore,
                headers,
                body);
    }

    /** Returns whether the filter matches completed signals of any age, without naming particular events. */
    public boolean includesAllHistory() {
        return status.orElse(DeliveryStatus.COMPLETED) == DeliveryStatus.COMPLETED
                && receivedAfter.isEmpty()
                && completedAfter.isEmpty()
                && id.isEmpty()
                && !namesContent();
    }

    /** Returns whether evaluating the filter needs the row in {@code signals}, and not only the delivery. */
    boolean readsSignal() {
        return namesContent() || receivedAfter.isPresent() || receivedBefore.isPresent();
    }

    private boolean namesContent() {
        return key.isPresent() || !headers.isEmpty() || !body.isEmpty();
    }

    /** Describes the criteria for the audit trail, with the names that the API uses. */
    public String describe() {
        return describeWithout(Set.of());
    }

    /** Like {@link #describe}, but omits the criteria with the given names. */
    public String describeWithout(Set<String> fields) {
        var single = Stream.of(
                id.map(value -> "id=" + value),
                status.map(value -> "status=" + value),
                source.map(value -> "source=" + value),
                key.map(value -> "key=" + value),
                error.map(value -> "error=" + value),
                exactError.map(value -> "exactError=" + value),
                receivedAfter.map(value -> "receivedAfter=" + value),
                receivedBefore.map(value -> "receivedBefore=" + value),
                completedAfter.map(value -> "completedAfter=" + value),
                completedBefore.map(value -> "completedBefore=" + value),
                changedBefore.map(value -> "changedBefore=" + value),
                attemptedBefore.map(value -> "attemptedBefore=" + value));
        var repeated = Stream.concat(
                headers.stream().map(header -> "header=" + header),
                body.stream().map(field -> "where=" + field));
        return Stream.concat(single.flatMap(Optional::stream), repeated.sorted().distinct())
                .filter(criterion -> !fields.contains(criterion.split("=", 2)[0]))
                .collect(joining(" "));
    }
}
