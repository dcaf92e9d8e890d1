package io.incumbent.api.operator;

import io.incumbent.api.operator.CommandTable.Candidate;
import io.incumbent.election.OperatorAction;
import io.incumbent.election.handover.CommandHandler;
import io.incumbent.election.handover.GroupPoller;
import io.incumbent.election.protocol.Command;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.queue.Outcome;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Stores operator commands in PostgreSQL. Step-downs and transfers are executed asynchronously by the leader. All other
 * commands take effect immediately. Once a command is stored, it is not reported as failed just because a later query
 * for its result fails.
 */
@Singleton
final class PostgresOperatorService implements OperatorService {

    /** Allows time for a program under {@code incumbent run} to exit, which may take ten seconds by default. */
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration LOCAL_STATE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration FAILED_QUERY_DELAY = Duration.ofMillis(200);

    private static final Outcome NO_LEADER =
            new Outcome.Rejected("nobody-leads", "Cannot hand over leadership: there is no leader.");

    private final CommandTable table;
    private final Runnable notifyInstances;
    private final Predicate<Boolean> hasSeenPauseState;
    private final Ticker ticker;

    @Inject
    PostgresOperatorService(
            ConnectionPool connections,
            GroupPoller poller,
            CommandHandler commands,
            InstanceIdentity identity,
            Ticker ticker) {
        this(
                connections,
                poller::notifyAllInstances,
                paused -> commands.pause().isPresent() == paused,
                identity,
                ticker);
    }

    private PostgresOperatorService(
            ConnectionPool connections,
            Runnable notifyInstances,
            Predicate<Boolean> hasSeenPauseState,
            InstanceIdentity identity,
            Ticker ticker) {
        this.table = new CommandTable(connections, identity.group());
        this.notifyInstances = notifyInstances;
        this.hasSeenPauseState = hasSeenPauseState;
        this.ticker = ticker;
    }

    /**
     * Creates the service for a process that does not take part in the election. It does not use the lease store to
     * notify the instances, so they see a command at their next poll.
     */
    static OperatorService outsideElection(ConnectionPool connections, InstanceIdentity identity, Ticker ticker) {
        return new PostgresOperatorService(connections, () -> {}, _ -> true, identity, ticker);
    }

    @Override
    public Outcome handOver(Command command, Optional<Long> requestedTerm, Duration cooldown, boolean forced)
            throws SQLException, InterruptedException {
        var deadline = Deadline.after(HANDOVER_TIMEOUT, ticker.nanos());
        var latest = table.latestLeader();
        if (latest.isEmpty()) {
            return NO_LEADER;
        }
        var leader = latest.get();
        if (!leader.held()) {
            // There is no leader. If this is a retry of the request that ended the term, await that handover.
            boolean namesEndedTerm = requestedTerm.equals(Optional.of(leader.term()));
            var earlier = namesEndedTerm ? table.findHandover(command, leader.term()) : Optional.<Long>empty();
            return earlier.isPresent() ? awaitHandover(command, leader, earlier.get(), deadline) : NO_LEADER;
        }
        long termToEnd = requestedTerm.orElse(leader.term());
        if (termToEnd < leader.term()) {
            // The term has already ended, so repeating the request does not end another one.
            return new Outcome.Done(latest, table.slowStop(termToEnd));
        }
        boolean successorIsLeader = command.instance().equals(Optional.of(leader.instance()));
        if (successorIsLeader) {
            return new Outcome.Done(latest, /* slowStop= */ Optional.empty());
        }
        if (termToEnd > leader.term()) {
            var detail = "Term %d does not exist. The current term is %d.".formatted(termToEnd, leader.term());
            return new Outcome.Rejected("no-such-term", detail);
        }

        var candidates = awaitCandidates(command.instance(), deadline);
        if (candidates.stream().noneMatch(Candidate::canTakeOver)) {
            var reason = candidates.stream().findFirst().map(Candidate::ineligibilityReason);
            return new Outcome.Rejected("cannot-lead", noSuccessorMessage(command.instance(), reason));
        }
        long id = table.addHandover(command, leader.term(), cooldown, forced);
        notifyInstances.run();
        return awaitHandover(command, leader, id, deadline);
    }

    /**
     * Lists the possible successors. An instance takes a moment to notice that its cordon, cooldown or backoff has
     * ended. If no other instance can take over, this waits for one that is still catching up in this way.
     */
    private List<Candidate> awaitCandidates(Optional<String> instance, Deadline deadline)
            throws SQLException, InterruptedException {
        while (true) {
            var candidates = table.candidates(instance);
            boolean hasSuccessor =
                    candidates.stream().anyMatch(candidate -> candidate.canTakeOver() && !candidate.catchingUp());
            if (hasSuccessor
                    || candidates.stream().noneMatch(Candidate::catchingUp)
                    || deadline.hasPassed(ticker.nanos())) {
                return candidates;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private Outcome awaitHandover(Command command, Leader former, long id, Deadline deadline)
            throws InterruptedException {
        var leader = Optional.of(former).filter(Leader::held);
        Optional<SlowStop> slowStop = Optional.empty();
        do {
            try {
                leader = table.latestLeader().filter(Leader::held);
                // If the work overruns its stop timeout, that is recorded before the next term begins. This query
                // follows the query for the leader, so it cannot miss the overrun once a new leader has been seen.
                slowStop = table.slowStop(former.term());
                if (leader.isPresent() && leader.get().term() > former.term()) {
                    return outcomeOfElection(command, former, leader.get(), slowStop);
                }
                var rejection = table.rejection(id);
                if (rejection.isPresent()) {
                    return new Outcome.Rejected(
                            "cannot-lead", "The leader did not step down: %s.".formatted(rejection.get()));
                }
                Thread.sleep(POLL_INTERVAL);
            } catch (SQLException | PoolExhaustedException _) {
                Thread.sleep(FAILED_QUERY_DELAY);
            }
        } while (!deadline.hasPassed(ticker.nanos()));
        return new Outcome.InProgress(leader, slowStop);
    }

    private static Outcome outcomeOfElection(
            Command command, Leader former, Leader leader, Optional<SlowStop> slowStop) {
        var warning = slowStop.map(stop -> " " + stop.warning()).orElse("");
        if (leader.instance().equals(former.instance())) {
            return new Outcome.Rejected(
                    "not-carried-out",
                    "The leader stepped down, but was elected again because its successor failed." + warning);
        }
        if (command.instance().isPresent() && !command.instance().get().equals(leader.instance())) {
            var detail = "The term ended, but " + leader.instance()
                    + " was elected before the requested instance could take over.";
            return new Outcome.Rejected("another-leads", detail + warning);
        }
        return new Outcome.Done(Optional.of(leader), slowStop);
    }

    @Override
    public Outcome pauseOrResume(Command command) throws SQLException, InterruptedException {
        var before = table.latestLeader();
        if (before.isEmpty()) {
            return new Outcome.Rejected(
                    "nobody-leads", "Cannot pause or resume failover: this group has never had a leader.");
        }
        table.setPaused(command);
        notifyInstances.run();
        boolean paused = command.action() == OperatorAction.PAUSE;
        awaitLocalPauseState(paused);
        var leader = paused ? currentLeader(before) : awaitLeader(before);
        return new Outcome.Done(leader, Optional.empty(), JobNotice.after(command, table));
    }

    /** Waits briefly until this instance has seen the change, so that its next status response reflects it. */
    private void awaitLocalPauseState(boolean paused) throws InterruptedException {
        var deadline = Deadline.after(LOCAL_STATE_TIMEOUT, ticker.nanos());
        while (!hasSeenPauseState.test(paused) && !deadline.hasPassed(ticker.nanos())) {
            Thread.sleep(POLL_INTERVAL);
        }
    }

    @Override
    public Outcome cordonOrUncordon(Command command) throws SQLException {
        var instance = command.instance();
        if (table.candidates(instance).isEmpty()) {
            return new Outcome.Rejected("no-such-instance", unknownInstanceMessage(instance.orElseThrow()));
        }
        var before = table.latestLeader();
        table.setCordoned(command);
        notifyInstances.run();
        return new Outcome.Done(currentLeader(before), Optional.empty(), JobNotice.after(command, table));
    }

    /** Waits up to {@link #ELECTION_TIMEOUT} for a leader to be elected after failover has been resumed. */
    private Optional<Leader> awaitLeader(Optional<Leader> lastKnown) throws InterruptedException {
        var deadline = Deadline.after(ELECTION_TIMEOUT, ticker.nanos());
        var leader = currentLeader(lastKnown);
        while (leader.isEmpty() && !deadline.hasPassed(ticker.nanos())) {
            Thread.sleep(POLL_INTERVAL);
            leader = currentLeader(lastKnown);
        }
        return leader;
    }

    /** Returns the current leader, or the last known one if the query fails. */
    private Optional<Leader> currentLeader(Optional<Leader> lastKnown) {
        try {
            return table.latestLeader().filter(Leader::held);
        } catch (SQLException | PoolExhaustedException _) {
            return lastKnown.filter(Leader::held);
        }
    }

    private static String noSuccessorMessage(Optional<String> successor, Optional<String> ineligibilityReason) {
        if (successor.isEmpty()) {
            return "Cannot step down: no standby is available, so the leader is"
                    + " unchanged. Run 'incumbent instances' (GET /instances) for details.";
        }
        if (ineligibilityReason.isEmpty()) {
            return unknownInstanceMessage(successor.get());
        }
        var reason = switch (ineligibilityReason.get()) {
            case "silent" -> "it has stopped sending heartbeats";
            case "draining" -> "it is shutting down";
            case "program_missing" -> "its program is missing or not executable; its log names the file";
            case "no_work" -> "it has neither a program nor a session socket, so the work would stop";
            case "backoff" -> "its application has recently been unhealthy; uncordon it to end the backoff";
            default -> "it is " + ineligibilityReason.get();
        };
        return "Cannot transfer leadership to %s: %s.".formatted(successor.get(), reason);
    }

    private static String unknownInstanceMessage(String instance) {
        return ("Instance %s does not exist in this group. Run 'incumbent"
                        + " instances' (GET /instances) to list the instances.")
                .formatted(instance);
    }
}
