package io.incumbent.election.status;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.GroupSnapshot.InstanceRow;
import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.status.GroupStatus.Leader;
import io.incumbent.election.status.GroupStatus.Pause;
import io.incumbent.election.status.GroupStatus.RideThrough;
import io.incumbent.election.status.GroupStatus.State;
import io.incumbent.election.status.InstanceStatus.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Computes the status of a group from the evidence, without I/O or a clock.
 *
 * <p>Reporting "no leader" requires a response from PostgreSQL, because an instance that knows of no leader may just be
 * partitioned.
 */
public final class StatusEvaluator {

    private final Evidence evidence;
    private final Optional<LeadershipState> local;
    private final Optional<TermRow> term;
    private final Optional<Roles> roles; // Empty if PostgreSQL did not respond.
    private final Optional<Leader> leader;
    private final List<InstanceStatus> instances;
    private final Optional<LeadershipState.Pause> pause;
    private final StandbyFindings standbys;
    private final ElectionFindings election;
    private final WorkHealth work;
    private final JobActivity jobActivity;
    private final List<Finding> jobFindings;

    private StatusEvaluator(Evidence evidence, List<Finding> crontabFindings) {
        this.evidence = evidence;
        this.local = evidence.local();
        this.term = evidence.snapshot().flatMap(GroupSnapshot::term);
        this.roles = evidence.snapshot().map(snapshot -> new Roles(snapshot, local));
        this.leader = roles.isPresent()
                ? roles.get().leader()
                : local.flatMap(Roles::selfAsLeader).or(() -> local.flatMap(Roles::ridingLeader));
        this.instances = roles.map(known -> known.instances(Optional.empty())).orElse(List.of());
        this.pause = roles.isPresent() ? term.flatMap(TermRow::pause) : local.flatMap(LeadershipState::pause);
        this.standbys = new StandbyFindings(instances);
        this.election = new ElectionFindings(evidence, standbys);
        this.work = new WorkHealth(evidence.work());
        this.jobActivity = new JobActivity(evidence, leader);
        this.jobFindings = Stream.concat(jobActivity.findings().stream(), crontabFindings.stream())
                .toList();
    }

    public static GroupStatus evaluate(Evidence evidence) {
        return evaluate(evidence, List.of());
    }

    /** @param otherFindings findings from outside the election, which are less urgent than its own */
    public static GroupStatus evaluate(Evidence evidence, List<Finding> otherFindings) {
        return evaluate(evidence, List.of(), otherFindings);
    }

    /** @param crontabFindings findings about crontabs and schedules, which are as urgent as those about a job */
    public static GroupStatus evaluate(Evidence evidence, List<Finding> crontabFindings, List<Finding> otherFindings) {
        return new StatusEvaluator(evidence, crontabFindings).status(otherFindings);
    }

    private GroupStatus status(List<Finding> otherFindings) {
        var findings = new ArrayList<>(leader.map(this::findingsWithLeader).orElseGet(this::findingsWithoutLeader));
        findings.addAll(otherFindings);
        var verdict = new Verdict(subject(), findings);
        return new GroupStatus(
                evidence.group(),
                evidence.asOf(),
                local.map(LeadershipState::instance).orElse(null),
                verdict.state(),
                verdict.title(),
                verdict.reason(),
                verdict.action().orElse(null),
                verdict.runbook().orElse(null),
                verdict.runbookUrl().orElse(null),
                leader.orElse(null),
                roles.map(Roles::standbys).orElse(null),
                worstCaseFailover().map(Duration::toMillis).orElse(null),
                leader.flatMap(this::rideThrough).orElse(null),
                pause.map(current -> new Pause(current.since(), current.reason().orElse(null)))
                        .orElse(null),
                ongoingOutage().or(this::lastOutage).orElse(null),
                roles.isPresent() ? listedInstances() : null,
                roles.isPresent() ? evidence.runs() : null,
                work.describe(leaderWithKnownWork()).orElse(null),
                jobActivity.status().orElse(null),
                verdict.problems());
    }

    private Optional<RideThrough> rideThrough(Leader current) {
        return evidence.snapshot()
                .flatMap(snapshot -> snapshot.instance(current.instance()))
                .flatMap(InstanceRow::rideThrough)
                .map(row -> new RideThrough(
                        row.obstacle().isEmpty(),
                        row.obstacle().orElse(null),
                        row.warning().orElse(null),
                        row.state()));
    }

    /** A leader that is riding through cannot update the stored state of its work. */
    private Optional<Leader> leaderWithKnownWork() {
        return leader.filter(current -> !election.isRidingThrough(current));
    }

    private String subject() {
        if (leader.isPresent()) {
            return "Leader: " + leader.get().name() + (jobActivity.isRunning() ? " (job running)" : "");
        }
        if (roles.isEmpty()) {
            return "Leader unknown";
        }
        return jobActivity.isIdle() ? "Idle" : "No leader";
    }

    /** Lists the findings, the most urgent one first. */
    private List<Finding> findingsWithLeader(Leader current) {
        var findings = new ArrayList<Finding>();
        var threat = election.threatTo(current);
        threat.ifPresent(findings::add);
        if (lacksWork(current)) {
            findings.add(standbys.leaderWithoutWork(current));
        }
        findings.addAll(work.findings(leaderWithKnownWork()));
        // Describe the failover only if it is not paused, and no finding so far has determined the group's state.
        boolean describesFailover = pause.isEmpty()
                && findings.stream().allMatch(finding -> finding.state().isEmpty());
        findings.addAll(jobFindings);
        pause.ifPresent(it -> findings.add(paused(it)));
        if (describesFailover) {
            findings.add(
                    jobActivity.isRunning()
                            ? JobActivity.running(current)
                            : standbys.availability(current, worstCaseFailover()));
        }
        // Omit the standbys' store errors if the leader has trouble too, or if it runs a job, which needs no standby.
        if (threat.isEmpty() && !jobActivity.isRunning()) {
            standbys.storeErrors().ifPresent(findings::add);
        }
        rideThrough(current)
                .map(RideThrough::warning)
                .map(StatusEvaluator::unsafeRideThrough)
                .ifPresent(findings::add);
        return findings;
    }

    private boolean lacksWork(Leader current) {
        var row = evidence.snapshot().flatMap(snapshot -> snapshot.instance(current.instance()));
        return row.isPresent() && roles.orElseThrow().lacksWork(row.get());
    }

    private List<Finding> findingsWithoutLeader() {
        if (roles.isEmpty()) {
            return List.of(election.leaderUnknown());
        }
        var findings = new ArrayList<Finding>();
        if (jobActivity.isIdle()) {
            findings.addAll(jobFindings);
            findings.add(JobActivity.idle(evidence.runs().getFirst(), pause.isPresent()));
        } else {
            findings.add(election.noLeader(ongoingOutage()));
            standbys.storeErrors().ifPresent(it -> findings.add(Finding.of(it.reason())));
            findings.addAll(work.findings(Optional.empty()));
            findings.addAll(jobFindings);
            pause.ifPresent(it -> findings.add(Finding.of(pauseSentence(it))));
        }
        return List.copyOf(findings);
    }

    private static Finding unsafeRideThrough(String warning) {
        return Finding.of(warning)
                .withLabel("ride-through unsafe")
                .withAction("Correct the setting on every instance.")
                .withRunbook("IncumbentRideThroughUnavailable");
    }

    private static Finding paused(LeadershipState.Pause pause) {
        return Finding.of(pauseSentence(pause) + " If the leader crashes, no standby will take over.")
                .withState(State.PAUSED)
                .withLabel("failover paused")
                .withAction("Run 'incumbent resume' when maintenance is complete.");
    }

    private static String pauseSentence(LeadershipState.Pause pause) {
        return "Automatic failover is paused%s."
                .formatted(pause.reason().map(" (reason: %s)"::formatted).orElse(""));
    }

    /**
     * Every invocation of a job leaves a stopped instance behind. If the group runs a job, stopped instances are
     * therefore omitted, except for the latest leader.
     */
    private List<InstanceStatus> listedInstances() {
        if (!jobActivity.isIdle() && !jobActivity.isRunning()) {
            return instances;
        }
        var holder = term.map(TermRow::instance).orElse("");
        return instances.stream()
                .filter(instance ->
                        instance.role() != Role.STOPPED || instance.instance().equals(holder))
                .toList();
    }

    /** The leader's TTL determines the failover time, and it can differ from this instance's during a rollout. */
    private Optional<Duration> worstCaseFailover() {
        return term.flatMap(TermRow::ttl)
                .map(Timing.TAKEOVER_ALLOWANCE::plus)
                .or(() -> local.map(LeadershipState::worstCaseFailover));
    }

    private Optional<Outage> ongoingOutage() {
        if (leader.isPresent() || jobActivity.isIdle()) {
            return Optional.empty();
        }
        return term.map(row -> Outages.ongoing(row, evidence.snapshot().orElseThrow(), local));
    }

    private Optional<Outage> lastOutage() {
        return evidence.history().stream()
                .filter(entry -> Outages.isGap(entry) && !Outages.isOpenGap(entry) && !entry.idle())
                .findFirst()
                .map(Outages::of);
    }
}
