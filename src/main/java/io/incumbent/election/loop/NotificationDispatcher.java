package io.incumbent.election.loop;

import io.incumbent.election.Bid;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.store.Notification;
import io.incumbent.platform.config.InstanceIdentity;
import java.util.List;
import java.util.function.Consumer;

/**
 * Interprets the messages that a {@link NotificationSubscription} receives. Any message that is not a
 * {@link Notification} is taken to announce a release of the lease, and makes this instance bid. No method blocks.
 *
 * @param listeners receive notifications about handovers, consent and operator commands
 */
public record NotificationDispatcher(
        InstanceIdentity identity, Consumer<Event> inbox, List<NotificationListener> listeners) {

    public void onMessage(String text) {
        var notification = Notification.parse(text);
        if (notification.isEmpty()) {
            inbox.accept(parseRelease(text));
            return;
        }
        listeners.forEach(listener -> listener.onNotification(notification.get()));
        if (notification.get() instanceof Notification.ConsentRequested) {
            inbox.accept(new Event.ConsentRequested());
        }
    }

    /** Parses a release message, which is either {@code "<bid> <successor>"} or only {@code "<bid>"}. */
    private Event parseRelease(String text) {
        return text.contains(" ")
                ? new Event.ReleaseNotified(/* isSuccessor= */ text.endsWith(" " + identity.instance()))
                : new Event.ReleaseNotified(Bid.parse(text));
    }

    /**
     * Triggers a poll for operator commands and a bid, because a command or a release may have been among the messages
     * that this instance did not receive.
     */
    public void onMessagesMissed() {
        listeners.forEach(listener -> listener.onNotification(new Notification.CommandIssued()));
        inbox.accept(Event.bidNow());
    }
}
