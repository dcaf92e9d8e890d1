package io.incumbent.election.simulation;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import io.incumbent.election.store.TermStore.Standbys;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The server side of the simulated Redis and PostgreSQL. Injects faults, such as data loss right after a grant, and
 * checks the invariants that depend on store state.
 */
final class SimulatedStores {

    private final Simulation simulation;
    private final DriftingClock redisClock;
    private final DriftingClock databaseClock;
    private final FakeLease lease;
    private final FakePostgresLease postgresLease;
    private final FakeLeadershipStore leadershipStore;
    private final SimulatedFenceLock fenceLock;
    private final FakePeers peers;
    private final FakeWorkTables workTables;
    private final SimulatedStatusEvidence statusEvidence;
    private final Map<String, String> noncesByInstanceId = new HashMap<>();
    private final Set<Bid> releasedBids = new HashSet<>();
    private final Set<Bid> regrantedBids = new HashSet<>();
    private final Map<Store, Bid> lastReleasedBids = new EnumMap<>(Store.class);
    private final Map<Store, Long> leaseReleaseTimes = new EnumMap<>(Store.class);
    private long databaseClockSetBackAt = -1;
    private long renewalLostAt = -1;

    SimulatedStores(Simulation simulation, DriftingClock redisClock, DriftingClock databaseClock) {
        this.simulation = simulation;
        this.redisClock = redisClock;
        this.databaseClock = databaseClock;
        var parameters = simulation.parameters();
        this.lease = new FakeLease(() -> redisClock.readingAt(now()), parameters.bug());
        this.leadershipStore = new FakeLeadershipStore(() -> databaseClock.readingAt(now()), parameters.bug());
        this.postgresLease = new FakePostgresLease(
                () -> databaseClock.readingAt(now()), this::now, leadershipStore, parameters.bug());
        this.workTables = new FakeWorkTables(() -> databaseClock.readingAt(now()), this::now, parameters.bug());
        this.peers = new FakePeers(leadershipStore, workTables, () -> databaseClock.readingAt(now()), parameters.bug());
        this.statusEvidence =
                new SimulatedStatusEvidence(simulation, leadershipStore, () -> databaseClock.readingAt(now()));
        this.fenceLock = new SimulatedFenceLock(
                simulation, leadershipStore, parameters.timing().renewInterval().dividedBy(2));
    }

    LeaseResponse acquire(SimulatedInstance caller, Bid bid, Optional<LeaderRecord> record) {
        var store = caller.leaseStore();
        var ttl = caller.timing().ttl();
        var remainingBefore = lease(store).remaining();
        var response = store == Store.REDIS ? lease.acquire(bid, record, ttl) : postgresLease.acquire(bid, record, ttl);
        simulation.recordCoverage(
                CoverageScenario.BID_REJECTED_BY_TERM,
                response instanceof LeaseResponse.Rejected rejected
                        && rejected.remaining().isPositive()
                        && remainingBefore.isZero());
        if (response instanceof LeaseResponse.Rejected rejected
                && rejected.remaining().compareTo(remainingBefore) < 0) {
            simulation.recordCoverage(CoverageScenario.LEASE_CAPPED);
            if (simulation.parameters().bug() == PlantedBug.CAPPED_IN_BOTH_STORES) {
                leadershipStore.capTermExpiry(rejected.remaining(), now());
            }
        }
        if (response instanceof LeaseResponse.Granted) {
            checkGrant(store, bid);
            if (store == Store.POSTGRESQL) {
                simulation.leaseModes().onLeaseGrantedByPostgresql();
            } else if (record.isPresent() && simulation.shouldInject(Fault.REDIS_DATA_LOSS, 20)) {
                simulation.scheduler().after(simulation.random().nextLong(20_000_000), this::simulateRedisDataLoss);
            }
        } else if (bid.equals(lastReleasedBids.get(store))) {
            simulation.recordCoverage(CoverageScenario.RELEASED_BID_STAYED_RELEASED);
        }
        return response;
    }

    LeaseResponse probe(SimulatedInstance caller) {
        var timing = caller.timing();
        return caller.leaseStore() == Store.REDIS
                ? lease.probe(timing.ttl(), timing.reservation())
                : postgresLease.probe(timing.ttl(), timing.reservation());
    }

    /**
     * Checks that the most recently released bid is never granted again.
     *
     * <p>A store remembers only the latest release, so an older released bid can regain the lease for one TTL. That is
     * allowed, because it delays the election but cannot make the old bid the leader.
     */
    private void checkGrant(Store store, Bid bid) {
        var lastReleasedBid = lastReleasedBids.get(store);
        if (lastReleasedBid != null && FakeLease.covers(lastReleasedBid, bid)) {
            throw new InvariantViolation(
                    Invariant.RELEASE_ALWAYS_HAPPENS, "the lease of " + bid + " was granted again after its release");
        }
        if (releasedBids.contains(bid)) {
            regrantedBids.add(bid);
        }
    }

    boolean releaseLease(SimulatedInstance caller, Bid bid, Optional<String> successor) {
        if (!bid.equals(Bid.allOf(bid.instance()))) {
            checkOwnBid(caller, bid);
        }
        var store = caller.leaseStore();
        var reservation = reservation(caller, successor, clock(store));
        boolean freed =
                store == Store.REDIS ? lease.release(bid, reservation) : postgresLease.release(bid, reservation);
        releasedBids.add(bid);
        regrantedBids.remove(bid);
        lastReleasedBids.put(store, bid);
        if (freed) {
            leaseReleaseTimes.put(store, now());
            simulation.publishRelease(store, bid + successor.map(" "::concat).orElse(""));
        }
        return freed;
    }

    void releaseCrashed(List<String> instances) {
        simulation.recordCoverage(CoverageScenario.RELEASED_BY_RESTART);
        simulation.log("postgresql", () -> "releases all bids of " + instances);
        leadershipStore.releaseCrashed(instances, now());
        peers.onCrashesReleased(instances);
        instances.forEach(this::checkLateClaimIsRejected);
    }

    /** A claim that the dead instance sent before it crashed can arrive after the release, and must be rejected. */
    private void checkLateClaimIsRejected(String instance) {
        var ttl = simulation.parameters().timing().ttl();
        if (leadershipStore.claim(new Bid(instance, 1_000), Term.NONE, ttl, Optional.empty(), now())
                instanceof TermResponse.Granted) {
            throw new InvariantViolation(
                    Invariant.RELEASE_ALWAYS_HAPPENS, instance + " was granted a term after its bids were released");
        }
    }

    void releaseTerm(SimulatedInstance caller, Bid bid, Optional<String> successor) {
        checkOwnBid(caller, bid);
        leadershipStore.release(bid, reservation(caller, successor, databaseClock), now());
    }

    private Optional<Reservation> reservation(
            SimulatedInstance caller, Optional<String> successor, DriftingClock clock) {
        return Reservation.of(successor, clock.readingAt(now()), caller.timing().reservation());
    }

    /**
     * Returns the standbys. With {@link PlantedBug#SUCCESSOR_NOT_CONFIRMED}, every live standby is reported as
     * confirmed.
     */
    Standbys standbys(SimulatedInstance leader, Term term) {
        var found = leadershipStore.standbys(leader.toString(), term);
        return new Standbys(
                simulation.parameters().bug() == PlantedBug.SUCCESSOR_NOT_CONFIRMED ? found.alive() : found.confirmed(),
                found.alive(),
                peers.priorities(),
                found.alive().stream().collect(Collectors.toMap(Function.identity(), workTables::failuresOf)),
                peers.workSeenBy(leader.toString()));
    }

    TermResponse claim(Bid bid, Term highest, Duration ttl, Optional<Continuity> continuity) {
        fenceLock.requireFree(simulation.parameters().timing().callTimeout().dividedBy(2));
        var timeBeforeClaim = now() - 1;
        boolean mayClaim = leadershipStore.mayClaim(bid);
        var response = leadershipStore.claim(bid, highest, ttl, continuity, now());
        if (response instanceof TermResponse.Granted(var record)) {
            peers.onClaimed(record);
        }
        if (response instanceof TermResponse.Granted && !mayClaim) {
            throw new InvariantViolation(
                    Invariant.NO_FAILOVER_WHILE_PAUSED, bid + " was granted a term during a pause");
        }
        if (response instanceof TermResponse.Granted && simulation.shouldInject(Fault.POSTGRESQL_FAILOVER, 4)) {
            simulation.recordCoverage(CoverageScenario.CLAIM_LOST_AFTER_COMMIT);
            simulation
                    .scheduler()
                    .after(simulation.random().nextLong(8_000_000), () -> failOverPostgres(timeBeforeClaim));
        }
        return response;
    }

    /**
     * Registers the instance, and returns whether it may use its ID. Registrations are never lost, so IDs are unique
     * except in runs that deliberately reuse them.
     */
    boolean register(SimulatedInstance instance) {
        var id = instance.toString();
        var owner = noncesByInstanceId.putIfAbsent(id, instance.identity().nonce());
        boolean idCollision = owner != null && !owner.equals(instance.identity().nonce());
        leadershipStore.heartbeat(id, instance.eligibility().current().code());
        if (!idCollision) {
            statusEvidence.recordHeartbeat(instance);
            peers.write(instance);
        }
        simulation.recordCoverage(CoverageScenario.ID_COLLISION, idCollision);
        return !idCollision || simulation.parameters().reusedIds();
    }

    TermResponse renew(Bid bid, Term term, Duration ttl, Optional<Continuity> continuity) {
        return leadershipStore.renew(bid, term, ttl, continuity, now());
    }

    /**
     * Reads the term back. This occasionally fails, as it does when a connection pooler routes the read to a replica.
     */
    VerifyResponse readBack() {
        return !simulation.healed() && simulation.random().nextInt(50) == 0
                ? new VerifyResponse.Failed()
                : leadershipStore.verify();
    }

    void simulateRedisDataLoss() {
        if (simulation.healed()) {
            return;
        }
        recordRedisFault(CoverageScenario.KEYS_LOST_WHILE_LEADING);
        switch (simulation.random().nextInt(3)) {
            case 0 -> lease.deleteLeaseKey();
            case 1 -> lease.deleteTermKey();
            default -> lease.deleteAllKeys();
        }
        if (lease.holder().isEmpty()) {
            simulation.checker().consentAssumption().onLeaseLost();
        }
        lastReleasedBids.remove(Store.REDIS);
        simulation.log("redis", "loses keys");
    }

    /** Loses the writes to the lease in PostgreSQL after the given time. */
    void loseLeaseWrites(long since) {
        var holderBefore = postgresLease.row().holder();
        postgresLease.discardWritesAfter(since);
        var holder = postgresLease.row().holder();
        holder.ifPresent(regrantedBids::add);
        lastReleasedBids.remove(Store.POSTGRESQL);
        simulation.recordCoverage(CoverageScenario.POSTGRESQL_LEASE_HOLDER_LOST, !holder.equals(holderBefore));
        simulation.log("postgresql", () -> "loses the last " + (now() - since) / 1_000_000 + " ms of lease writes");
    }

    void failOverPostgres(long since) {
        if (!simulation.healed()) {
            promotePostgresReplica(since);
        }
    }

    /** Promotes a replica that lacks the commits after the given time. */
    void promotePostgresReplica(long since) {
        simulation.recordCoverageIfLeaderExists(CoverageScenario.COMMITS_LOST_WHILE_LEADING);
        fenceLock.dropAllSessions();
        leadershipStore.discardCommitsAfter(since, now());
        renewalLostAt = now();
        peers.discardLostTerms();
        workTables.discardCommitsAfter(since);
        if (simulation.leaseModes().mode() != LeaseModes.Mode.REDIS) {
            loseLeaseWrites(since);
        }
        simulation.log("postgresql", "fails over and loses the last " + (now() - since) / 1_000_000 + " ms of commits");
    }

    void moveClockForward(Store store, Duration amount) {
        simulation.recordCoverageIfLeaderExists(CoverageScenario.STORE_CLOCK_JUMPED_WHILE_LEADING);
        simulation.log(store.toString(), () -> "wall clock jumps ahead by " + TraceFormat.of(amount.toString(), 0));
        clock(store).jump(amount.toNanos());
        if (store == Store.REDIS) {
            simulation.checker().consentAssumption().onLeaseLost();
        } else {
            renewalLostAt = now();
        }
    }

    /** Steps a store's clock back, which delays the expiry of its records. All invariants must still hold. */
    void moveClockBack(Store store, Duration amount) {
        simulation.recordCoverageIfLeaderExists(CoverageScenario.STORE_CLOCK_STEPPED_BACK_WHILE_LEADING);
        simulation.log(store.toString(), () -> "wall clock steps back by " + TraceFormat.of(amount.toString(), 0));
        clock(store).jump(-amount.toNanos());
        if (store == Store.POSTGRESQL) {
            databaseClockSetBackAt = now();
        }
    }

    private DriftingClock clock(Store store) {
        return switch (store) {
            case REDIS -> redisClock;
            case POSTGRESQL -> databaseClock;
        };
    }

    /** Replaces the term that is cached in Redis with a value that fails its integrity check. */
    void corruptTerm() {
        long term = switch (simulation.random().nextInt(3)) {
            case 0 -> Long.MAX_VALUE;
            case 1 -> 1L << 40;
            default ->
                leadershipStore.latestTerm().number() + 1 + simulation.random().nextInt(5);
        };
        recordRedisFault(CoverageScenario.TERM_CORRUPTED_WHILE_LEADING);
        simulation.log("redis", () -> "the copy of the term becomes " + term);
        lease.corruptTerm(new Term(term));
    }

    void removeLeaseExpiry() {
        recordRedisFault(CoverageScenario.EXPIRY_LOST_WHILE_LEADING);
        simulation.log("redis", "the lease loses its expiry");
        lease.removeExpiry();
    }

    void overwriteWithForeignLease() {
        recordRedisFault(CoverageScenario.FOREIGN_LEASE_WHILE_LEADING);
        simulation.log("redis", "the lease is set manually");
        lease.overwriteWithForeignLease();
        simulation.checker().consentAssumption().onLeaseLost();
    }

    /** Schedules a failover to a Redis replica whose data is {@code lag} out of date. */
    void scheduleRedisFailover(Duration lag) {
        lease.replicate();
        simulation.scheduler().after(lag.toNanos(), () -> {
            if (!simulation.healed()) {
                recordRedisFault(CoverageScenario.REDIS_RESTORED_WHILE_LEADING);
                rollBackRedis(lease::failOver);
            }
        });
    }

    /** Applies a fault in which Redis returns to an earlier state. */
    void rollBackRedis(Runnable fault) {
        simulation.log("redis", "loses its latest writes");
        fault.run();
        simulation.checker().consentAssumption().onLeaseLost();
        lease.holder().ifPresent(regrantedBids::add);
        lastReleasedBids.remove(Store.REDIS);
    }

    /**
     * Returns whether a released bid still holds the lease. A lease that was restored by a late request or by lost
     * writes is ignored.
     */
    boolean stillHoldsLease(Store store, Bid bid) {
        return lease(store).holder().equals(Optional.of(bid))
                && !simulation.excuses(Exemption.RELEASED_LEASE_RESTORED, regrantedBids.contains(bid));
    }

    private void recordRedisFault(CoverageScenario scenario) {
        if (simulation.leaseModes().mode() != LeaseModes.Mode.POSTGRESQL) {
            simulation.recordCoverageIfLeaderExists(scenario);
        }
    }

    private void checkOwnBid(SimulatedInstance caller, Bid bid) {
        if (!bid.instance().equals(caller.toString())) {
            throw new InvariantViolation(Invariant.RELEASE_NAMES_OWN_BID, caller + " released " + bid);
        }
    }

    private long now() {
        return simulation.scheduler().now();
    }

    FakeLease lease(Store store) {
        return store == Store.REDIS ? lease : postgresLease.row();
    }

    FakeLeadershipStore leadershipStore() {
        return leadershipStore;
    }

    FakeWorkTables workTables() {
        return workTables;
    }

    FakePeers peers() {
        return peers;
    }

    SimulatedFenceLock fenceLock() {
        return fenceLock;
    }

    SimulatedStatusEvidence statusEvidence() {
        return statusEvidence;
    }

    /** Returns the real time at which the database clock was last set back, or -1 if it never was. */
    long databaseTime() {
        return databaseClock.readingAt(now());
    }

    long databaseClockSetBackAt() {
        return databaseClockSetBackAt;
    }

    /**
     * Returns whether PostgreSQL has lost commits, or its clock has jumped ahead, within the given time, and has not
     * renewed the leader's term since.
     */
    boolean lacksRenewal(LeaderRecord leader, Duration time) {
        boolean renewed =
                leadershipStore.holds(leader.bid(), leader.term()) && leadershipStore.grantedAt() > renewalLostAt;
        return renewalLostAt >= 0 && now() - renewalLostAt <= time.toNanos() && !renewed;
    }

    long leaseReleasedAt(Store store) {
        return leaseReleaseTimes.getOrDefault(store, 0L);
    }

    double slowestClockRate() {
        return Math.min(redisClock.rate(), databaseClock.rate());
    }
}
