package io.incumbent.api.observer;

import io.incumbent.api.jobs.Job;
import io.incumbent.api.observer.GroupList.Entry;
import io.incumbent.election.eligibility.RideThroughReport;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.JobStatus;
import io.incumbent.platform.config.RunMode;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import io.quarkus.runtime.Startup;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Exposes the list of groups to Prometheus. It uses a collector instead of gauges, so that all series of a scrape come
 * from one reading, and the series of a retired group disappear.
 */
@Singleton
@Startup
final class GroupMetrics extends Collector implements Collector.Describable {

    /** @param ofCrontabJob the value for a job of a crontab, whose series also has the label {@code job_name} */
    private record Metric(
            String name,
            String help,
            Function<Entry, Optional<? extends Number>> value,
            Function<Job, Optional<? extends Number>> ofCrontabJob) {

        Metric(String name, String help, Function<Entry, Optional<? extends Number>> value) {
            this(name, help, value, _ -> Optional.empty());
        }
    }

    private static final List<String> JOB_LABELS = List.of("group", "job_name");

    private static final List<Metric> PER_GROUP = List.of(
            new Metric(
                    "incumbent_group_needs_attention",
                    "1 if the group has a problem, otherwise 0",
                    group -> Optional.of(group.problems().isEmpty() ? 0 : 1)),
            new Metric(
                    "incumbent_group_degraded",
                    "1 if the group is degraded for a reason that no other problem describes, otherwise 0",
                    group -> Optional.of(group.problems().contains(Problem.DEGRADED) ? 1 : 0)),
            new Metric(
                    "incumbent_group_standbys", "Instances that can take over", group -> Optional.of(group.standbys())),
            new Metric(
                    "incumbent_work_consecutive_failures",
                    "Consecutive times that the group's work has failed, capped at 20. From 3, it keeps failing",
                    group -> Optional.of(group.consecutiveFailures())),
            new Metric(
                    "incumbent_job_failed",
                    "1 if the last run failed or could not start, otherwise 0",
                    group -> jobOf(group).map(job -> job.failed() ? 1 : 0),
                    job -> Optional.of(job.failed() ? 1 : 0)),
            new Metric(
                    "incumbent_job_overdue",
                    "1 if the job hangs or has not succeeded as often as its schedule requires, otherwise 0",
                    group -> jobOf(group).map(job -> job.overdue() ? 1 : 0),
                    job -> Optional.of(job.overdue() ? 1 : 0)),
            new Metric(
                    "incumbent_job_last_success_timestamp_seconds",
                    "Unix time at which the last successful run ended",
                    group -> jobOf(group).map(JobStatus::lastSuccessAt).map(GroupMetrics::unixTime),
                    job -> Optional.ofNullable(job.lastSuccessAt()).map(GroupMetrics::unixTime)),
            new Metric(
                    "incumbent_job_last_exit_code",
                    "Exit code of the last run that has ended",
                    Entry::lastExitCode,
                    Job::lastExitCode));

    private final GroupListCache cache;

    @SuppressWarnings("deprecation") // This is the registry that Quarkus serves.
    GroupMetrics(
            RunMode runMode,
            Provider<io.micrometer.prometheus.PrometheusMeterRegistry> registry,
            GroupListCache cache) {
        this.cache = cache;
        if (runMode == RunMode.OBSERVE) {
            registry.get().getPrometheusRegistry().register(this);
        }
    }

    private static Optional<JobStatus> jobOf(Entry group) {
        return Optional.ofNullable(group.job());
    }

    private static double unixTime(Instant time) {
        return time.toEpochMilli() / 1e3;
    }

    /** Without this method, the registration would call {@link #collect}, which waits for PostgreSQL. */
    @Override
    public List<MetricFamilySamples> describe() {
        return families(Optional.empty());
    }

    @Override
    public List<MetricFamilySamples> collect() {
        return families(cache.get());
    }

    static List<MetricFamilySamples> families(Optional<GroupList> list) {
        var groups = list.map(GroupList::groups).orElse(List.of());
        var up = new GaugeMetricFamily(
                "incumbent_observer_database_up",
                "1 if the observer could read the groups from PostgreSQL, otherwise 0",
                list.isPresent() ? 1 : 0);
        var states = new GaugeMetricFamily(
                "incumbent_group_state", "Always 1. The label gives the state of the group", List.of("group", "state"));
        groups.forEach(
                group -> states.addMetric(List.of(group.group(), group.state().code()), 1));
        var families =
                new ArrayList<MetricFamilySamples>(List.of(up, states, storeErrors(groups), rideThrough(groups)));
        for (var metric : PER_GROUP) {
            var family = new GaugeMetricFamily(metric.name(), metric.help(), List.of("group"));
            for (var group : groups) {
                metric.value()
                        .apply(group)
                        .ifPresent(value -> family.addMetric(List.of(group.group()), value.doubleValue()));
                group.crontab().forEach(job -> addCrontabJob(family, metric, job));
            }
            families.add(family);
        }
        return families;
    }

    private static void addCrontabJob(GaugeMetricFamily family, Metric metric, Job job) {
        metric.ofCrontabJob()
                .apply(job)
                .ifPresent(value -> family.samples.add(new MetricFamilySamples.Sample(
                        metric.name(), JOB_LABELS, List.of(job.group(), job.name()), value.doubleValue())));
    }

    private static GaugeMetricFamily storeErrors(List<Entry> groups) {
        var family = new GaugeMetricFamily(
                "incumbent_standby_store_error",
                "Always 1. Present while a standby cannot use a store",
                List.of("group", "store", "code"));
        for (var group : groups) {
            group.storeErrors().forEach(it -> family.addMetric(List.of(group.group(), it.store(), it.code()), 1));
        }
        return family;
    }

    private static GaugeMetricFamily rideThrough(List<Entry> groups) {
        var family = new GaugeMetricFamily(
                "incumbent_ride_through_state",
                "1 for the current state of a configured ride-through, otherwise 0",
                List.of("group", "state"));
        for (var group : groups) {
            group.rideThroughState().ifPresent(current -> {
                for (var state : RideThroughReport.State.values()) {
                    family.addMetric(
                            List.of(group.group(), state.code()), state.code().equals(current) ? 1 : 0);
                }
            });
        }
        return family;
    }
}
