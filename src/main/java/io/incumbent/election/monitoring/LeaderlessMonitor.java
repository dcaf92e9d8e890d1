package io.incumbent.election.monitoring;

import io.incumbent.election.history.GapReport;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.status.Wait;
import io.incumbent.election.status.Wait.Code;
import io.incumbent.election.status.WaitDiagnosis;
import io.incumbent.election.store.StoreCalls.Store;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.time.Deadline;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reports the periods in which this instance sees no leader. Each one is recorded in the history with its cause, and a
 * warning is logged if it lasts twice the TTL.
 */
public final class LeaderlessMonitor implements TransitionListener {

    private static final Log LOG = Log.of(LeaderlessMonitor.class);

    private final Timing timing;
    private final WaitDiagnosis diagnosis;
    private final Function<Store, Optional<OutageLog.Status>> storeStatus;
    private final GapReport gapReport;
    private Optional<Deadline> warnAt = Optional.empty();
    private boolean warned;

    public LeaderlessMonitor(
            Timing timing,
            WaitDiagnosis diagnosis,
            Function<Store, Optional<OutageLog.Status>> storeStatus,
            GapReport gapReport) {
        this.timing = timing;
        this.diagnosis = diagnosis;
        this.storeStatus = storeStatus;
        this.gapReport = gapReport;
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        var role = step.role();
        var ownRecord = role.verifiedRecord(now);
        var leader = ownRecord.or(() -> role.knownLeader(now));
        if (leader.isPresent()) {
            gapReport.recordLeader(leader.get().term().number(), ownRecord.isPresent(), now);
            if (warned) {
                LOG.info("leader available again");
            }
        } else {
            gapReport.recordLeaderless(() -> gapReason(role, now), now);
        }

        if (leader.isPresent() || role instanceof Role.Stopped) {
            warned = false;
            warnAt = Optional.empty();
        } else {
            warnIfOverdue(role, now);
        }
    }

    private void warnIfOverdue(Role role, long now) {
        var limit = timing.ttl().multipliedBy(2);
        var deadline = warnAt.orElseGet(() -> Deadline.after(limit, now));
        warnAt = Optional.of(deadline);
        if (!warned && deadline.hasPassed(now)) {
            warned = true;
            var wait = diagnosis.waitingFor(role, now);
            var detail = wait.map(Wait::detail).orElse("this instance is trying to acquire leadership");
            var code = wait.map(cause -> cause.code().toString()).orElse("nothing");
            LOG.warn(LogMessage.of("no leader observed for " + DurationText.of(limit) + ": " + detail)
                    .with("waitingFor", code));
        }
    }

    /**
     * Returns the cause of a leadership gap. Waiting for the previous lease or term to expire is part of every
     * failover, so it is not reported as a cause.
     */
    private Optional<GapReport.Reason> gapReason(Role role, long now) {
        return diagnosis.waitingFor(role, now).map(Wait::code).flatMap(code -> switch (code) {
            case REDIS_UNREACHABLE -> storeOutageReason(code, Store.REDIS);
            case DATABASE_UNREACHABLE -> storeOutageReason(code, Store.POSTGRES);
            case READ_BACK_UNREACHABLE -> storeOutageReason(code, Store.READ_BACK);
            case DATABASE_LOCKED, CANDIDACY, OTHER_DATABASE, IMPOSSIBLE_RECORD, PAUSED, PROMOTION ->
                Optional.of(new GapReport.Reason(code.toString(), Optional.empty()));
            // LEASE and TERM are normal waits. The rest affect only this instance and do not explain a group's gap.
            case APPLICATION, ADOPTION, OPERATOR, DATABASE, REGISTRATION, RENEWAL, LEASE, TERM -> Optional.empty();
        });
    }

    private Optional<GapReport.Reason> storeOutageReason(Code code, Store store) {
        return Optional.of(
                new GapReport.Reason(code.toString(), storeStatus.apply(store).flatMap(OutageLog.Status::code)));
    }
}
