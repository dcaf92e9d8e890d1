package io.incumbent.election.monitoring;

import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.loop.ElectionLoop;
import io.incumbent.election.loop.SplitBrainLog;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Role.Bidding;
import io.incumbent.election.protocol.Role.Leader;
import io.incumbent.election.protocol.Role.SteppingDown;
import io.incumbent.election.protocol.Role.Verifying;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jboss.logging.Logger.Level;

/** Logs and counts each gain and loss of leadership. Used only by the thread of the {@link ElectionLoop}. */
public final class LeadershipLog implements TransitionListener {

    private static final Log LOG = Log.of(LeadershipLog.class);

    /** The reason reported when the validity period expires while the instance still holds the term. */
    private static final String REASON_TRUST_EXPIRED = "trust_over";

    /** The reason reported when a leader stops or becomes a standby without stepping down first. */
    private static final String REASON_LEFT_ELECTION = "left";

    private final InstanceIdentity identity;
    private final Timing timing;
    private final Level gainedLevel;
    private final Level lostLevel;
    private final SplitBrainLog splitBrainLog;
    private final UnverifiedTermLog unverifiedTermLog;
    private final MeterRegistry meters;
    private final Timer gainTimer;
    private final LeadershipMeters leadershipMeters;
    private final LeaseStoreType leaseStore;
    private long bidStartedAt;
    private long claimedAt;

    /** The term under which this instance could act after the previous transition. */
    private Optional<LeaderRecord> activeLeadership = Optional.empty();

    private long activeSince;

    public LeadershipLog(
            InstanceIdentity identity,
            Timing timing,
            Optional<Level> level,
            SplitBrainLog splitBrainLog,
            MeterRegistry meters,
            Ticker ticker,
            LeaseStoreType leaseStore) {
        this.identity = identity;
        this.timing = timing;
        this.leaseStore = leaseStore;
        // The default levels are this high so that existing alerts for logged errors report each change of leader.
        this.gainedLevel = level.orElse(Level.ERROR);
        this.lostLevel = level.orElse(Level.FATAL);
        this.unverifiedTermLog = new UnverifiedTermLog(gainedLevel, meters);
        this.splitBrainLog = splitBrainLog;
        this.meters = meters;
        this.gainTimer = meters.timer("incumbent.leadership.gain");
        this.leadershipMeters = new LeadershipMeters(meters, ticker, leaseStore);
        // Register every counter, so that it is exported as zero before the first change.
        Stream.of("elected", "trusted_again").forEach(reason -> countChange("gained", reason, 0));
        Stream.of(REASON_TRUST_EXPIRED, REASON_LEFT_ELECTION).forEach(reason -> countChange("lost", reason, 0));
        Stream.of(EndReason.values()).forEach(reason -> countChange("lost", reason.code(), 0));
    }

    private void countChange(String direction, String reason, int amount) {
        meters.counter("incumbent.leadership.changes", "direction", direction, "reason", reason)
                .increment(amount);
    }

    @Override
    public void onJoined() {
        leadershipMeters.registerInstance(identity);
        var message = LogMessage.of("joining the election")
                .with("group", identity.group())
                .with("instance", identity.instance())
                .with("ttlMs", timing.ttl().toMillis())
                .with("heartbeatMs", timing.renewInterval().toMillis())
                .with("marginMs", timing.margin().toMillis());
        var databaseOutage = timing.ridesThroughDatabaseOutage() ? "RIDE_THROUGH" : "STEP_DOWN";
        var withStore = switch (leaseStore) {
            case REDIS -> message.with("redisOutage", timing.redisOutage()).with("databaseOutage", databaseOutage);
            case POSTGRESQL -> message.with("leaseStore", "postgresql");
        };
        LOG.info(
                withStore.with("worstCaseFailoverMs", timing.worstCaseFailover().toMillis()));
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        var after = step.role();
        leadershipMeters.onTransition(before, event, after, now);
        if (after instanceof Bidding && !(before instanceof Bidding)) {
            bidStartedAt = now;
        }
        if (after instanceof Verifying && !(before instanceof Verifying)) {
            claimedAt = now;
        }
        if (before instanceof Leader formerLeader
                && after instanceof SteppingDown steppingDown
                && steppingDown.reason() == EndReason.SPLIT_BRAIN) {
            splitBrainLog.recordContradiction(formerLeader.record(), holderInPostgres(event));
        }
        if (before instanceof Role.Candidate candidate && after instanceof SteppingDown steppingDown) {
            if (steppingDown.reason() == EndReason.UNVERIFIED) {
                unverifiedTermLog.recordAbandoned(candidate, event, millis(now - claimedAt));
            }
            LOG.debug(LogMessage.of("bid abandoned")
                    .with("bid", steppingDown.bid())
                    .with("at", before.getClass().getSimpleName())
                    .with("event", LogText.detail(event.toString())));
        }
        var record = after.verifiedRecord(now); // Empty unless this instance may act as the leader.
        if (!record.equals(activeLeadership)) {
            activeLeadership.ifPresent(previous -> recordLost(previous, after, now));
            record.ifPresent(current -> recordGained(current, before, after, now));
            activeLeadership = record;
            activeSince = now;
        }
    }

    private void recordGained(LeaderRecord record, Role before, Role after, long now) {
        var trustedFor = after instanceof Leader leader ? leader.trustedUntil().remaining(now) : Duration.ZERO;
        if (before instanceof Leader) { // It has renewed its term after the validity period had expired.
            countChange("gained", "trusted_again", 1);
            LOG.log(
                    gainedLevel,
                    LogMessage.of(">>>>> leadership trusted again")
                            .with("term", record.term())
                            .with("instance", record.instance())
                            .with("trustedForMs", trustedFor.toMillis()));
        } else {
            countChange("gained", "elected", 1);
            gainTimer.record(now - bidStartedAt, TimeUnit.NANOSECONDS);
            LOG.log(
                    gainedLevel,
                    LogMessage.of(">>>>> leadership gained")
                            .with("term", record.term())
                            .with("instance", record.instance())
                            .with("hostname", LogText.sanitizeValue(record.hostname()))
                            .with("trustedForMs", trustedFor.toMillis())
                            .with("tookMs", millis(now - bidStartedAt)));
        }
    }

    private void recordLost(LeaderRecord record, Role after, long now) {
        var reason = switch (after) {
            case SteppingDown steppingDown -> steppingDown.reason().code();
            case Leader _ -> REASON_TRUST_EXPIRED;
            case Role.Standby _, Role.Candidate _, Role.Stopped _ -> REASON_LEFT_ELECTION;
        };
        countChange("lost", reason, 1);
        LOG.log(
                lostLevel,
                LogMessage.of("<<<<< leadership lost")
                        .with("term", record.term())
                        .with("instance", record.instance())
                        .with("reason", reason)
                        .with("ledMs", millis(now - activeSince)));
    }

    /** Returns the holder that PostgreSQL reported in the event that ended the leadership. */
    private static Optional<LeaderRecord> holderInPostgres(Event event) {
        return switch (event) {
            case Event.TermResponded(var _, var _, TermResponse.Rejected(var holder, var _)) -> holder;
            case Event.HolderMismatch(var _, var holder) -> holder;
            case Event _ -> Optional.empty();
        };
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
