package io.incumbent.election.simulation;

import io.incumbent.election.loop.NotificationDispatcher;
import io.incumbent.election.loop.NotificationSubscription;
import io.incumbent.election.protocol.Role;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;

/** A subscription that never ends. The simulation passes each notification to its dispatcher. */
record SimulatedSubscription(NotificationDispatcher dispatcher, Ticker ticker) implements NotificationSubscription {

    @Override
    public Deadline dueAt() {
        return Deadline.after(Deadline.MAX_DELAY, ticker.nanos());
    }

    @Override
    public void run(Role role, long now) {}
}
