package io.incumbent.election.loop;

import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Command;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.store.ClaimPreparation;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.Notification;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Shortens the failover when a leader steps down without a successor because its application has detached or failed.
 * The next leader will need a PostgreSQL connection to read its term back. The leader therefore announces its release,
 * and the standbys log in while the release is still in progress.
 */
public final class EarlyLogin implements TransitionListener, NotificationListener {

    private final ElectionStores stores;
    private final ClaimPreparation preparation;

    /** True if the latest bid tried to acquire the lease. An ineligible or outranked standby only probes the lease. */
    private final AtomicBoolean mayLogIn = new AtomicBoolean();

    public EarlyLogin(ElectionStores stores, ClaimPreparation preparation) {
        this.stores = stores;
        this.preparation = preparation;
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        switch (step.role()) {
            case Role.Bidding _
            when before instanceof Role.Standby ->
                mayLogIn.set(step.commands().getFirst() instanceof Command.AcquireLease);
            case Role.SteppingDown role
            when before instanceof Role.Leader && shouldAnnounce(role) ->
                stores.publish(new Notification.ReleaseAnnounced());
            case Role.Standby _, Role.Bidding _ -> {} // The latest bid or probe still applies.
            case Role _ -> mayLogIn.set(false);
        }
    }

    private static boolean shouldAnnounce(Role.SteppingDown role) {
        return role.successor().isEmpty() && (role.reason() == EndReason.DETACHED || role.reason() == EndReason.FAILED);
    }

    /** Logs in at most once per bid, because a process that resumes after a pause may receive many announcements. */
    @Override
    public void onNotification(Notification notification) {
        if (notification instanceof Notification.ReleaseAnnounced && mayLogIn.getAndSet(false)) {
            preparation.startLogin();
        }
    }
}
