package io.incumbent.api.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.api.http.ProblemException;
import io.incumbent.schedule.query.Run;
import io.incumbent.stores.NeedsServers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the list of runs and the output of a run on PostgreSQL. */
@NeedsServers
class RunListTest {

    private static final Optional<String> ALL_GROUPS = Optional.empty();
    private static final Optional<String> CRON = Optional.of("cron");

    @AutoClose
    private final JobDatabase database = new JobDatabase();

    /** Adds the terms 1 to 6 of an {@code incumbent run --once} job. The last one skipped the job. */
    private void addOnceJob(String group, String time) {
        database.execute("""
                INSERT INTO leadership_jobs (group_name) VALUES ('%1$s');
                INSERT INTO leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason,
                                                run_started_at, run_outcome, run_exit_code, run_invoked)
                SELECT '%1$s', term, 'x/1', 'x', 'x', '%2$s', 'elected', CASE WHEN term < 6 THEN now() END, outcome,
                       code, CASE WHEN term = 2 THEN tstzrange('epoch', 'epoch', '[]') END
                  FROM (VALUES (1, 'exited', 0), (2, 'exited', 3), (3, 'timed_out', 124), (4, 'interrupted', NULL),
                               (5, NULL, NULL), (6, NULL, NULL)) t (term, outcome, code)""".formatted(group, time));
    }

    @Test
    void listsRunsOfOnceJobsFromHistory() {
        addOnceJob("dump", "2026-01-02Z");

        var runs = database.runs(ALL_GROUPS, "job=dump").runs();

        assertThat(runs)
                .extracting(Run::result)
                .containsExactly("unknown", "interrupted", "timed_out", "failed", "succeeded");
        assertThat(runs).filteredOn(Run::manual).extracting(Run::exitCode).containsExactly(3);
        assertThat(runs).allMatch(run -> run.id() == null && run.group().equals("dump") && !run.hasOutput());
        assertThat(database.runs(CRON, "").runs()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7})
    void pagesHaveNoGapsIfRunsShareTheirDueTime(int limit) {
        addOnceJob("dump", "2026-01-02 03:04:05.678901Z");
        addOnceJob("Sync-1", "2026-01-02 03:04:05.678901Z");
        database.execute("""
                INSERT INTO job_runs (group_name, job, due_at, result)
                SELECT g, job, timestamptz '2026-01-02 03:04:05.678901Z' + n * interval '1 us', 'missed'
                  FROM generate_series(-1, 1) n,
                       (VALUES ('cron', 'backup'), ('cron', 'report'), ('dump', 'dump')) t (g, job)""");

        var page = database.runs(ALL_GROUPS, "limit=" + limit);
        var paged = new ArrayList<>(page.runs());
        while (page.next() != null) {
            page = database.runs(ALL_GROUPS, "limit=" + limit + "&cursor=" + page.next());
            paged.addAll(page.runs());
        }

        assertThat(paged)
                .hasSize(19)
                .isSortedAccordingTo(Comparator.comparing(Run::dueAt).reversed())
                .isEqualTo(database.runs(ALL_GROUPS, "").runs());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            limit=9                                               | running unknown missed skipped failed succeeded
            job=report                                            | unknown skipped
            result=unsuccessful                                   | unknown missed failed
            result=running                                        | running
            result=succeeded&job=backup                           | succeeded
            result=queued&job=backup                              | ''
            from=2026-01-02T02:00:00Z&to=2026-01-02T04:00:00Z     | skipped failed
            """)
    void filtersRuns(String query, String results) {
        database.execute("""
                INSERT INTO job_runs (group_name, job, due_at, result, term)
                SELECT 'cron', job, timestamptz '2026-01-02Z' + hour * interval '1 h', result, term
                  FROM (VALUES (1, 'backup', 'succeeded', 4), (2, 'backup', 'failed', 4), (3, 'report', 'skipped', 4),
                               (4, 'backup', 'missed', 4), (5, 'report', 'running', 4), (6, 'backup', 'running', 5))
                       t (hour, job, result, term)""");

        assertThat(database.runs(CRON, query).runs().stream().map(Run::result).collect(Collectors.joining(" ")))
                .isEqualTo(results);
    }

    @Test
    void runHasNoDurationOnceItsTermHasExpired() {
        database.addRun("backup", 2, "running");
        assertThat(database.runs(CRON, "").runs().getFirst().millis()).isGreaterThanOrEqualTo(120_000);

        database.execute("UPDATE leadership SET expires_at = now()");

        assertThat(database.runs(CRON, "").runs().getFirst())
                .returns("unknown", Run::result)
                .returns(null, Run::millis);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            job=bakcup  | Similar names: backup.
            job=zzzzzzz | Known names: backup and report.
            result=bad  | must be one of unsuccessful, pending
            cursor=1-t  | the value of 'next'
            job=a%00    | must be a job name
            """)
    void rejectsInvalidFilter(String query, String message) {
        assertThatThrownBy(() -> database.runs(CRON, query))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining(message);
    }

    @Test
    void nameFindsItsGroupOnlyIfUnique() {
        assertThat(database.service.groupOf("backup")).isEqualTo("cron");

        addOnceJob("backup", "2026-01-02Z");
        assertThatThrownBy(() -> database.service.groupOf("backup")).hasMessageContaining("groups backup and cron");

        database.execute("UPDATE schedules SET retired_at = now()");
        assertThat(database.service.groupOf("backup")).isEqualTo("backup");
    }

    @Test
    void outputStaysText() {
        database.addRun("backup", 1, "failed");
        var bytes = "\033[1;31mred\033[0m\t<b>\r\n\033]0;title\007a\rb\0\033c\u009b\u202e\u00e9\n".getBytes(UTF_8);
        database.execute(
                "UPDATE job_runs SET output_bytes = " + (bytes.length + 101),
                "INSERT INTO job_outputs VALUES (1, 'cron', 'backup', false, '\\xff%s')"
                        .formatted(HexFormat.of().formatHex(bytes)));

        var output = database.service.output(CRON, "1");

        assertThat(output.output()).isEqualTo("?red\t<b>\na\nb??c??\u00e9\n".replace('?', '\uFFFD'));
        assertThat(output.omittedBytes()).isEqualTo(100);
        assertThat(output.run().hasOutput()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, ''", "NULL,", "9,"})
    void distinguishesEmptyOutputFromMissingOutput(String printed, @Nullable String expected) {
        database.addRun("backup", 1, "succeeded");
        database.execute("UPDATE job_runs SET output_bytes = " + printed);

        assertThat(database.service.output(ALL_GROUPS, "1").output()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"other, 1", "cron, 2", "cron, backup", "cron, 99999999999999999999"})
    void findsOutputOnlyByIdInItsGroup(String group, String id) {
        database.addRun("backup", 1, "failed");

        assertThatThrownBy(() -> database.service.output(Optional.of(group), id))
                .hasMessageContaining("There is no run");
    }
}
