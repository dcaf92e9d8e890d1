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

/** Reports what is wrong with the election itself: there is no leader, or it may be about to lose its term. */
record ElectionFindings(Evidence evidence, StandbyFindings standbys) {

    Optional<Finding> threatTo(Leader current) {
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

    /** Standbys are not notified when a ride-through ends, so a recent renewal is taken as proof that it has ended. */
    boolean isRidingThrough(Leader current) {
        boolean renewedRecently =
                evidence.snapshot().isPresent() && overdueRenewal(current).isEmpty();
        return Roles.isRidingThrough(evidence.local(), current.term()) && !renewedRecently;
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
        var snapshot = evidence.snapshot().orElse(null);
        if (snapshot == null) {
            return Optional.empty();
        }
        var interval = snapshot.instance(current.instance()).flatMap(InstanceRow::renewInterval);
        var term = snapshot.term().filter(row -> row.term() == current.term());
        if (interval.isEmpty() || term.isEmpty()) {
            return Optional.empty();
        }
        var age = Duration.between(term.get().renewedAt(), snapshot.now());
        return age.compareTo(Roles.overdueAfter(interval.get())) > 0 ? Optional.of(age) : Optional.empty();
    }

    Finding noLeader(Optional<Outage> ongoingOutage) {
        var blocker = Blocker.current(evidence.snapshot().flatMap(GroupSnapshot::term), evidence.local());
        var sentences = new ArrayList<String>();
        sentences.add(
                ongoingOutage.map(outage -> outage.description() + ".").orElse("No leader has been elected yet."));
        if (!hasCandidate()) {
            sentences.add(standbys.describeOtherInstances());
        }
        // A pause is left out here, because StatusEvaluator adds a sentence about it.
        var waitingFor = waitingFor().filter(wait -> !wait.code().equals(Blocker.PAUSED.code()));
        var lockHolder = evidence.claimBlocker().map(LockHolder::diagnosis);
        if (lockHolder.isPresent()) {
            sentences.add(lockHolder.get().problem());
        } else if (waitingFor.isPresent()) {
            sentences.add("Election status: " + withPeriod(waitingFor.get().detail()));
        } else if (blocker.isEmpty() && standbys.hasRole(Role.STANDBY)) {
            sentences.add("A standby is waiting to take over.");
        }
        evidence.leaderlessImpact().ifPresent(sentences::add);
        var action = lockHolder
                .map(Diagnosis::fix)
                .or(() -> blocker.map(Blocker::action))
                .orElseGet(this::actionWithoutBlocker);
        return Finding.of(String.join(" ", sentences))
                .withState(State.NO_LEADER)
                .withProblem(Problem.NO_LEADER)
                .withAction(action)
                .withRunbook("IncumbentNoLeader");
    }

    private boolean hasCandidate() {
        return standbys.hasRole(Role.STANDBY) || standbys.hasRole(Role.SUSPENDED);
    }

    private String actionWithoutBlocker() {
        if (hasCandidate()) {
            return "If this persists, check the logs of the instances and their connections to the stores.";
        }
        var startAction = evidence.job().isPresent()
                ? "Run the job again. A permanent instance would block it."
                : "Start an instance.";
        return standbys.actionForMissingStandby().orElse(startAction);
    }

    Finding leaderUnknown() {
        var locked = detailOfWait(Wait.Code.DATABASE_LOCKED);
        if (locked.isPresent()) {
            return unknown(locked.get())
                    .withAction(Blocker.DATABASE_LOCKED.action())
                    .withRunbook("IncumbentNoLeader");
        }
        var notReady = detailOfWait(Wait.Code.DATABASE);
        var cause = notReady.isPresent()
                ? "The database is not ready: " + notReady.get()
                : "%s cannot reach %s.".formatted(reporterName(), unreachableStores());
        var lastKnown =
                evidence.local().map(ElectionFindings::describeLastKnownLeader).orElse("");
        var reason =
                "%s %sIf no other instance can reach PostgreSQL, no leader can be elected.".formatted(cause, lastKnown);
        return unknown(reason)
                .withAction("Restore access to PostgreSQL. If it is running, check the status on another instance.")
                .withRunbook(notReady.isPresent() ? "IncumbentDatabaseNotReady" : "IncumbentNoLeader");
    }

    private static String describeLastKnownLeader(LeadershipState state) {
        if (state.role() == PublicRole.UNVERIFIED) {
            return "It has stopped acting as the leader. ";
        }
        return state.leader()
                .map(holder -> "%s was last seen holding the lease for term %s. "
                        .formatted(InstanceStatus.shortName(holder.instance()), holder.term()))
                .orElse("");
    }

    private Optional<WaitingFor> waitingFor() {
        return evidence.local().flatMap(LeadershipState::waitingFor);
    }

    private Optional<String> detailOfWait(Wait.Code code) {
        return waitingFor().filter(wait -> wait.code().equals(code.toString())).map(wait -> withPeriod(wait.detail()));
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
        return evidence.local()
                .map(state -> InstanceStatus.shortName(state.instance()))
                .orElse("This process");
    }

    private static String withPeriod(String text) {
        return text.endsWith(".") || text.endsWith(";") ? text : text + ".";
    }
}
