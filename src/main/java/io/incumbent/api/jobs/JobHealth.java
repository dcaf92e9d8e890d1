package io.incumbent.api.jobs;

import static java.util.stream.Collectors.groupingBy;

import io.incumbent.election.status.Evidence;
import io.incumbent.election.status.Finding;
import io.incumbent.election.status.GroupStatus;
import io.incumbent.election.status.StatusEvaluator;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.schedule.query.HostReport;
import io.incumbent.schedule.query.JobQueries;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the crontab jobs and the schedules of a group contribute to its status. */
public record JobHealth(List<Job> jobs, List<HostReport> hosts) {

    public static final JobHealth NONE = new JobHealth(List.of(), List.of());

    /** The field {@code jobs} of a status. It is documented in META-INF/openapi.yaml. */
    @RegisterForReflection
    public record Counts(int total, int failed, int overdue, int suspended) {}

    /** Reads one group. See {@link #readAll}. */
    public static JobHealth read(QueryRunner runner, String group) {
        return read(new JobQueries(runner, Optional.of(group))).apply(group);
    }

    /**
     * Reads all groups with two statements, and returns a lookup by group name. Before migration 32, no group has jobs.
     *
     * @throws DatabaseUnavailableException if PostgreSQL cannot be queried
     */
    public static Function<String, JobHealth> readAll(QueryRunner runner) {
        return read(new JobQueries(runner, Optional.empty()));
    }

    private static Function<String, JobHealth> read(JobQueries queries) {
        try {
            var hosts = queries.hosts().stream().collect(groupingBy(HostReport::group));
            var jobs = Job.allOf(queries.jobs()).stream().collect(groupingBy(Job::group));
            return group -> new JobHealth(jobs.getOrDefault(group, List.of()), hosts.getOrDefault(group, List.of()));
        } catch (DatabaseUnavailableException e) {
            if (e.isMissingTable()) {
                return _ -> NONE;
            }
            throw e;
        }
    }

    /** Returns empty if the group has no crontab. */
    public Optional<Counts> counts() {
        if (jobs.isEmpty() && hosts.stream().noneMatch(HostReport::crontab)) {
            return Optional.empty();
        }
        return Optional.of(new Counts(
                jobs.size(), count(Job::failed), count(Job::overdue), count(job -> job.suspension() != null)));
    }

    private int count(Predicate<Job> condition) {
        return (int) jobs.stream().filter(condition).count();
    }

    /** Evaluates the group. The findings that do not degrade it come last, so that they displace no other advice. */
    public GroupStatus evaluate(Evidence evidence, List<Finding> otherFindings) {
        var findings = Stream.concat(new JobFindings(jobs).all(), new HostFindings(hosts).all())
                .collect(Collectors.partitioningBy(finding -> finding.state().isPresent()));
        var lessUrgent = new ArrayList<>(otherFindings);
        lessUrgent.addAll(findings.getOrDefault(false, List.of()));
        return StatusEvaluator.evaluate(evidence, findings.getOrDefault(true, List.of()), lessUrgent);
    }
}
