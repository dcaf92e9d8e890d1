package io.incumbent.election.consent;

import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.RideThroughReport;
import io.incumbent.election.loop.PollListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.Membership.Prospect;
import io.incumbent.election.store.RedisReplicas;
import io.incumbent.election.store.StoreCalls;
import io.incumbent.election.store.StoreCalls.Store;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.logging.OutageLog;
import java.util.Map;
import java.util.Optional;

/**
 * Determines whether the leader could ride through a PostgreSQL outage that began now, and whether this instance could
 * consent to one. It publishes both through the {@link Advertisement}, together with the highest known number of Redis
 * replicas, which it also adopts from the other instances. An <em>obstacle</em> is what prevents a ride-through.
 */
public final class RideThroughOutlook implements PollListener {

    private static final Log LOG = Log.of(RideThroughOutlook.class);

    private final boolean enabled;
    private final RedisReplicas replicas;
    private final StoreCalls calls;
    private final Advertisement advertisement;

    private volatile Map<String, Prospect> prospects = Map.of();
    private Optional<Diagnosis> loggedObstacle = Optional.empty();
    private boolean loggedSettingTooLow;

    /** Whether this instance acquired a lease while another instance held the term, so their leases must differ. */
    private boolean usesOtherLease;

    public RideThroughOutlook(Timing timing, RedisReplicas replicas, StoreCalls calls, Advertisement advertisement) {
        this.enabled = timing.ridesThroughDatabaseOutage();
        this.replicas = replicas;
        this.calls = calls;
        this.advertisement = advertisement;
        var initial = new RideThroughReport(
                /* canConsent= */ true, initialObstacle(), Optional.empty(), /* assessed= */ false, 0);
        advertisement.setRideThrough(initial, /* urgent= */ false);
    }

    @Override
    public void onPoll(Poll poll, Role role, long sentAt) {
        poll.membership().ifPresent(membership -> {
            replicas.onStored(membership.redisReplicas());
            prospects = membership.prospects();
        });
    }

    /** Updates the report after each step of the election, on its thread. A leader reassesses only after a poll. */
    void update(Role role, Event event, Term highestTerm, long now) {
        var previous = advertisement.rideThrough();
        var obstacle = previous.obstacle();
        var warning = previous.warning();
        if (!(role instanceof Role.Leader leader)) {
            obstacle = initialObstacle();
            warning = Optional.empty();
        } else if (event instanceof Event.MembersPolled) {
            obstacle = findObstacle(leader);
            warning = replicas.settingTooLow().map(Diagnosis::text);
            logReplicas();
        }
        updateUsesOtherLease(role, event, now);
        boolean knowsHigherTerm = role.knownLeader(now)
                .filter(leader -> highestTerm.isGreaterThan(leader.term()))
                .isPresent();
        boolean canConsent = reachesRedis() && !knowsHigherTerm && !usesOtherLease;
        boolean assessed = !obstacle.equals(initialObstacle()); // Only a leader's assessment replaces the initial one.
        var report = new RideThroughReport(canConsent, obstacle, warning, assessed, replicas.mostSeen());
        // An urgent report triggers an extra write to PostgreSQL. An instance that uses another lease needs no extra
        // write, because it keeps trying to claim the term, and each claim includes the report.
        boolean urgent = event instanceof Event.MembersPolled
                || (canConsent != previous.canConsent() && !usesOtherLease)
                || report.redisReplicas() > previous.redisReplicas();
        advertisement.setRideThrough(report, enabled && urgent);
    }

    /**
     * A candidate claims a term only after it has acquired the lease. If the claim is rejected because another instance
     * holds the term, that instance must be using a different lease. This is assumed until a leader is known again.
     */
    private void updateUsesOtherLease(Role role, Event event, long now) {
        if (event instanceof Event.TermResponded(var _, var _, TermResponse.Rejected rejected)) {
            usesOtherLease = role instanceof Role.SteppingDown withdrawing
                    && withdrawing.reason() == EndReason.UNVERIFIED
                    && rejected.holder().isPresent();
        } else if (role instanceof Role.Leader || role.knownLeader(now).isPresent()) {
            usesOtherLease = false;
        }
    }

    private Optional<String> initialObstacle() {
        return Optional.of(
                enabled
                        ? "The leader has not read the list of instances yet."
                        : "The setting incumbent.election.database-outage is step-down.");
    }

    private Optional<String> findObstacle(Role.Leader leader) {
        var members = leader.rideThrough().known();
        if (members.isEmpty()) {
            return initialObstacle();
        }
        if (!leader.renewals().lease().isGranted()) {
            return Optional.of("The leader cannot renew its lease in Redis.");
        }
        return replicas.obstacle()
                .map(Diagnosis::text)
                .or(() -> members.get().instances().stream()
                        .flatMap(instance -> obstacleOf(instance).stream())
                        .findFirst());
    }

    private Optional<String> obstacleOf(String instance) {
        var name = LogText.sanitizeValue(instance);
        return switch (prospects.getOrDefault(instance, Prospect.SILENT)) {
            case CONSENTS -> Optional.empty();
            case SILENT ->
                Optional.of(name
                        + " has stopped sending heartbeats. The leader needs its consent for up to two more TTLs.");
            case CANNOT_CONSENT ->
                Optional.of(
                        name + " cannot consent, because it does not reach the leader's Redis or saw a higher term.");
        };
    }

    private boolean reachesRedis() {
        return calls.status(Store.REDIS).map(OutageLog.Status::reachable).orElse(true);
    }

    /** Logs only the obstacles that concern the replicas. The others are brief, or are logged elsewhere. */
    private void logReplicas() {
        if (!loggedSettingTooLow) {
            replicas.settingTooLow().ifPresent(warning -> {
                loggedSettingTooLow = true;
                LOG.warn(warning.toLogMessage());
            });
        }
        var obstacle = replicas.obstacle();
        if (!replicas.isCounting() && !obstacle.equals(loggedObstacle)) {
            loggedObstacle = obstacle;
            obstacle.ifPresentOrElse(
                    it -> LOG.warn(LogMessage.of("ride-through is unavailable: " + it.text())),
                    () -> LOG.info(LogMessage.of("the replicas of Redis allow a ride-through again")));
        }
    }
}
