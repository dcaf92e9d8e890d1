package io.incumbent.api.observer;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.incumbent.api.jobs.Job;
import io.incumbent.api.jobs.JobHealth;
import io.incumbent.api.status.DeliveryFindings;
import io.incumbent.election.history.JobRun;
import io.incumbent.election.status.Evidence;
import io.incumbent.election.status.GroupStatus;
import io.incumbent.election.status.InstanceStatus;
import io.incumbent.election.status.JobStatus;
import io.incumbent.election.status.StatusReader;
import io.incumbent.election.status.WorkHealth;
import io.incumbent.election.store.StoreError;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.EachGroup;
import io.incumbent.webhook.query.DeliveryState;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The response of {@code GET /groups}. The fields are documented in META-INF/openapi.yaml.
 *
 * @param groups the groups that need attention and then all others, each sorted by name
 */
@RegisterForReflection
public record GroupList(Instant asOf, List<Entry> groups) {

    /** An excerpt of the status of one group. The fields that are not serialized are for the metrics. */
    @RegisterForReflection
    public record Entry(
            String group,
            GroupStatus.State state,
            String title,
            String reason,
            List<GroupStatus.Problem> problems,
            GroupStatus.@Nullable Leader leader,
            int standbys,
            @Nullable JobRun lastRun,
            @Nullable JobStatus job,
            JobHealth.@Nullable Counts jobs,
            @JsonIgnore List<Job> crontab,
            @JsonIgnore Optional<Integer> lastExitCode,
            @JsonIgnore long consecutiveFailures,
            @JsonIgnore Set<StoreError> storeErrors,
            @JsonIgnore Optional<String> rideThroughState) {}

    /**
     * Reads and evaluates every group in the database.
     *
     * @throws DatabaseUnavailableException if PostgreSQL cannot be queried
     */
    public static GroupList read(QueryRunner runner) {
        var asOf = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        var groups = StatusReader.allGroups(runner);
        var deliveries = DeliveryState.readEach(
                runner, EachGroup.named(groups.stream().map(Evidence::group).toList()));
        var jobs = JobHealth.readAll(runner);
        var entries = groups.stream()
                .map(evidence -> evaluate(evidence, deliveries.apply(evidence.group()), jobs.apply(evidence.group())))
                // Groups with problems come first. The sort is stable, so each part stays sorted by name.
                .sorted(Comparator.comparing(entry -> entry.problems().isEmpty()))
                .toList();
        return new GroupList(asOf, entries);
    }

    /** Says why a query such as {@link #read} failed, and how to fix it. */
    public static String explain(RuntimeException failure, DatabaseErrorMessage errors) {
        if (failure instanceof DatabaseUnavailableException e && e.isMissingTable()) {
            return "Incumbent's tables were not found, or are outdated. Check the database, and that the role has the"
                    + " schema in its search_path and USAGE on it. After an upgrade, run 'incumbent migrate'.";
        }
        if (failure instanceof DatabaseUnavailableException e && e.isMissingPrivilege()) {
            return "the role lacks CONNECT on the database or SELECT on a table."
                    + " See docs/operations/monitoring.md#all-groups.";
        }
        return errors.explain(failure).withoutRetry().text();
    }

    private static Entry evaluate(Evidence evidence, DeliveryState deliveries, JobHealth jobs) {
        var status = jobs.evaluate(evidence, DeliveryFindings.of(deliveries));
        var runs = status.job() == null ? List.<JobRun>of() : evidence.runs();
        return new Entry(
                status.group(),
                status.state(),
                status.title(),
                status.reason(),
                status.problems(),
                status.leader(),
                Objects.requireNonNullElse(status.standbys(), 0),
                runs.isEmpty() ? null : runs.getFirst(),
                status.job(),
                jobs.counts().orElse(null),
                jobs.jobs(),
                JobRun.lastWithResult(runs).map(JobRun::exitCode),
                status.state() == GroupStatus.State.IDLE ? 0 : new WorkHealth(evidence.work()).consecutiveFailures(),
                storeErrors(status),
                Optional.ofNullable(status.rideThrough()).flatMap(GroupStatus.RideThrough::state));
    }

    private static Set<StoreError> storeErrors(GroupStatus status) {
        return Objects.requireNonNullElse(status.instances(), List.<InstanceStatus>of()).stream()
                .flatMap(instance -> Stream.ofNullable(instance.storeError()))
                .collect(Collectors.toSet());
    }
}
