package io.incumbent.webhook.operations;

import java.util.Set;

/** What an operation does to its signals. */
public enum SignalChange {
    /** Requeues signals whose delivery has failed. A worker may do this in bulk. */
    RETRY("queue-retry", Set.of("FAILED", "DEAD")),
    /** Like {@link #RETRY}, but also delivers completed signals again. */
    REPLAY("queue-replay", Set.of("FAILED", "DEAD", "COMPLETED")),
    /** Erases signals. Their rows keep the status {@code DELETED} and their keys until the retention period ends. */
    DELETE("queue-delete", Set.of("QUEUED", "FAILED", "DEAD", "COMPLETED"));

    /** The name in the audit trail. */
    final String action;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of returns an immutable set.
    private final Set<String> statuses;

    SignalChange(String action, Set<String> statuses) {
        this.action = action;
        this.statuses = statuses;
    }

    public boolean appliesTo(String status) {
        return statuses.contains(status);
    }

    /** Explains why a signal that now has this status was left unchanged. */
    public static String reasonForLeaving(String status) {
        return switch (status) {
            case "QUEUED" -> "already queued";
            case "PROCESSING" -> "being delivered";
            case "COMPLETED" -> "delivered in the meantime";
            case "FAILED" -> "attempted in the meantime";
            case "DEAD" -> "dead-lettered in the meantime";
            case "DELETED" -> "already deleted";
            default -> "in a status that this version does not know";
        };
    }
}
