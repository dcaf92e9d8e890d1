package io.incumbent.election.status;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingDouble;
import static java.util.stream.Collectors.joining;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.LeadershipState.WaitingFor;
import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.GroupSnapshot.InstanceRow;
import io.incumbent.election.status.GroupStatus.Leader;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.election.status.InstanceStatus.Role;
import io.incumbent.platform.database.locks.LockHolder;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.OutageLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Chooses the state of a group from the facts that {@link StatusEvaluator} has established, and explains it.
 *
 * @param roles empty if PostgreSQL did not respond
 */
record Summarizer(
        Evidence evidence,
        Optional<Roles> roles,
        List<InstanceStatus> instances,
        Optional<LeadershipState.Pause> pause,
        WorkHealth work) {

    private static final int MAX_LISTED_INSTANCES = 4;

    Summary withLeader(Leader current, boolean runsJob, Optional<Duration> worstCaseFailover) {
        var title = "Leader: " + current.name();
        if (isRidingThrough(current)) {
            return ridingThrough(current);
        }
        var unreachable = unreachableStores();
        if (!unreachable.isEmpty()) {
            var reason = "%s cannot reach %s. %s holds term %d, but stops acting as the leader if it cannot renew it."
                    .formatted(reporterName(), unreachable, current.name(), current.term());
            return new Summary(State.DEGRADED, title + " (" + unreachable + " unreachable)", reason + pauseSentence())
                    .withAction("Restore access to %s. Do not restart the instances.".formatted(unreachable))
                    .withRunbook("IncumbentSyncsFailing");
        }
        var sinceRenewal = overdueRenewal(current);
        if (sinceRenewal.isPresent()) {
            var reason = "%s has not renewed term %d for %s. It may have crashed or lost connectivity."
                    .formatted(current.name(), current.term(), format(sinceRenewal.get()));
            return new Summary(State.DEGRADED, title + " (renewal overdue)", reason + pauseSentence())
                    .withAction("If this persists, check the leader's log and its connection to the stores.")
                    .withRunbook("IncumbentTrustLow");
        }
        var degradation = work.degradation(current);
        if (degradation.isPresent()) {
            return degradation.get().withReasonSuffix(pauseSentence());
        }
        if (pause.isPresent()) {
            var reason = "%s holds term %d.%s If the leader crashes, no standby will take over."
                    .formatted(current.name(), current.term(), pauseSentence());
            return new Summary(State.PAUSED, title + " (failover paused)", reason)
                    .withAction("Run 'incumbent resume' when maintenance is complete.");
        }
        if (runsJob) {
            return Jobs.running(current);
        }
        int standbys = roles.map(Roles::standbys).orElse(0);
        if (standbys == 0) {
            var reason = "%s holds term %d. %s".formatted(current.name(), current.term(), describeOtherInstances());
            return new Summary(State.NO_STANDBY, title + " (no standby available)", reason)
                    .withAction(actionForMissingStandby().orElse("Start another instance."))
                    .withRunbook("IncumbentNoTakeover");
        }
        var available = standbys == 1 ? "1 standby is available." : standbys + " standbys are available.";
        var failover = worstCaseFailover.map(
                time -> " Failover is immediate after a graceful shutdown and takes at most %s after a crash."
                        .formatted(format(time)));
        return new Summary(State.HEALTHY, title, available + failover.orElse(""));
    }

    /** A standby is not told when a ride-through ends, so a recent renewal takes precedence over what it has heard. */
    private boolean isRidingThrough(Leader current) {
        return evidence.local()
                        .flatMap(Roles::ridingLeader)
                        .filter(riding -> riding.term() == current.term())
                        .isPresent()
                && (roles.isEmpty() || overdueRenewal(current).isPresent());
    }

    private Summary ridingThrough(Leader current) {
        var title = "Leader: %s (riding through a PostgreSQL outage)".formatted(current.name());
        var reason = "%s cannot renew term %d in PostgreSQL.".formatted(current.name(), current.term())
                + " Its work continues for as long as the other instances promise not to take over, up to"
                + " incumbent.election.database-outage-limit.";
        return new Summary(State.DEGRADED, title, reason + pauseSentence())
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

    Summary noLeader(Optional<Outage> ongoingOutage) {
        var blocker = Blocker.current(evidence.snapshot().flatMap(GroupSnapshot::term), evidence.local());
        var sentences = new ArrayList<String>();
        sentences.add(
                ongoingOutage.map(outage -> outage.description() + ".").orElse("No leader has been elected yet."));
        work.failureSentence().ifPresent(sentences::add);
        boolean noCandidate = !hasRole(Role.STANDBY) && !hasRole(Role.SUSPENDED);
        if (noCandidate) {
            sentences.add(describeOtherInstances());
        }
        var waitingFor = evidence.local().flatMap(LeadershipState::waitingFor).filter(wait -> !wait.code()
                .equals(Blocker.PAUSED.code()));
        var lockHolder = evidence.claimBlocker().map(LockHolder::diagnosis);
        if (lockHolder.isPresent()) {
            sentences.add(lockHolder.get().problem());
        } else if (waitingFor.isPresent()) {
            sentences.add("Election status: " + withPeriod(waitingFor.get().detail()));
        } else if (blocker.isEmpty() && hasRole(Role.STANDBY)) {
            sentences.add("A standby is waiting to take over.");
        }
        evidence.leaderlessImpact().ifPresent(sentences::add);
        var start = evidence.job().isPresent()
                ? "Run the job again. A permanent instance would block it."
                : "Start an instance.";
        var action = lockHolder
                .map(Diagnosis::fix)
                .or(() -> blocker.map(Blocker::action))
                .or(() -> noCandidate ? actionForMissingStandby().or(() -> Optional.of(start)) : Optional.empty())
                .orElse("If this persists, check the logs of the instances and their connections to the stores.");
        return new Summary(State.NO_LEADER, "No leader", String.join(" ", sentences) + pauseSentence())
                .withAction(action)
                .withRunbook("IncumbentNoLeader");
    }

    Summary leaderUnknown() {
        var locked = evidence.local().flatMap(LeadershipState::waitingFor).filter(wait -> wait.code()
                .equals(Blocker.DATABASE_LOCKED.code()));
        if (locked.isPresent()) {
            return new Summary(
                            State.UNKNOWN,
                            "Leader unknown",
                            withPeriod(locked.get().detail()))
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
        return new Summary(State.UNKNOWN, "Leader unknown", reason)
                .withAction("Restore access to PostgreSQL. If it is running, check the status on another instance.")
                .withRunbook(notReady.isPresent() ? "IncumbentDatabaseNotReady" : "IncumbentNoLeader");
    }

    /** Returns the names of the stores that the reporting instance cannot reach, or an empty string. */
    private String unreachableStores() {
        var stores = evidence.local().map(LeadershipState::stores);
        var names = new ArrayList<String>();
        if (isUnreachable(stores.flatMap(LeadershipState.Stores::redis))) {
            names.add("Redis");
        }
        if (roles.isEmpty() || isUnreachable(stores.flatMap(LeadershipState.Stores::postgresql))) {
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

    /** Returns a sentence with a leading space, or an empty string if failover is not paused. */
    private String pauseSentence() {
        return pause.map(current -> " Automatic failover is paused%s."
                        .formatted(current.reason()
                                .map(reason -> " (reason: " + reason + ")")
                                .orElse("")))
                .orElse("");
    }

    private String describeOtherInstances() {
        var others = instances.stream()
                .filter(instance -> instance.role() != Role.LEADER && instance.role() != Role.STOPPED)
                .sorted(comparingDouble(InstanceStatus::secondsSinceHeartbeat))
                .limit(MAX_LISTED_INSTANCES)
                .sorted(comparing(InstanceStatus::instance)) // Otherwise, the text would change with every heartbeat.
                .map(instance -> "%s (%s)"
                        .formatted(
                                InstanceNames.of(instance.instance()),
                                instance.roleLabel().toLowerCase(Locale.ROOT)))
                .collect(joining(", "));
        return others.isEmpty() ? "No other instance is running." : "No instance can take over: " + others + ".";
    }

    private Optional<String> actionForMissingStandby() {
        if (hasRole(Role.CORDONED) || hasRole(Role.COOLDOWN) || hasRole(Role.BACKOFF)) {
            return Optional.of("Uncordon an instance, or start another one.");
        }
        if (hasRole(Role.DETACHED)) {
            return Optional.of("Start the application, and check that it uses the instance's session socket.");
        }
        return hasRole(Role.UNHEALTHY)
                ? Optional.of("Fix the unhealthy application on at least one instance.")
                : Optional.empty();
    }

    private boolean hasRole(Role role) {
        return instances.stream().anyMatch(instance -> instance.role() == role);
    }

    /** Keeps one decimal below a minute, so that a failover time such as 10.5 s is not rounded down. */
    private static String format(Duration duration) {
        long tenths = Math.ceilDiv(duration.toMillis(), 100);
        return duration.toMinutes() > 0 ? DurationText.of(duration) : tenths / 10 + "." + tenths % 10 + " s";
    }

    private static String withPeriod(String text) {
        return text.endsWith(".") || text.endsWith(";") ? text : text + ".";
    }
}
