package io.incumbent.election.simulation;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.TermStore;
import io.incumbent.election.store.TermStore.GapCause;
import io.incumbent.election.store.TermStore.Standbys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Connects one instance to the simulated PostgreSQL, using the TTL of that instance. */
record SimulatedTermStore(Simulation simulation, SimulatedInstance self) implements TermStore {

    @Override
    public boolean registerInstance() {
        requireDurableCommits();
        return self.database().register(self);
    }

    @Override
    public void prepareReadBack(Bid bid) {
        self.login().openForBid();
    }

    @Override
    public boolean prepareClaim() {
        requireDurableCommits();
        self.login().openInAdvance();
        return !self.database().leadershipStore().candidacy(self.toString()).equals("cordoned");
    }

    @Override
    public void checkAccess() {
        if (self.login().isRejected()) {
            throw new SimulatedStoreCalls.CallFailed();
        }
    }

    @Override
    public void logInEarly() {
        self.login().openInAdvance();
    }

    @Override
    public boolean isRowLocked() {
        return simulation.outages().isRowLocked();
    }

    @Override
    public void discardPreparedClaim() {
        self.login().discard();
    }

    @Override
    public TermResponse claim(Bid bid, Term highest, Continuity continuity) {
        requireWritableRow();
        self.database().peers().writeReport(self);
        self.database().statusEvidence().recordHeartbeat(self);
        if (simulation.parameters().bug() == PlantedBug.CLAIM_IGNORES_TERM_OF_OTHER_MODE && isTermHeldInOtherMode()) {
            self.database()
                    .leadershipStore()
                    .capTermExpiry(Duration.ZERO, simulation.scheduler().now());
        }
        var ttl = self.timing().ttl();
        var response = self.database().claim(bid, highest, ttl, ifLeaseInRedis(continuity));
        boolean eligible = self.eligibility().current().maySucceed();
        self.database().leadershipStore().confirmStandby(self.toString(), eligible, ttl);
        return response;
    }

    private boolean isTermHeldInOtherMode() {
        return self.database()
                .leadershipStore()
                .readBack()
                .map(holder -> self.database().statusEvidence().instance(holder.instance()))
                .filter(holder -> holder.leaseStore() != self.leaseStore())
                .isPresent();
    }

    @Override
    public TermResponse renew(Bid bid, Term term, Optional<Duration> sinceExtension, Continuity continuity) {
        requireWritableRow();
        boolean sentWhileTrusted = sinceExtension
                .filter(age -> age.compareTo(self.timing().trust()) < 0)
                .isPresent();
        var request =
                sentWhileTrusted && simulation.parameters().bug() == PlantedBug.RENEWAL_SENT_BEFORE_PROMOTION_COUNTS
                        ? self.database().leadershipStore().timeline().confirming(continuity)
                        : continuity;
        return self.database().renew(bid, term, self.timing().ttl(), ifLeaseInRedis(request));
    }

    private Optional<Continuity> ifLeaseInRedis(Continuity continuity) {
        return self.leaseStore() == SimulatedNetwork.Store.REDIS ? Optional.of(continuity) : Optional.empty();
    }

    @Override
    public ReadResponse read() {
        if (simulation.parameters().bug() == PlantedBug.RENEWS_PAST_TRUST
                && self.role() instanceof Role.Leader leader) {
            renew(leader.bid(), leader.record().term(), Optional.empty(), leader.continuity());
        }
        return self.database()
                .leadershipStore()
                .read(
                        self.toString(),
                        self.eligibility().current().maySucceed(),
                        self.timing().ttl(),
                        simulation.scheduler().now());
    }

    @Override
    public void release(Bid bid, EndReason reason, Optional<String> successor) {
        requireDurableCommits();
        if (!self.skipsRelease()) {
            self.database().releaseTerm(self, bid, successor);
            self.database().peers().onReleased(bid, reason);
        }
    }

    @Override
    public void releaseCrashed(List<String> instances) {
        requireDurableCommits();
        simulation.stores().releaseCrashed(instances);
    }

    @Override
    public Standbys announceStepDown(Term term) {
        requireDurableCommits();
        self.work().onStandbyQuery();
        writeRow();
        return self.database().standbys(self, term);
    }

    @Override
    public VerifyResponse verify(Bid bid) {
        return simulation.parameters().bug() == PlantedBug.VERIFICATION_SKIPPED
                ? simulation.checker().fakeVerificationResponse(self)
                : self.database().readBack();
    }

    @Override
    public VerifyResponse readBack() {
        return self.database().readBack();
    }

    @Override
    public Poll poll(Set<Long> rejectedCommands, Optional<String> nominee) {
        self.database().statusEvidence().recordHeartbeat(self);
        self.database().workTables().heartbeat(self.identity());
        self.database().statusEvidence().recordStoreError(self);
        var poll = self.database()
                .peers()
                .poll(self.toString(), rejectedCommands, nominee, self.timing().ridesThroughDatabaseOutage());
        // A stored handover message stands in for its notification, so the same request limit applies.
        poll.peers().handoverMessage().ifPresent(_ -> self.requestRate().onNotification());
        return poll;
    }

    @Override
    public void rejectCommand(long commandId, String reason) {
        self.work().onRejection();
        self.database().peers().reject(commandId);
    }

    @Override
    public void writeHeartbeat() {
        requireDurableCommits();
        self.database().workTables().save(self.identity(), self.eligibility().backoff());
        self.eligibility().work().current().progress().ifPresent(self.database().workTables()::saveProgress);
        writeRow();
    }

    private void writeRow() {
        self.database().peers().write(self);
        self.database().statusEvidence().recordHeartbeat(self);
        self.database()
                .leadershipStore()
                .heartbeat(self.toString(), self.eligibility().current().code());
    }

    @Override
    public int recordGapCause(GapCause cause) {
        return 0;
    }

    private void requireWritableRow() {
        requireDurableCommits();
        if (simulation.outages().isRowLocked()) {
            throw new SimulatedStoreCalls.CallFailed();
        }
    }

    private void requireDurableCommits() {
        if (simulation.outages().commitsStall(self)) {
            throw new SimulatedStoreCalls.CallFailed();
        }
    }
}
