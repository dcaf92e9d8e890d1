package io.incumbent.election.postgres;

import io.incumbent.election.loop.NotificationDispatcher;
import io.incumbent.election.loop.NotificationSubscription;
import io.incumbent.election.postgres.LeaseTable.RecentNotifications;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.platform.database.connection.ChannelListener;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Listens on the group's PostgreSQL channel. While that is not possible, because the connection has failed or goes
 * through a pooler, this class polls the recent notifications that are stored with the lease. Whenever listening or
 * polling starts or resumes, it triggers a bid, in case it missed a release.
 */
public final class PostgresSubscription implements NotificationSubscription {

    /** An instance may send 10 requests per second to a store. Polling at this interval uses half of them. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** The interval between runs while this instance is listening, or while polls are failing. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

    private final PostgresLease lease;
    private final ChannelListener listener;
    private final ElectionStores stores;
    private final NotificationDispatcher dispatcher;
    private final AtomicBoolean pollInProgress = new AtomicBoolean();
    private volatile Optional<ChannelListener.Subscription> subscription = Optional.empty();
    private volatile boolean listening;
    private volatile boolean lastPollFailed;
    private volatile Optional<RecentNotifications> lastPoll = Optional.empty();
    private volatile Deadline dueAt;

    /** Creates a subscription that starts on its first run. */
    public PostgresSubscription(
            PostgresLease lease,
            ChannelListener listener,
            ElectionStores stores,
            Ticker ticker,
            NotificationDispatcher dispatcher) {
        this.lease = lease;
        this.listener = listener;
        this.stores = stores;
        this.dispatcher = dispatcher;
        this.dueAt = new Deadline(ticker.nanos());
    }

    @Override
    public Deadline dueAt() {
        return dueAt;
    }

    @Override
    public void run(Role role, long now) {
        dueAt = Deadline.after(listening || lastPollFailed ? IDLE_INTERVAL : POLL_INTERVAL, now);
        if (subscription.isEmpty()) {
            subscription = Optional.of(listener.subscribe(lease.channel(), new Subscriber()));
        } else if (listening) {
            // Forget the last poll, so that a later poll does not repeat the messages that the channel has delivered.
            lastPoll = Optional.empty();
        } else if (pollInProgress.compareAndSet(false, true)) {
            stores.submit(CallKind.LEASE_READ, lease::readNotifications, this::onPolled);
        }
    }

    private void onPolled(Optional<RecentNotifications> result) {
        try {
            result.ifPresent(this::dispatchNewMessages);
        } finally {
            lastPollFailed = result.isEmpty();
            pollInProgress.set(false);
        }
    }

    private void dispatchNewMessages(RecentNotifications recent) {
        // This is empty if there is no earlier poll, or if some of the new messages are no longer stored.
        var newMessages = lastPoll.flatMap(recent::since);
        lastPoll = Optional.of(recent);
        newMessages.ifPresentOrElse(messages -> messages.forEach(dispatcher::onMessage), dispatcher::onMessagesMissed);
    }

    @Override
    public void close() {
        subscription.ifPresent(ChannelListener.Subscription::close);
    }

    private final class Subscriber implements ChannelListener.Subscriber {

        private volatile boolean behindPooler;

        @Override
        public boolean isActive() {
            return !behindPooler;
        }

        @Override
        public void onListening() {
            listening = true;
            dispatcher.onMessagesMissed();
        }

        @Override
        public void onNotification(String payload) {
            dispatcher.onMessage(payload);
        }

        @Override
        public void onConnectionLost() {
            listening = false;
        }

        @Override
        public void onPoolerDetected() {
            behindPooler = true;
        }
    }
}
