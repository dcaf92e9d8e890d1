package io.incumbent.api.operator;

import io.incumbent.election.handover.CommandHandler;
import io.incumbent.election.handover.GroupPoller;
import io.incumbent.election.protocol.Command;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.Sql;
import io.incumbent.platform.database.connection.SqlStatement;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.queue.Outcome;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Stores operator commands in PostgreSQL. Step-downs and transfers are executed asynchronously by the leader. All other
 * commands take effect immediately.
 */
@Singleton
final class PostgresOperatorService implements OperatorService {

    /**
     * How long to wait for a handover. It allows time for a program under {@code incumbent run} to exit, which may take
     * ten seconds by default.
     */
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration LOCAL_STATE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private static final SqlStatement SELECT_LEADER = SqlStatement.of("""
            SELECT l.instance, l.term, l.released_at IS NULL AND l.expires_at > clock_timestamp() AS held
              FROM leadership l WHERE l.group_name = :group_name
            """);

    private static final SqlStatement SELECT_REJECTION =
            SqlStatement.of("SELECT refused FROM leadership_orders WHERE id = :id");

    private static final String FILE = "election/leadership_orders.sql";
    private static final SqlStatement SELECT_CANDIDATE = SqlStatement.load(FILE, "select_candidate");
    private static final SqlStatement INSERT_HANDOVER = SqlStatement.load(FILE, "insert_handover");
    private static final SqlStatement SET_PAUSED = SqlStatement.load(FILE, "set_paused");
    private static final SqlStatement SET_CORDONED = SqlStatement.load(FILE, "set_cordoned");

    /**
     * An instance that a command refers to.
     *
     * @param ineligibilityReason an empty string if the instance can take over
     */
    private record Candidate(String ineligibilityReason, boolean supportsCommands) {}

    private final ConnectionPool connections;
    private final Runnable notifyInstances;
    private final Predicate<Boolean> hasSeenPauseState;
    private final InstanceIdentity identity;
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
        this.connections = connections;
        this.notifyInstances = notifyInstances;
        this.hasSeenPauseState = hasSeenPauseState;
        this.identity = identity;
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
    public Outcome handOver(Command command, Optional<Long> term, Duration cooldown)
            throws SQLException, InterruptedException {
        var lastKnownLeader = latestLeader();
        if (lastKnownLeader.filter(Leader::held).isEmpty()) {
            return new Outcome.Rejected("nobody-leads", "Cannot hand over leadership: there is no leader.");
        }
        var leader = lastKnownLeader.get();
        if (command.instance().equals(Optional.of(leader.instance()))
                || term.filter(requested -> requested < leader.term()).isPresent()) {
            return new Outcome.Done(lastKnownLeader);
        }
        if (term.filter(requested -> requested > leader.term()).isPresent()) {
            return new Outcome.Rejected(
                    "no-such-term",
                    "Term %d does not exist. The current term is %d.".formatted(term.get(), leader.term()));
        }

        var successor = command.instance();
        var ineligibilityReason = findCandidate(successor).map(Candidate::ineligibilityReason);
        boolean canTakeOver = ineligibilityReason.filter(String::isEmpty).isPresent();
        if (!canTakeOver) {
            return new Outcome.Rejected("cannot-lead", noSuccessorMessage(successor, ineligibilityReason));
        }

        var insert = withCommand(INSERT_HANDOVER, command)
                .with("term", leader.term())
                .with("cooldown_seconds", cooldown.toSeconds());
        long id = queryFirst(insert, row -> row.getLong("id")).orElseThrow();
        notifyInstances.run();
        return awaitHandover(command, leader, id);
    }

    private Outcome awaitHandover(Command command, Leader former, long id) throws SQLException, InterruptedException {
        var deadline = Deadline.after(HANDOVER_TIMEOUT, ticker.nanos());
        while (true) {
            var latest = latestLeader();
            if (latest.filter(leader -> leader.term() > former.term() || !leader.held())
                    .isPresent()) {
                return awaitSuccessor(command, former);
            }
            var rejection = queryFirst(SELECT_REJECTION.with("id", id), row -> Sql.optionalString(row, "refused"))
                    .flatMap(reason -> reason);
            if (rejection.isPresent()) {
                return new Outcome.Rejected(
                        "cannot-lead", "The leader did not step down: %s.".formatted(rejection.get()));
            }
            if (deadline.hasPassed(ticker.nanos())) {
                return new Outcome.InProgress(latest);
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private Outcome awaitSuccessor(Command command, Leader former) throws SQLException, InterruptedException {
        var newLeader = awaitLeader().filter(elected -> elected.term() > former.term());
        if (newLeader.isEmpty()) {
            return new Outcome.Rejected(
                    "not-carried-out",
                    "The leader stepped down, but no new leader has been elected yet."
                            + " Run 'incumbent status' (GET /leadership) for details.");
        }
        var leader = newLeader.get();
        if (leader.instance().equals(former.instance())) {
            return new Outcome.Rejected(
                    "not-carried-out", "The leader stepped down, but was elected again because its successor failed.");
        }
        return command.instance().orElse(leader.instance()).equals(leader.instance())
                ? new Outcome.Done(newLeader)
                : new Outcome.Rejected(
                        "another-leads",
                        "The leader stepped down, but %s was elected before the requested instance could take over."
                                .formatted(leader.instance()));
    }

    @Override
    public Outcome pauseOrResume(Command command) throws SQLException, InterruptedException {
        if (latestLeader().isEmpty()) {
            return new Outcome.Rejected(
                    "nobody-leads", "Cannot pause or resume failover: this group has never had a leader.");
        }
        execute(withCommand(SET_PAUSED, command));
        boolean paused = command.action().equals("pause");
        awaitLocalPauseState(paused);
        return new Outcome.Done(paused ? latestLeader().filter(Leader::held) : awaitLeader());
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
        var candidate = findCandidate(command.instance());
        if (candidate.isEmpty()) {
            return new Outcome.Rejected(
                    "no-such-instance",
                    unknownInstanceMessage(command.instance().orElseThrow()));
        }
        if (!candidate.get().supportsCommands()) {
            return new Outcome.Rejected(
                    "cannot-obey",
                    "Instance %s runs an older release that may ignore this command. Stop or upgrade the instance."
                            .formatted(command.instance().orElseThrow()));
        }
        execute(withCommand(SET_CORDONED, command));
        return new Outcome.Done(latestLeader().filter(Leader::held));
    }

    private SqlStatement withCommand(SqlStatement statement, Command command) {
        return statement
                .with("group_name", identity.group())
                .with("action", command.action())
                .with("instance", command.instance())
                .with("reason", command.reason())
                .with("issued_by", command.issuedBy());
    }

    private void execute(SqlStatement statement) throws SQLException {
        connections.withConnection(statement::execute);
        notifyInstances.run();
    }

    /** Waits up to {@link #ELECTION_TIMEOUT} for a leader to be elected after a step-down or resume. */
    private Optional<Leader> awaitLeader() throws SQLException, InterruptedException {
        var deadline = Deadline.after(ELECTION_TIMEOUT, ticker.nanos());
        var leader = latestLeader().filter(Leader::held);
        while (leader.isEmpty() && !deadline.hasPassed(ticker.nanos())) {
            Thread.sleep(POLL_INTERVAL);
            leader = latestLeader().filter(Leader::held);
        }
        return leader;
    }

    private static String noSuccessorMessage(Optional<String> successor, Optional<String> ineligibilityReason) {
        if (successor.isEmpty()) {
            return "Cannot step down: no standby is available, so the leader is"
                    + " unchanged. Run 'incumbent instances' (GET /instances) for details.";
        }
        if (ineligibilityReason.isEmpty()) {
            return unknownInstanceMessage(successor.get());
        }
        return cannotLeadMessage(successor.get(), ineligibilityReason.get());
    }

    private static String cannotLeadMessage(String instance, String ineligibilityReason) {
        var reason =
                switch (ineligibilityReason) {
                    case "silent" -> "it has stopped sending heartbeats";
                    case "draining" -> "it is shutting down";
                    case "backoff" -> "its application has recently been unhealthy; uncordon it to end the backoff";
                    default -> "it is " + ineligibilityReason;
                };
        return "Cannot transfer leadership to %s: %s.".formatted(instance, reason);
    }

    private static String unknownInstanceMessage(String instance) {
        return ("Instance %s does not exist in this group. Run 'incumbent"
                        + " instances' (GET /instances) to list the instances.")
                .formatted(instance);
    }

    private Optional<Candidate> findCandidate(Optional<String> instance) throws SQLException {
        return queryFirst(
                SELECT_CANDIDATE.with("group_name", identity.group()).with("instance", instance),
                row -> new Candidate(row.getString("ineligibility_reason"), row.getBoolean("takes_orders")));
    }

    private Optional<Leader> latestLeader() throws SQLException {
        return queryFirst(
                SELECT_LEADER.with("group_name", identity.group()),
                row -> new Leader(row.getString("instance"), row.getLong("term"), row.getBoolean("held")));
    }

    private <T> Optional<T> queryFirst(SqlStatement statement, Sql.RowMapper<T> mapper) throws SQLException {
        return connections.withConnection(connection -> statement.queryFirst(connection, mapper));
    }
}
