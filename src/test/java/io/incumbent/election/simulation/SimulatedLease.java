package io.incumbent.election.simulation;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.LeaseStore;
import io.incumbent.election.store.Notification;
import java.time.Duration;
import java.util.Optional;

/** Connects one instance to its simulated lease store, using the TTL of that instance. */
record SimulatedLease(Simulation simulation, SimulatedInstance self, SimulatedConsents consents) implements LeaseStore {

    @Override
    public LeaseResponse acquire(Bid bid, Optional<LeaderRecord> record, Duration timeout) {
        consents.countReplicas();
        var response = oldPrimary()
                .map(it -> it.acquire(bid, record, self.timing().ttl()))
                .orElseGet(() -> simulation.stores().acquire(self, bid, record));
        return response instanceof LeaseResponse.Granted granted && self.leaseStore() == SimulatedNetwork.Store.REDIS
                ? new LeaseResponse.Granted(granted.highestTerm(), witness(record.isPresent()))
                : response;
    }

    private Optional<String> witness(boolean storesTerm) {
        var bug = simulation.parameters().bug();
        var redis = oldPrimary().orElse(simulation.stores().lease(SimulatedNetwork.Store.REDIS));
        if (storesTerm
                && self.timing().redisOutage() == Timing.RedisOutage.RIDE_THROUGH
                && bug != PlantedBug.REDIS_VOUCHES_FOR_LEADER_WITHOUT_LEASE) {
            redis.clearEpoch();
        }
        int replicas = simulation.zones().reachableReplicas(self);
        return replicas == 0 && bug == PlantedBug.UNREPLICATED_REDIS_ALWAYS_VOUCHES
                ? Optional.of("unreplicated")
                : redis.epoch()
                        .flatMap(epoch -> consents.replicas()
                                .witness(redis.serverId(), epoch, redis.synchronizations(), replicas));
    }

    @Override
    public boolean release(Bid bid, Optional<String> successor, Duration timeout) {
        if (oldPrimary().isPresent()) {
            return oldPrimary().get().release(bid, Optional.empty());
        }
        boolean freed = !self.skipsRelease() && simulation.stores().releaseLease(self, bid, successor);
        simulation.checker().checkReleased(self, bid);
        return freed;
    }

    @Override
    public void publish(Notification notification, Duration timeout) {
        simulation.publish(self.leaseStore(), notification);
    }

    @Override
    public LeaseResponse probe(Duration timeout) {
        if (simulation.parameters().bug() == PlantedBug.RENEWS_PAST_TRUST
                && self.role() instanceof Role.Leader leader) {
            acquire(leader.bid(), Optional.of(leader.record()), timeout);
        }
        return oldPrimary()
                .map(it -> it.probe(self.timing().ttl(), self.timing().reservation()))
                .orElseGet(() -> simulation.stores().probe(self));
    }

    @Override
    public void checkAccess(Duration timeout) {
        // A simulated lease store has no privileges, so the check fails only if the request does not arrive.
    }

    private Optional<FakeLease> oldPrimary() {
        return simulation.outages().oldPrimaryOf(self);
    }
}
