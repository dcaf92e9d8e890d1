package io.incumbent.webhook.dispatch;

import io.incumbent.platform.database.connection.ChannelListener;
import java.util.function.BooleanSupplier;

/** Wakes the dispatchers when another instance has stored signals. It is active only while this instance may claim. */
record QueueSubscriber(String group, BooleanSupplier canClaim, Runnable wakeDispatchers)
        implements ChannelListener.Subscriber {

    /**
     * The notification channel. Channels are database-wide, so the payload contains the election group. If another
     * schema uses the same group name, the only effect is an unnecessary claim.
     */
    static final String CHANNEL = "incumbent_signals";

    @Override
    public boolean isActive() {
        return canClaim.getAsBoolean();
    }

    @Override
    public void onListening() {
        wakeDispatchers.run();
    }

    @Override
    public void onNotification(String payload) {
        if (group.equals(payload)) {
            wakeDispatchers.run();
        }
    }
}
