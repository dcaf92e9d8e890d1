package io.incumbent.election.status;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingDouble;
import static java.util.stream.Collectors.joining;

import io.incumbent.election.status.GroupStatus.Leader;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.election.status.InstanceStatus.Role;
import io.incumbent.platform.logging.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;

/** Reports which instances can take over, and why the others cannot. */
record StandbyFindings(List<InstanceStatus> instances) {
    private static final int MAX_LISTED_INSTANCES = 4;
    private static final String STORE_ERROR_ACTION =
            "Read the standby's log for the error and its fix, or run 'incumbent check' on its host.";

    private static final String NO_WORK_ACTION = "Run the program or set incumbent.application.socket on every"
            + " instance of the group, or give the other instances a group of their own.";

    /** Reports a leader that has neither a program nor a session socket, although a live member has one. */
    Finding leaderWithoutWork(Leader leader) {
        var reason = "The work is not running, because " + leader.name() + " has neither a program nor a session"
                + " socket. It hands over as soon as an instance with one can take over.";
        var action = NO_WORK_ACTION;
        if (!hasRole(Role.STANDBY)) {
            reason += " " + describeOtherInstances();
            action = actionForIneligibleInstance().map(first -> first + " ").orElse("") + action;
        }
        return Finding.degraded(Problem.LEADER_WITHOUT_WORK, "no program or session socket", reason)
                .withAction(action)
                .withRunbook("IncumbentGroupDegraded");
    }

    /** Returns what would happen if the leader failed. */
    Finding availability(Leader leader, Optional<Duration> worstCaseFailover) {
        long standbys = instances.stream().filter(InstanceStatus::mayTakeOver).count();
        if (standbys == 0) {
            return Finding.of("%s holds term %d. %s".formatted(leader.name(), leader.term(), describeOtherInstances()))
                    .withState(State.NO_STANDBY)
                    .withLabel("no standby available")
                    .withAction(actionForMissingStandby().orElse("Start another instance."))
                    .withRunbook("IncumbentNoTakeover");
        }
        var available = standbys == 1 ? "1 standby is available." : standbys + " standbys are available.";
        var failover = worstCaseFailover.map(
                time -> " Failover is immediate after a graceful shutdown and takes at most %s after a crash."
                        .formatted(DurationText.roundedUp(time)));
        return Finding.of(available + failover.orElse(""));
    }

    /** Reports standbys that cannot use a store as a problem. Unlike a missing standby, that is never intended. */
    Optional<Finding> storeErrors() {
        var sentences = new ArrayList<String>();
        var stores = new TreeSet<String>();
        for (var instance : instances) {
            var error = instance.storeError();
            if (error != null && sentences.size() < MAX_LISTED_INSTANCES) {
                stores.add(error.storeName());
                var sentence = instance.role() == Role.NO_HEARTBEAT
                        ? "%s could not use %s (%s) at its last heartbeat."
                        : "%s cannot use %s (%s).";
                sentences.add(sentence.formatted(
                        InstanceStatus.shortName(instance.instance()), error.storeName(), error.code()));
            }
        }
        if (sentences.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Finding.of(String.join(" ", sentences))
                .withLabel("standby cannot use " + String.join(" or ", stores))
                .withProblem(Problem.STANDBY_STORE_ERROR)
                .withAction(STORE_ERROR_ACTION)
                .withRunbook("IncumbentNoTakeover"));
    }

    /** Lists the instances with the latest heartbeats. They are sorted by ID, so that the text stays the same. */
    String describeOtherInstances() {
        var others = instances.stream()
                .filter(instance -> instance.role() != Role.LEADER && instance.role() != Role.STOPPED)
                .filter(instance -> !wasReplaced(instance))
                .sorted(comparingDouble(InstanceStatus::secondsSinceHeartbeat))
                .limit(MAX_LISTED_INSTANCES)
                .sorted(comparing(InstanceStatus::instance))
                .map(instance -> "%s (%s)"
                        .formatted(
                                InstanceStatus.shortName(instance.instance()),
                                instance.role().label().toLowerCase(Locale.ROOT)))
                .collect(joining(", "));
        return others.isEmpty() ? "No other instance is running." : "No instance can take over: " + others + ".";
    }

    /** A killed instance stays listed after a restart. Its name then refers to the new instance, perhaps the leader. */
    private boolean wasReplaced(InstanceStatus instance) {
        var name = InstanceStatus.shortName(instance.instance());
        return instance.role() == Role.NO_HEARTBEAT
                && instances.stream()
                        .anyMatch(other -> other.startedAt().isAfter(instance.startedAt())
                                && InstanceStatus.shortName(other.instance()).equals(name));
    }

    Optional<String> actionForMissingStandby() {
        return actionForIneligibleInstance()
                .or(() -> hasRole(Role.NO_WORK) ? Optional.of(NO_WORK_ACTION) : Optional.empty());
    }

    private Optional<String> actionForIneligibleInstance() {
        if (instances.stream().anyMatch(instance -> instance.storeError() != null)) {
            return Optional.of(STORE_ERROR_ACTION);
        }
        if (hasRole(Role.CORDONED) || hasRole(Role.COOLDOWN) || hasRole(Role.BACKOFF)) {
            return Optional.of("Uncordon an instance, or start another one.");
        }
        if (hasRole(Role.ADOPTING)) {
            return Optional.of("Wait for the rollout to finish. If it has, read the instance's log.");
        }
        if (hasRole(Role.PROGRAM_MISSING)) {
            return Optional.of("Restore the program. The instance's log names the file that is missing.");
        }
        if (hasRole(Role.DETACHED)) {
            return Optional.of("Start the application, and check that it uses the instance's session socket.");
        }
        return hasRole(Role.UNHEALTHY)
                ? Optional.of("Fix the unhealthy application on at least one instance.")
                : Optional.empty();
    }

    boolean hasRole(Role role) {
        return instances.stream().anyMatch(instance -> instance.role() == role);
    }
}
