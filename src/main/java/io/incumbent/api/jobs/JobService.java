package io.incumbent.api.jobs;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.incumbent.api.http.QueryParams;
import io.incumbent.schedule.query.Run;
import io.incumbent.schedule.query.RunOutput;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Produces the responses of the endpoints for jobs and runs, which are documented in META-INF/openapi.yaml. An empty
 * group stands for all groups. Every method throws a {@link ProblemException} if it rejects the request.
 */
public interface JobService {

    @RegisterForReflection
    record JobList(List<Job> jobs) {}

    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.ALWAYS)
    record RunPage(List<Run> runs, @Nullable String next) {}

    /** @param run the run that the command has requested */
    @RegisterForReflection
    record CommandResponse(
            Job job,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Run run) {}

    /** Reads what the jobs and the schedules of a group contribute to its status. */
    JobHealth health(String group);

    /** Lists the jobs that need attention and then all others, each sorted by group and name. */
    JobList jobs(Optional<String> group);

    RunPage runs(Optional<String> group, QueryParams params);

    RunOutput output(Optional<String> group, String id);

    /** Returns the only group that has a job with this name. */
    String groupOf(String name);

    /** @param caller describes the caller for the audit trail */
    CommandResponse execute(String group, String name, JobRequest request, String caller) throws SQLException;
}
