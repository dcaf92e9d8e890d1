package io.incumbent.election.simulation;

import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import io.incumbent.election.store.ConsentStore;
import io.incumbent.election.store.Notification;
import java.time.Duration;
import java.util.Optional;

/** Connects one instance to the mailbox in the Redis primary that it can reach. */
record SimulatedConsents(Simulation simulation, SimulatedInstance self) implements ConsentStore {

    @Override
    public ConsentMailbox request(ConsentRequest request, Duration timeout) {
        var mailbox = redis().requestConsent(request);
        mailbox.request().ifPresent(_ -> simulation.publish(Store.REDIS, new Notification.ConsentRequested()));
        return mailbox;
    }

    @Override
    public ConsentMailbox read(Optional<ConsentReply> reply, Duration timeout) {
        return redis().readMailbox(reply);
    }

    private FakeLease redis() {
        return simulation
                .outages()
                .oldPrimaryOf(self)
                .orElse(simulation.stores().lease(Store.REDIS));
    }
}
