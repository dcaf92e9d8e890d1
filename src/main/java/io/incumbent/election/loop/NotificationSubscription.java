package io.incumbent.election.loop;

/**
 * Receives the group's notifications from the lease store and passes them to a {@link NotificationDispatcher}. Each run
 * of the task restores the subscription if it has ended. A notification can be lost, which delays a takeover but never
 * affects safety.
 */
public interface NotificationSubscription extends PeriodicTask {

    /** Returns whether notifications are known not to arrive at the moment. */
    default boolean isDisconnected() {
        return false;
    }

    /** Ends the subscription, unless it ends together with the store's client anyway. */
    default void close() {}
}
