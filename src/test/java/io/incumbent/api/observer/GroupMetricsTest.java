package io.incumbent.api.observer;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.jobs.JobDatabase;
import io.incumbent.stores.NeedsServers;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@NeedsServers
class GroupMetricsTest {

    @AutoClose
    private final JobDatabase database = new JobDatabase();

    @Test
    void onlyCrontabJobsHaveJobNameLabel() {
        database.addRun("backup", 2, "failed");
        database.execute("""
                UPDATE job_runs SET ended_at = now(), exit_code = 3;
                UPDATE schedules SET failed_at = now(), succeeded_at = to_timestamp(60) WHERE name = 'backup';
                INSERT INTO leadership_jobs (group_name) VALUES ('dump')""");
        database.addRun("backup", 1, "running");

        var series = GroupMetrics.families(Optional.of(GroupList.read(database.runner))).stream()
                .flatMap(family -> family.samples.stream())
                .filter(sample -> sample.name.startsWith("incumbent_job_"))
                .map(sample -> "%s %s %s %s"
                        .formatted(sample.name.substring(14), sample.labelNames, sample.labelValues, sample.value));

        assertThat(series)
                .containsExactlyInAnyOrder(
                        "failed [group] [dump] 0.0",
                        "overdue [group] [dump] 0.0",
                        "failed [group, job_name] [cron, backup] 1.0",
                        "failed [group, job_name] [cron, report] 0.0",
                        "overdue [group, job_name] [cron, backup] 0.0",
                        "overdue [group, job_name] [cron, report] 0.0",
                        "last_success_timestamp_seconds [group, job_name] [cron, backup] 60.0",
                        "last_exit_code [group, job_name] [cron, backup] 3.0");
    }
}
