package io.incumbent.election.simulation;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SimulatedNetwork.Fate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One planned change of leader in an otherwise healthy group, with at most one fault. It checks that the change does no
 * harm (P7), and that it keeps the documented time limits.
 */
final class HandoverRun {

    private static final Duration COOLDOWN = Duration.ofMinutes(10);
    private static final Duration AWAIT_SUCCESSOR = Duration.ofSeconds(15);

    /** The documented grace period for {@link #AWAIT_SUCCESSOR}. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(22);

    /** How long {@code incumbent step-down} waits for the outcome. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration OBSERVATION = Duration.ofSeconds(40);

    private static final Duration SETTLING_TIME = Duration.ofSeconds(8);

    enum Kind {
        STEP_DOWN,
        STEP_DOWN_WITH_COOLDOWN,
        TRANSFER,
        FAILED_HEALTH_CHECK,
        FAILBACK,
        SHUTDOWN,
        /** The standbys become available only shortly before the leader stops waiting for them. */
        SHUTDOWN_WITH_LATE_STANDBY,
        /** A step-down with a cooldown is rejected, which PostgreSQL fails to record. A plain step-down follows. */
        STEP_DOWN_AFTER_REJECTION
    }

    enum Fault {
        MESSAGE_LOST(Fate.LOST),
        MESSAGE_LATE(Fate.LATE),
        CALL_FAILS(Fate.REFUSED),
        CALL_FAILS_BUT_TAKES_EFFECT(Fate.RESPONSE_LOST),
        LEADER_CRASHES(Fate.NORMAL),
        LEADER_PAUSES(Fate.NORMAL),
        SUCCESSOR_CRASHES(Fate.NORMAL),
        SUCCESSOR_PAUSES(Fate.NORMAL),
        SUCCESSOR_CANNOT_LOG_IN(Fate.NORMAL);

        private final Fate fate;

        Fault(Fate fate) {
            this.fate = fate;
        }

        boolean appliesTo(Message message) {
            return message.isRequest() || (fate != Fate.REFUSED && fate != Fate.RESPONSE_LOST);
        }
    }

    /** A request that an instance has sent, or a notification that was sent to it. */
    record Message(int index, int instance, boolean isRequest, long sentAt) {}

    /** @param successor the index of the instance that takes over if there is no fault */
    record Injection(Fault fault, Message message, int successor) {}

    /** Longer than a nominee may take to accept, and shorter than the leadership validity period that is left. */
    private static final Duration PAUSE = Duration.ofSeconds(4);

    private final Kind kind;
    private final Optional<Injection> injection;
    private final Simulation simulation;
    private final SimulatedInstance leader;
    private final List<SimulatedInstance> standbys;
    private final Term term;
    private final long start;
    private final List<Message> messages = new ArrayList<>();
    private long resumedAt;
    private long unsettledAt;
    private long commandId;
    private long commandIssuedAt;
    private long leaderSeenAt;
    private boolean leaderless;
    private long drainEndedAt;
    private boolean draining;
    private long longestGap;
    private Optional<Long> takenOverAt = Optional.empty();

    HandoverRun(Kind kind, Setup setup, Optional<Injection> injection, PlantedBug bug, Trace trace) {
        this.kind = kind;
        this.injection = injection;
        var priorities = IntStream.range(0, setup.priorities().size())
                .map(i -> i == 1 ? 1 : 0)
                .boxed()
                .toList();
        var failback =
                new Setup(setup.mode(), setup.notifications(), priorities, Optional.of(Duration.ofSeconds(7)), true);
        this.simulation = Simulation.settled(kind == Kind.FAILBACK ? failback : setup, 0, bug, trace);
        this.leader = simulation.instances().getFirst();
        this.standbys = List.copyOf(simulation.instances().subList(1, priorities.size()));
        this.term = leader.verifiedRecord().orElseThrow().term();
        this.start = now();
        this.leaderSeenAt = start;
        this.drainEndedAt = start;
    }

    /** @throws InvariantViolation if the run breaks a guarantee */
    void run() {
        try (simulation) {
            simulation.network().intercept(this::onMessage);
            requestChange();
            while (!isOver() && simulation.scheduler().step(start + OBSERVATION.toNanos())) {
                simulation.checker().check();
                checkLeaderAvailable();
                checkTimeLimits();
            }
            checkNothingLeftBehind();
        }
    }

    /** Returns each single fault at each message of the two parties, from the start of the search to the takeover. */
    List<Injection> possibleInjections() {
        int successor = simulation.instances().indexOf(currentLeader().orElseThrow());
        long slack = Duration.ofMillis(10).toNanos();
        return messages.stream()
                .filter(message -> message.instance() == 0 || message.instance() == successor)
                .filter(message ->
                        message.sentAt() >= Math.max(resumedAt, leader.work().firstQueryAt()) - slack)
                .filter(message -> message.sentAt() <= takenOverAt.orElseThrow() + slack)
                .flatMap(message -> Stream.of(Fault.values())
                        .filter(fault -> fault.appliesTo(message))
                        .map(fault -> new Injection(fault, message, successor)))
                .toList();
    }

    /** Returns the longest time without a leader. As in P6, it counts from the end of the drain and the callbacks. */
    Duration longestGap() {
        return Duration.ofNanos(longestGap);
    }

    /** Returns whether the change has had its outcome for so long that all timers of the handover have expired. */
    private boolean isOver() {
        boolean hasOutcome = holdsOriginalTerm()
                ? commandId > 0 && simulation.stores().peers().isRejected(commandId)
                : currentLeader().isPresent();
        if (!hasOutcome || simulation.instances().stream().anyMatch(SimulatedInstance::paused)) {
            unsettledAt = now();
        }
        return now() - unsettledAt > SETTLING_TIME.toNanos();
    }

    private void requestChange() {
        switch (kind) {
            case STEP_DOWN -> issue(Optional.empty(), Duration.ZERO);
            case STEP_DOWN_WITH_COOLDOWN -> issue(Optional.empty(), COOLDOWN);
            case TRANSFER -> issue(Optional.of(standbys.getLast()), Duration.ZERO);
            case FAILED_HEALTH_CHECK -> leader.setApplicationHealthy(false);
            case FAILBACK -> {}
            case SHUTDOWN -> leader.handOver(AWAIT_SUCCESSOR);
            case SHUTDOWN_WITH_LATE_STANDBY -> {
                pauseStandbys(Duration.ofSeconds(10));
                leader.handOver(AWAIT_SUCCESSOR);
            }
            case STEP_DOWN_AFTER_REJECTION -> {
                // The pause outlasts the search, even if the leader notices the command only with its next poll.
                pauseStandbys(Duration.ofSeconds(9));
                leader.work().failRejections(true);
                issue(Optional.empty(), COOLDOWN);
                after(Duration.ofSeconds(10), () -> issue(Optional.empty(), Duration.ZERO));
                after(Duration.ofSeconds(22), () -> leader.work().failRejections(false));
            }
        }
    }

    private void pauseStandbys(Duration duration) {
        standbys.forEach(standby -> pause(standby, duration));
        resumedAt = now() + duration.toNanos();
    }

    private void issue(Optional<SimulatedInstance> successor, Duration cooldown) {
        commandId = simulation.operators().issueStepDown(term, successor, cooldown);
        commandIssuedAt = now();
    }

    private Fate onMessage(SimulatedInstance instance, boolean isRequest) {
        var message = new Message(messages.size(), simulation.instances().indexOf(instance), isRequest, now());
        messages.add(message);
        if (injection.isEmpty() || injection.get().message().index() != message.index()) {
            return Fate.NORMAL;
        }
        var fault = injection.get().fault();
        var successor = simulation.instances().get(injection.get().successor());
        simulation.log(instance.toString(), () -> "fault: " + fault);
        after(Duration.ZERO, () -> {
            switch (fault) {
                case LEADER_CRASHES -> leader.crash();
                case LEADER_PAUSES -> pause(leader, PAUSE);
                case SUCCESSOR_CRASHES -> successor.crash();
                case SUCCESSOR_PAUSES -> pause(successor, PAUSE);
                case SUCCESSOR_CANNOT_LOG_IN -> successor.login().setRejected(true);
                case MESSAGE_LOST, MESSAGE_LATE, CALL_FAILS, CALL_FAILS_BUT_TAKES_EFFECT -> {}
            }
        });
        return fault.fate;
    }

    private void pause(SimulatedInstance instance, Duration duration) {
        instance.pause();
        after(duration, () -> instance.resume(true));
    }

    /** Checks that the group is never without a leader for longer than after a crash, unless no instance can lead. */
    private void checkLeaderAvailable() {
        var current = currentLeader();
        if (current.isPresent() && current.get() != leader && takenOverAt.isEmpty()) {
            takenOverAt = Optional.of(now());
        }
        if (draining) {
            drainEndedAt = now();
        }
        draining = leader.role() instanceof Role.SteppingDown role && role.phase() == Role.StepDownPhase.DRAINING;
        if (current.isPresent() && leaderless) {
            longestGap = Math.max(longestGap, now() - Math.max(leaderSeenAt, drainEndedAt));
        }
        if (!leaderless) {
            leaderSeenAt = now();
        }
        leaderless = current.isEmpty() && simulation.instances().stream().anyMatch(this::canLead);
        if (leaderless
                && now() - leaderSeenAt > Setup.TIMING.worstCaseFailover().toNanos()) {
            throw RecoveryCheck.noLeaderViolation("for longer than after a crash");
        }
    }

    private boolean canLead(SimulatedInstance instance) {
        boolean wasReplaced = instance == leader
                && (kind == Kind.STEP_DOWN_WITH_COOLDOWN || kind == Kind.FAILED_HEALTH_CHECK)
                && !simulation.stores().peers().isAwaitingSuccessor(leader.toString());
        return instance.isRunning() && !instance.paused() && !instance.login().isRejected() && !wasReplaced;
    }

    private void checkTimeLimits() {
        boolean isShutdown = kind == Kind.SHUTDOWN || kind == Kind.SHUTDOWN_WITH_LATE_STANDBY;
        var paused = injection
                .filter(it -> it.fault() == Fault.LEADER_PAUSES)
                .map(_ -> PAUSE)
                .orElse(Duration.ZERO);
        if (isShutdown
                && leader.isRunning()
                && now() - start > GRACE_PERIOD.plus(paused).toNanos()) {
            throw new InvariantViolation(Invariant.HANDOVER_TIME_LIMIT, "the shutdown exceeds its grace period");
        }
        if (commandId > 0
                && now() - commandIssuedAt > COMMAND_TIMEOUT.toNanos()
                && holdsOriginalTerm()
                && !simulation.stores().peers().isRejected(commandId)) {
            throw new InvariantViolation(Invariant.HANDOVER_TIME_LIMIT, "the command is neither executed nor rejected");
        }
    }

    private void checkNothingLeftBehind() {
        for (var instance : simulation.instances()) {
            require(!instance.isRunning() || !instance.login().hasUnusedConnection(), instance + " keeps a connection");
            require(instance.verifiedRecord().isEmpty() || instance.work().isRunning(), instance + " does not work");
        }
        boolean cooldownApplies = kind == Kind.STEP_DOWN_WITH_COOLDOWN
                && !holdsOriginalTerm()
                && !leader.crashed()
                && leader.verifiedRecord().isEmpty();
        require(
                cooldownApplies
                        || leader.crashed()
                        || leader.eligibility().current().isAllowedByOperator(),
                "a cooldown remains");
        if (commandId > 0 && holdsOriginalTerm()) {
            require(leader.eligibility().current().maySucceed(), "the leader is still marked as stepping down");
        }
        if (injection.isEmpty() && (takenOverAt.isEmpty() || leader.work().drains() != 1)) {
            throw new InvariantViolation(Invariant.P6_LEADER_AVAILABLE, "no single handover although nothing failed");
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new InvariantViolation(Invariant.P7_NOTHING_LEFT_BEHIND, problem);
        }
    }

    private boolean holdsOriginalTerm() {
        return leader.verifiedRecord().map(LeaderRecord::term).equals(Optional.of(term));
    }

    private Optional<SimulatedInstance> currentLeader() {
        return simulation.instances().stream()
                .filter(instance -> instance.verifiedRecord().isPresent())
                .findFirst();
    }

    private void after(Duration delay, Runnable action) {
        simulation.scheduler().after(delay.toNanos(), action);
    }

    private long now() {
        return simulation.scheduler().now();
    }
}
