package io.incumbent.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.run.crontab.CrontabFile;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class CrontabCheckTest {

    private static final String VALID = """
            CRON_TZ=Europe/Berlin
            MAILTO=hunter2
            # incumbent: name=backup
            30 2 * * * backup hunter2
            """;

    @TempDir
    private Path directory;

    @Test
    void listsWarningsAndNextRuns() throws IOException {
        var report = check(VALID);

        assertThat(report.exitCode()).isZero();
        assertThat(report.toText())
                .contains("""
                        Jobs:
                          NAME    LINE  NEXT RUNS
                          backup     4  2026-03-28 02:30, 2026-03-29 03:00, 2026-03-30 02:30 (Europe/Berlin)
                        """)
                .containsPattern("ok +crontab .* has 1 job\\.")
                .containsPattern("warning +crontab .*line 2: MAILTO.*\n +Fix: ")
                .containsPattern("ok +crontab.daemon")
                .doesNotContain("hunter2");
        assertThat(new JsonArray(report.toJson().getJsonArray("jobs").encode())).isEqualTo(new JsonArray("""
                [{"name": "backup", "line": 4, "schedule": "30 2 * * *", "timeZone": "Europe/Berlin",
                  "nextRuns": ["2026-03-28T01:30:00Z", "2026-03-29T01:00:00Z", "2026-03-30T00:30:00Z"]}]
                """));
    }

    @Test
    void reportsEachErrorSeparately() throws IOException {
        var report = check(VALID + "@reboot a\n61 * * * * b\n");

        assertThat(report.exitCode()).isOne();
        assertThat(report.toText()).containsPattern("failed .*line 5").containsPattern("failed .*line 6");
        assertThat(report.toJson().getJsonArray("jobs")).isEmpty();
    }

    @Test
    void warnsAboutFileWithoutJobs() throws IOException {
        assertThat(check("# Nothing").toText()).containsPattern("warning +crontab .* has no jobs");
    }

    @Test
    void rejectsNameOfSchedule() throws IOException {
        var schedule = new Setting("incumbent.schedules.backup.cron", Optional.of("@daily"), "environment", false);

        assertThat(check(VALID, schedule).toText()).containsPattern("failed +crontab .*line 4: incumbent.schedules");
    }

    @Test
    void omitsJobsWithoutCrontab() {
        var report = new Report(List.of(), List.of());

        assertThat(report.toText()).doesNotContain("Jobs");
        assertThat(report.toJson().fieldNames()).doesNotContain("jobs");
    }

    private Report check(String text, Setting... settings) throws IOException {
        var file = new CrontabFile(Files.writeString(Files.createTempFile(directory, "jobs", ""), text), false);
        var check = CrontabCheck.of(file, List.of(settings), Instant.parse("2026-03-27T12:00:00Z"));
        return new Report(List.of(), check.results(), Optional.of(check.jobs()));
    }
}
