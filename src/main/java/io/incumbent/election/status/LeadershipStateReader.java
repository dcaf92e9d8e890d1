package io.incumbent.election.status;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.LeadershipState.Pause;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.LeadershipState.Stores;
import io.incumbent.election.consent.ConsentDriver;
import io.incumbent.election.eligibility.ApplicationHealth;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.StoreCalls;
import io.incumbent.election.store.StoreCalls.Store;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;

/** Describes this instance's view of the election, from memory. This class is thread-safe. */
public record LeadershipStateReader(
        InstanceIdentity identity,
        Timing timing,
        Ticker ticker,
        CurrentRole currentRole,
        StoreCalls calls,
        Eligibility eligibility,
        Optional<ApplicationHealth> application,
        WaitDiagnosis diagnosis,
        Optional<ConsentDriver> consent,
        StateObserver observer) {

    public LeadershipState read() {
        var role = currentRole.get();
        long now = ticker.nanos();
        var ownRecord = role.verifiedRecord(now);
        var leader = ownRecord.or(() -> role.knownLeader(now));
        var health = application.flatMap(ApplicationHealth::status);
        var candidacy = eligibility.current();
        boolean eligible = candidacy.forElection().isEmpty();
        var pause = candidacy.pause().map(current -> new Pause(current.since(), current.reason()));
        var stores = new Stores(calls.status(Store.REDIS), calls.status(Store.POSTGRES));
        var publicRole = publicRole(role, now);
        var wait = diagnosis.waitingFor(role, now);
        var snapshot = new StateObserver.Snapshot(
                publicRole, leader, wait.map(Wait::code), stores.withoutLastErrors(), eligible, pause);
        var revision = observer.observe(snapshot, wait);
        return new LeadershipState(
                identity.group(),
                identity.instance(),
                publicRole,
                ownRecord.map(LeaderRecord::term),
                role instanceof Role.Leader self ? self.trustedUntil().remaining(now) : Duration.ZERO,
                leader,
                revision.number(),
                revision.waitingFor(),
                stores,
                health,
                candidacy.isDetached(),
                candidacy.isAllowedByOperator(),
                pause,
                timing.worstCaseFailover(),
                isRidingThrough(role, now),
                role instanceof Role.Leader self && isRenewalOverdue(self, now));
    }

    /** Returns whether either store should have granted another renewal by now. */
    private boolean isRenewalOverdue(Role.Leader self, long now) {
        var remaining = self.leaseTrust().earlier(self.termTrust()).remaining(now);
        var renewalAge = timing.trust().minus(remaining); // A renewal is valid for trust() from when it was sent.
        var maxAge = timing.renewInterval().plus(timing.callTimeout());
        return renewalAge.compareTo(maxAge) > 0;
    }

    private boolean isRidingThrough(Role role, long now) {
        if (role instanceof Role.Leader self) {
            return self.isRidingThrough(now);
        }
        var leader = role.knownLeader(now);
        return leader.isPresent()
                && consent.isPresent()
                && consent.get().isRidingThrough(leader.get().bid(), now);
    }

    private static PublicRole publicRole(Role role, long now) {
        return switch (role) {
            case Role.Leader _ -> role.verifiedRecord(now).isPresent() ? PublicRole.LEADER : PublicRole.UNVERIFIED;
            // A standby bids all the time, and retries rapidly during a store outage or in maintenance mode. Its role
            // changes only once a bid has been granted a term.
            case Role.Standby _, Role.Bidding _, Role.Claiming _ -> PublicRole.FOLLOWER;
            case Role.Verifying _ -> PublicRole.CANDIDATE;
            case Role.SteppingDown steppingDown -> steppingDown.stopping() ? PublicRole.STOPPED : PublicRole.FOLLOWER;
            case Role.Stopped _ -> PublicRole.STOPPED;
        };
    }
}
