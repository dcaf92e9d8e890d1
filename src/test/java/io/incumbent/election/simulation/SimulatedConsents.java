package io.incumbent.election.simulation;

import io.incumbent.election.protocol.Acknowledgment;
import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import io.incumbent.election.store.ConsentStore;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.RedisReplicas;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/** Connects one instance to the mailbox in the Redis primary that it can reach. */
final class SimulatedConsents implements ConsentStore {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private final Simulation simulation;
    private final SimulatedInstance self;
    private final RedisReplicas replicas = new RedisReplicas(OptionalInt.empty());
    private long requestNumber;
    private long firstRequestedAt;

    SimulatedConsents(Simulation simulation, SimulatedInstance self) {
        this.simulation = simulation;
        this.self = self;
    }

    @Override
    public RedisReplicas replicas() {
        return replicas;
    }

    /** Every bid and renewal counts the replicas. */
    void countReplicas() {
        if (simulation.parameters().bug() == PlantedBug.LONG_MEMORY_INSTEAD_OF_REPLICAS) {
            replicas.onCount(0, 0);
        } else {
            replicas.onCount(
                    simulation.zones().listedReplicas(self), simulation.zones().reachableReplicas(self));
        }
    }

    @Override
    public Receipt request(ConsentRequest request, Duration timeout) {
        var mailbox = redis().requestConsent(request);
        mailbox.request().ifPresent(_ -> simulation.publish(Store.REDIS, new Notification.ConsentRequested()));
        return new Receipt(
                mailbox, new Acknowledgment(replicas.expected(), acknowledgments(request), redis().remaining()));
    }

    /** The instances in the first zone may not use WAIT, so their replicas acknowledge only at each full second. */
    private int acknowledgments(ConsentRequest request) {
        var zones = simulation.zones();
        if (simulation.parameters().bug() == PlantedBug.WAIT_ON_ANOTHER_CONNECTION) {
            return zones.listedReplicas(self);
        }
        long now = simulation.scheduler().now();
        if (request.number() != requestNumber) {
            requestNumber = request.number();
            firstRequestedAt = now;
        }
        boolean comparesOffsets = zones.of(self) == 0 && self.timing().allowsPeriodicAcknowledgments();
        return comparesOffsets && now / NANOS_PER_SECOND == firstRequestedAt / NANOS_PER_SECOND
                ? 0
                : zones.reachableReplicas(self);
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
