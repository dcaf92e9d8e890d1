package io.incumbent.election.status;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.LeadershipState.WaitingFor;
import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.GroupSnapshot.InstanceRow;
import io.incumbent.election.status.GroupStatus.Leader;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.election.status.InstanceStatus.Role;
import io.incumbent.platform.database.locks.LockHolder;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.OutageLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;

/**
 * Reports what is wrong with the election itself: there is no leader, or it may be about to lose its term.
 */
record ElectionFindings(Evidence evidence, StandbyFindings standbys) {

    /** Returns what threatens the term of a leader, if anything does. */
    Optional<Finding> withLeader(Leader current) {
        if (isRidingThrough(current)) {
            return Optional.of(ridingThrough(current));
        }
        var unreachable = unreachableStores();
        if (!unreachable.isEmpty()) {
            var reason = "%s cannot reach %s. %s holds term %d, but stops acting as the leader if it cannot renew it."
                    .formatted(reporterName(), unreachable, current.name(), current.term());
            return Optional.of(Finding.degraded(Problem.DEGRADED, unreachable + " unreachable", reason)
                    .withAction("Restore access to %s. Do not restart the instances.".formatted(unreachable))
                    .withRunbook("IncumbentSyncsFailing"));
        }
        return overdueRenewal(current).map(sinceRenewal -> {
            var reason = "%s has not renewed term %d for %s. It may have crashed or lost connectivity."
                    .formatted(current.name(), current.term(), DurationText.roundedUp(sinceRenewal));
            return Finding.degraded(Problem.DEGRADED, "renewal overdue", reason)
                    .withAction("If this persists, check the leader's log and its connection to the stores.")
                    .withRunbook("IncumbentTrustLow");
        });
    }

    /** A standby is not told when a ride-through ends, so a recent renewal takes precedence over what it has heard. */
    boolean isRidingThrough(Leader current) {
        return evidence.local()
                        .flatMap(Roles::ridingLeader)
                        .filter(riding -> riding.term() == current.term())
                        .isPresent()
                && (evidence.snapshot().isEmpty() || overdueRenewal(current).isPresent());
    }

    private static Finding ridingThrough(Leader current) {
        var reason = "%s cannot renew term %d in PostgreSQL.".formatted(current.name(), current.term())
                + " It remains the leader for as long as the other instances promise not to take over, up to"
                + " incumbent.election.database-outage-limit. The state of its work is unknown during the outage,"
                + " so check the log on host %s.".formatted(current.hostname());
        return Finding.degraded(Problem.DEGRADED, "riding through a PostgreSQL outage", reason)
                .withAction("Restore access to PostgreSQL. Do not restart the instances.")
                .withRunbook("IncumbentSyncsFailing");
    }

    /** Returns the time since the leader's last renewal if the next one is overdue. */
    private Optional<Duration> overdueRenewal(Leader current) {
        return evidence.snapshot().flatMap(snapshot -> snapshot.instance(current.instance())
                .flatMap(InstanceRow::renewInterval)
                .flatMap(interval -> snapshot.term()
                        .filter(row -> row.term() == current.term())
                        .map(row -> Duration.between(row.renewedAt(), snapshot.now()))
                        .filter(age -> age.compareTo(Roles.overdueAfter(interval)) > 0)));
    }

    Finding noLeader(Optional<Outage> ongoingOutage) {
        var blocker = Blocker.current(evidence.snapshot().flatMap(GroupSnapshot::term), evidence.local());
        var sentences = new ArrayList<String>();
        sentences.add(
                ongoingOutage.map(outage -> outage.description() + ".").orElse("No leader has been elected yet."));
        boolean noCandidate = !standbys.hasRole(Role.STANDBY) && !standbys.hasRole(Role.SUSPENDED);
        if (noCandidate) {
            sentences.add(standbys.describeOtherInstances());
        }
        var waitingFor = evidence.local().flatMap(LeadershipState::waitingFor).filter(wait -> !wait.code()
                .equals(Blocker.PAUSED.code()));
        var lockHolder = evidence.claimBlocker().map(LockHolder::diagnosis);
        if (lockHolder.isPresent()) {
            sentences.add(lockHolder.get().problem());
        } else if (waitingFor.isPresent()) {
            sentences.add("Election status: " + withPeriod(waitingFor.get().detail()));
        } else if (blocker.isEmpty() && standbys.hasRole(Role.STANDBY)) {
            sentences.add("A standby is waiting to take over.");
        }
        evidence.leaderlessImpact().ifPresent(sentences::add);
        var start = evidence.job().isPresent()
                ? "Run the job again. A permanent instance would block it."
                : "Start an instance.";
        var action = lockHolder
                .map(Diagnosis::fix)
                .or(() -> blocker.map(Blocker::action))
                .or(() -> noCandidate
                        ? standbys.actionForMissingStandby().or(() -> Optional.of(start))
                        : Optional.empty())
                .orElse("If this persists, check the logs of the instances and their connections to the stores.");
        return Finding.of(String.join(" ", sentences))
                .withState(State.NO_LEADER)
                .withProblem(Problem.NO_LEADER)
                .withAction(action)
                .withRunbook("IncumbentNoLeader");
    }

    Finding leaderUnknown() {
        var locked = evidence.local().flatMap(LeadershipState::waitingFor).filter(wait -> wait.code()
                .equals(Blocker.DATABASE_LOCKED.code()));
        if (locked.isPresent()) {
            return unknown(withPeriod(locked.get().detail()))
                    .withAction(Blocker.DATABASE_LOCKED.action())
                    .withRunbook("IncumbentNoLeader");
        }
        var notReady = evidence.local()
                .flatMap(LeadershipState::waitingFor)
                .filter(wait -> wait.code().equals("database"))
                .map(WaitingFor::detail);
        var cause = notReady.map(detail -> "The database is not ready: " + withPeriod(detail))
                .orElseGet(() -> "%s cannot reach %s.".formatted(reporterName(), unreachableStores()));
        var hint = evidence.local()
                .filter(state -> state.role() == PublicRole.UNVERIFIED)
                .map(_ -> "It has stopped acting as the leader. ")
                .or(() -> evidence.local()
                        .flatMap(LeadershipState::leader)
                        .map(holder -> "%s was last seen holding the lease for term %s. "
                                .formatted(InstanceNames.of(holder.instance()), holder.term())));
        var reason = "%s %sIf no other instance can reach PostgreSQL, no leader can be elected."
                .formatted(cause, hint.orElse(""));
        return unknown(reason)
                .withAction("Restore access to PostgreSQL. If it is running, check the status on another instance.")
                .withRunbook(notReady.isPresent() ? "IncumbentDatabaseNotReady" : "IncumbentNoLeader");
    }

    private static Finding unknown(String reason) {
        return Finding.of(reason).withState(State.UNKNOWN).withProblem(Problem.DEGRADED);
    }

    /** Returns the names of the stores that the reporting instance cannot reach, or an empty string. */
    private String unreachableStores() {
        var stores = evidence.local().map(LeadershipState::stores);
        var names = new ArrayList<String>();
        if (isUnreachable(stores.flatMap(LeadershipState.Stores::redis))) {
            names.add("Redis");
        }
        if (evidence.snapshot().isEmpty() || isUnreachable(stores.flatMap(LeadershipState.Stores::postgresql))) {
            names.add("PostgreSQL");
        }
        return String.join(" and ", names);
    }

    private static boolean isUnreachable(Optional<OutageLog.Status> store) {
        return store.filter(status -> !status.reachable()).isPresent();
    }

    private String reporterName() {
        return evidence.local().map(state -> InstanceNames.of(state.instance())).orElse("This process");
    }

    private static String withPeriod(String text) {
        return text.endsWith(".") || text.endsWith(";") ? text : text + ".";
    }
}
