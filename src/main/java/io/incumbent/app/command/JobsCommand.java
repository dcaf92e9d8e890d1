package io.incumbent.app.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.api.http.ProblemException;
import io.incumbent.api.http.QueryParams;
import io.incumbent.api.jobs.JobRequest;
import io.incumbent.api.jobs.JobService;
import io.incumbent.api.observer.GroupList;
import io.incumbent.api.operator.DatabaseOnlyOperator;
import io.incumbent.cli.client.CommandFailure;
import io.incumbent.cli.client.JobSource;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.schedule.query.JobAction;
import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import org.apache.commons.lang3.function.FailableSupplier;

/** Executes {@code incumbent runs}, {@code logs} and {@code jobs} through PostgreSQL. */
@Singleton
@Unremovable
public class JobsCommand {

    private final JobService service;
    private final DatabaseOnlyOperator operator;
    private final InstanceIdentity identity;
    private final DatabaseErrorMessage errors;
    private final ObjectMapper json;

    JobsCommand(
            JobService service,
            DatabaseOnlyOperator operator,
            InstanceIdentity identity,
            DatabaseErrorMessage errors,
            ObjectMapper json) {
        this.service = service;
        this.operator = operator;
        this.identity = identity;
        this.errors = errors;
        this.json = json;
    }

    public int run(ToIntFunction<JobSource> command) {
        return command.applyAsInt(new Source(identity.hasGroup() ? Optional.of(identity.group()) : Optional.empty()));
    }

    private final class Source implements JobSource {

        private final Optional<String> group;

        Source(Optional<String> group) {
            this.group = group;
        }

        @Override
        public Optional<String> group() {
            return group;
        }

        @Override
        public JobSource inGroupOf(String job) {
            return new Source(Optional.of(groupOf(job)));
        }

        private String groupOf(String job) {
            return group.orElseGet(() -> call(() -> service.groupOf(job)));
        }

        @Override
        public JsonNode jobs() {
            return json.valueToTree(call(() -> service.jobs(group)));
        }

        @Override
        public JsonNode runs(Map<String, String> parameters) {
            return json.valueToTree(call(() -> service.runs(group, QueryParams.of(parameters))));
        }

        @Override
        public JsonNode output(String id) {
            return json.valueToTree(call(() -> service.output(group, id)));
        }

        @Override
        public JsonNode execute(JobAction action, String job, JsonNode body) {
            var request = call(() -> JobRequest.parse(action, body.toString().getBytes(StandardCharsets.UTF_8)));
            var name = groupOf(job);
            return json.valueToTree(call(() -> service.execute(name, job, request, operator.describeCaller())));
        }
    }

    private <T> T call(FailableSupplier<T, SQLException> request) {
        try {
            return request.get();
        } catch (ProblemException e) {
            throw new CommandFailure(ExitCode.FAILURE, String.valueOf(e.getMessage()));
        } catch (DatabaseUnavailableException | PoolExhaustedException e) {
            throw new CommandFailure(ExitCode.UNREACHABLE, "cannot query PostgreSQL: " + GroupList.explain(e, errors));
        } catch (SQLException e) {
            throw DatabaseElectionSource.commandFailure(e, errors);
        }
    }
}
