package io.incumbent.webhook.operations;

import io.incumbent.webhook.search.SignalFilter;
import io.incumbent.webhook.signal.DeliveryStatus;
import java.util.Optional;
import java.util.Set;

/**
 * Identifies a bulk operation, so that a repeated command continues it.
 *
 * @param status the status that the filter selects, or {@code ANY}
 * @param criteria the rest of the filter
 */
record OperationName(String status, String criteria) {

    private static final String ANY = "ANY";
    private static final String COMPLETED = DeliveryStatus.COMPLETED.name();

    private static final Set<String> STATUS_AND_TIMES = Set.of(
            "status",
            "receivedAfter",
            "receivedBefore",
            "completedAfter",
            "completedBefore",
            "changedBefore",
            "attemptedBefore");

    /** Returns empty if the operation cannot be continued. */
    static Optional<OperationName> of(BulkRequest request) {
        var filter = request.filter();
        // The caller's name stands for the times, because relative ones have moved on when the command is repeated.
        var named = request.name().map(name -> filter.describeWithout(STATUS_AND_TIMES) + "\n" + name);
        // Repeating a deletion deletes nothing twice, so without a name it selects the current matches again.
        var criteria = request.change() == SignalChange.DELETE
                ? named
                : named.or(() -> Optional.of(filter.describeWithout(Set.of("status"))));
        return criteria.map(text -> new OperationName(statusOf(filter), text));
    }

    private static String statusOf(SignalFilter filter) {
        boolean onlyCompleted =
                filter.completedAfter().isPresent() || filter.completedBefore().isPresent();
        return filter.status().map(Enum::name).orElse(onlyCompleted ? COMPLETED : ANY);
    }

    /** Returns the name of the operation that has another status, but selects the same completed signals. */
    Optional<OperationName> overlapping() {
        if (status.equals(ANY) || status.equals(COMPLETED)) {
            return Optional.of(new OperationName(status.equals(ANY) ? COMPLETED : ANY, criteria));
        }
        return Optional.empty();
    }

    String text() {
        return status + "\n" + criteria;
    }
}
