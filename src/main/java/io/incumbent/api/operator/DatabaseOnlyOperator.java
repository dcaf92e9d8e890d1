package io.incumbent.api.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.api.http.ProblemException;
import io.incumbent.api.operator.OperatorRequests.CommandRequest;
import io.incumbent.api.operator.OperatorRequests.StepDownRequest;
import io.incumbent.api.operator.OperatorRequests.TransferRequest;
import io.incumbent.api.operator.OperatorService.Command;
import io.incumbent.api.operator.OperatorService.Outcome;
import io.incumbent.election.OperatorAction;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Executes operator commands through PostgreSQL alone, for a process that does not take part in the election. The
 * requests and responses match {@link OperatorResource}. A database role identifies the caller instead of a token.
 */
@Singleton
public final class DatabaseOnlyOperator {

    /** The body of the response, and whether the handover is still in progress. */
    public record Result(String json, boolean inProgress) {}

    private static final SqlStatement SELECT_ROLE = SqlStatement.of("SELECT session_user AS role");

    private final OperatorService service;
    private final ConnectionPool connections;
    private final InstanceIdentity identity;

    DatabaseOnlyOperator(ConnectionPool connections, InstanceIdentity identity, Ticker ticker) {
        this.service = PostgresOperatorService.outsideElection(connections, identity, ticker);
        this.connections = connections;
        this.identity = identity;
    }

    /**
     * Executes a command.
     *
     * @param instance the ID of the instance to cordon or uncordon
     * @throws ProblemException if the body is invalid or the command is rejected
     */
    public Result execute(OperatorAction action, Optional<String> instance, String body)
            throws SQLException, InterruptedException {
        return switch (dispatch(action, instance, body.getBytes(UTF_8))) {
            case Outcome.Done(var leader, var slowStop, var notice) ->
                new Result(OperatorResource.toJson(leader, slowStop, notice), false);
            case Outcome.InProgress(var leader, var slowStop) ->
                new Result(OperatorResource.toJson(leader, slowStop, Optional.empty()), true);
            case Outcome.Rejected(var kind, var detail) ->
                throw new ProblemException(OperatorResource.toProblem(kind, detail));
        };
    }

    private Outcome dispatch(OperatorAction action, Optional<String> instance, byte[] body)
            throws SQLException, InterruptedException {
        var caller = describeCaller();
        return switch (action) {
            case STEP_DOWN -> {
                var request = StepDownRequest.parse(body);
                var command = new Command(action, Optional.empty(), request.reason(), caller);
                yield service.handOver(command, request.term(), request.cooldown(), request.forced());
            }
            case TRANSFER -> {
                var request = TransferRequest.parse(body);
                var command = new Command(action, Optional.of(request.successor()), request.reason(), caller);
                yield service.handOver(command, request.term(), Duration.ZERO, request.forced());
            }
            case PAUSE, RESUME -> {
                var request = CommandRequest.parse(body);
                yield service.pauseOrResume(new Command(action, Optional.empty(), request.reason(), caller));
            }
            case CORDON, UNCORDON -> {
                var request = CommandRequest.parse(body);
                yield service.cordonOrUncordon(new Command(action, instance, request.reason(), caller));
            }
        };
    }

    /** Describes this process and its database role for the audit trail. */
    public String describeCaller() throws SQLException {
        var role = connections.withConnection(
                connection -> SELECT_ROLE.queryOne(connection, row -> row.getString("role")));
        return LogText.oneLine(identity.hostname() + " databaseRole=" + role);
    }
}
