package io.incumbent.app.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.api.http.ProblemException;
import io.incumbent.api.http.QueryParams;
import io.incumbent.api.operator.DatabaseOnlyOperator;
import io.incumbent.api.status.DatabaseOnlyStatus;
import io.incumbent.cli.client.CommandFailure;
import io.incumbent.cli.client.ElectionDatabase;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.election.OperatorAction;
import io.incumbent.election.history.AllGroupsQuery;
import io.incumbent.election.history.LeadershipQueries.Filter;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.logging.LogText;
import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Executes the status and operator commands through PostgreSQL. This is the fallback if no local instance of the group
 * serves HTTP, as with {@code incumbent run} without {@code --http}.
 */
@Singleton
@Unremovable
public class DatabaseElectionSource implements ElectionDatabase {

    private static final int MAX_LISTED_GROUPS = 5;

    private final QueryRunner runner;
    private final DatabaseOnlyOperator operator;
    private final DatabaseErrorMessage errors;
    private final ObjectMapper json;

    /** Empty until the first query, if the settings name no group. */
    private Optional<String> group;

    DatabaseElectionSource(
            QueryRunner runner,
            DatabaseOnlyOperator operator,
            InstanceIdentity identity,
            DatabaseErrorMessage errors,
            ObjectMapper json) {
        this.runner = runner;
        this.operator = operator;
        this.group = identity.hasGroup() ? Optional.of(identity.group()) : Optional.empty();
        this.errors = errors;
        this.json = json;
    }

    @Override
    public String group() {
        if (group.isEmpty()) {
            group = Optional.of(findOnlyGroup());
        }
        return group.get();
    }

    private String findOnlyGroup() {
        var names = query(() -> AllGroupsQuery.names(runner));
        if (names.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.UNREACHABLE,
                    "this database lists no group. Use the same settings as the instance, or specify --group or"
                            + " --url.");
        }
        if (names.size() > 1) {
            var listed = names.size() > MAX_LISTED_GROUPS ? "see 'incumbent groups'" : String.join(", ", names);
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "this database has %d groups (%s). Specify one with --group."
                            .formatted(names.size(), LogText.oneLine(listed)));
        }
        return names.getFirst();
    }

    private DatabaseOnlyStatus statusOf(String name) {
        return new DatabaseOnlyStatus(runner.forGroup(name), json);
    }

    /** Fails if there is no trace of the group, which usually means that the settings are not the instance's. */
    @Override
    public JsonNode status() {
        var database = statusOf(group());
        var status = query(database::status);
        if (status.path("instances").isEmpty()
                && !status.hasNonNull("job")
                && query(() -> database.history(Filter.NONE, 1)).path("history").isEmpty()) {
            throw new CommandFailure(
                    ExitCode.UNREACHABLE,
                    ("group '%s' has no instances and no history in this database. Use the same settings as the"
                                    + " instance, or specify --group or --url.")
                            .formatted(group()));
        }
        return status;
    }

    @Override
    public Result execute(OperatorAction action, Optional<String> instance, JsonNode body) {
        try {
            var result = operator.execute(action, instance, body.toString());
            return new Result(json.readTree(result.json()), result.inProgress());
        } catch (ProblemException e) {
            throw new CommandFailure(ExitCode.FAILURE, String.valueOf(e.getMessage()));
        } catch (SQLException e) {
            throw commandFailure(e, errors);
        } catch (InterruptedException | JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    static CommandFailure commandFailure(SQLException failure, DatabaseErrorMessage errors) {
        var cause = explain(failure, errors);
        return SqlStates.mayHaveCommitted(failure)
                ? CommandFailure.outcomeUnknown(cause)
                : new CommandFailure(ExitCode.FAILURE, "the command failed in PostgreSQL. Cause: " + cause);
    }

    @Override
    public JsonNode instances(Map<String, String> parameters) {
        return query(
                () -> statusOf(group()).instances(QueryParams.of(parameters).staleAfter()));
    }

    @Override
    public JsonNode instancesOf(String name) {
        return query(() -> statusOf(name).instances(Optional.empty()));
    }

    @Override
    public JsonNode history(Map<String, String> parameters) {
        var params = QueryParams.of(parameters);
        return query(() -> statusOf(group()).history(params.historyFilter(), params.limit()));
    }

    private <T> T query(Supplier<T> query) {
        try {
            return query.get();
        } catch (ProblemException e) {
            throw new CommandFailure(ExitCode.FAILURE, String.valueOf(e.getMessage()));
        } catch (DatabaseUnavailableException e) {
            throw new CommandFailure(
                    ExitCode.UNREACHABLE,
                    ("no local instance%s with these database settings responded over HTTP, and PostgreSQL"
                                    + " could not be queried instead. Use the same settings as the instance or"
                                    + " 'incumbent run', or specify --url. Cause: %s")
                            .formatted(group.map(" of group '%s'"::formatted).orElse(""), explain(e, errors)));
        }
    }

    private static String explain(Exception failure, DatabaseErrorMessage errors) {
        return errors.explain(failure).withoutRetry().text();
    }
}
