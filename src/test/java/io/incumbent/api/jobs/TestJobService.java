package io.incumbent.api.jobs;

import io.incumbent.api.http.QueryParams;
import io.incumbent.api.jobs.JobService.CommandResponse;
import io.incumbent.api.jobs.JobService.JobList;
import io.incumbent.api.jobs.JobService.RunPage;
import io.incumbent.schedule.query.JobAction;
import io.incumbent.schedule.query.Run;
import io.incumbent.schedule.query.RunOutput;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A stub that has one job with one run, whatever name or ID is requested, and records the last command. */
@Alternative
@Singleton
public class TestJobService implements JobService {

    private static final Instant DUE = Instant.parse("2026-01-02T03:00:00Z");
    private static final Instant END = DUE.plusSeconds(2);
    private static final Run RUN =
            new Run(7L, "orders", "backup", DUE, false, "failed", null, "web-1", 8L, DUE, END, 2000L, 3, true);
    private static final Job JOB =
            new Job("orders", "backup", "@hourly UTC", null, null, null, null, null, true, false, RUN, Optional.of(3));

    private volatile String lastCommand = "";

    String lastCommand() {
        return lastCommand;
    }

    @Override
    public JobHealth health(String group) {
        return JobHealth.NONE;
    }

    @Override
    public JobList jobs(Optional<String> group) {
        return new JobList(List.of(JOB));
    }

    @Override
    public RunPage runs(Optional<String> group, QueryParams params) {
        var _ = params.runFilter();
        return new RunPage(Stream.of(RUN).limit(params.limit()).toList(), null);
    }

    @Override
    public RunOutput output(Optional<String> group, String id) {
        return new RunOutput(RUN, "disk full\n", 0);
    }

    @Override
    public String groupOf(String name) {
        return JOB.group();
    }

    @Override
    public CommandResponse execute(String group, String name, JobRequest request, String caller) {
        lastCommand = "%s %s by %s".formatted(request.action().code(), name, caller);
        return new CommandResponse(JOB, request.action() == JobAction.RUN ? RUN : null);
    }
}
