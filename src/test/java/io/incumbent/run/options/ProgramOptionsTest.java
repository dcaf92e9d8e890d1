package io.incumbent.run.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.cli.TestCli;
import io.incumbent.platform.probe.Probe;
import io.incumbent.platform.time.Recurrence;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import io.incumbent.run.lifecycle.ProgramPolicy.RestartMode;
import io.incumbent.run.options.ProgramOptions.DaemonOptions;
import io.incumbent.run.process.CommandLineException;
import io.incumbent.run.protocol.KillMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProgramOptionsTest {

    private static ProgramOptions options(String line) {
        return TestCli.programOptions(line.split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "--restart, FAILURE",
        "--restart --exit-on-failure, FAILURE",
        "--restart --exit-zero=expected, EXPECTED",
        "--http, EXPECTED",
        "--exit-zero=failure, FAILURE",
        "--once --window=1m --restart, EXPECTED"
    })
    void exitCodeZeroIsAFailureByDefaultOnlyIfADaemonIsRestarted(String arguments, ExitZero expected) {
        assertThat(options(arguments + " -- true").daemon().exitZero()).isEqualTo(expected);
    }

    @Test
    void parsesCommandAfterOptions() {
        assertThat(options("--restart --exit-zero=expected --stop-timeout=1m --http -- sleep --http"))
                .isEqualTo(new ProgramOptions(
                        List.of("sleep", "--http"),
                        Optional.of(Duration.ofMinutes(1)),
                        KillMode.CONTROL_GROUP,
                        RestartMode.IN_PLACE,
                        true,
                        Optional.empty(),
                        false,
                        DaemonOptions.DEFAULT));
        assertThat(options("--once --pass-settings sleep -- 1"))
                .isEqualTo(new ProgramOptions(
                        List.of("sleep", "--", "1"),
                        Optional.empty(),
                        KillMode.CONTROL_GROUP,
                        RestartMode.NEVER,
                        false,
                        Optional.of(new JobOptions(
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                false,
                                Optional.empty())),
                        true,
                        DaemonOptions.DEFAULT));
    }

    @Test
    void rejectsStopTimeoutThatCouldOverflow() {
        assertThat(TestCli.capture("run", "--stop-timeout=999999d", "true").err())
                .contains("a duration from");
    }

    @Test
    void parsesJobOptions() {
        var options = options("--once --window 2s --timeout=1h --start-deadline 5m --expect-every 1d --stdin"
                + " --force --kill-mode=mixed sleep --timeout");

        assertThat(options.job())
                .contains(new JobOptions(
                        Optional.of(Duration.ofSeconds(2)),
                        Optional.of(Duration.ofHours(1)),
                        Optional.of(Duration.ofMinutes(5)),
                        Optional.of(new Recurrence.Interval(Duration.ofDays(1))),
                        true,
                        true,
                        Optional.empty()));
        assertThat(options.killMode()).isEqualTo(KillMode.MIXED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            report-29990280        | 2027-01-08T14:00:00Z
            v1.2-29990000-29990281 | 2027-01-08T14:01:00Z
            report-manual-x7k      |
            report-1               |
            report-20270108        |
            report-2701081400      |
            report-29990280-again  |
            """)
    void readsScheduledTimeFromNameOfKubernetesJob(String name, Instant scheduledAt) {
        var job =
                options("--once --kubernetes-job=" + name + "/0f-1e true").job().orElseThrow();

        assertThat(job.scheduledAt()).isEqualTo(Optional.ofNullable(scheduledAt));
        assertThat(job.isManual()).isEqualTo(scheduledAt == null);
    }

    @Test
    void retentionMustOutlastLatePods() {
        var job =
                options("--once --kubernetes-job=report-29990280/0f true").job().orElseThrow();

        assertThat(job.checkRetention(Duration.ofHours(25))).isEmpty();
        assertThat(job.checkRetention(Duration.ofHours(24)).orElseThrow())
                .contains("incumbent.history.retention", "25h");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1M                                   | PT1M
            90                                   | PT1M30S
            0                                    | PT0S
            @weekly                              | @weekly
            CRON_TZ=Asia/Tokyo 0,30  2 * * 1-5   | CRON_TZ=Asia/Tokyo 0,30 2 * * 1-5
            """)
    void parsesExpectedSchedule(String value, String text) {
        var options = TestCli.programOptions("--once", "--window=1s", "--expect-every", value, "true");

        var parsed = switch (options.job().orElseThrow().expectEvery().orElseThrow()) {
            case Recurrence.Interval(var length) -> length.toString();
            case Recurrence.Cron cron -> cron.text();
        };
        assertThat(parsed).endsWith(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1w                  | such as 7d
            1 month             | @monthly
            400d                | a duration from
            0 2 * *             | five fields
            CRON_TZ=UTC         | five fields
            0 24 * * *          | the hour is
            0 0 30 2 *          | does not match any date
            CRON_TZ=Mars @daily | time zone name
            """)
    void rejectsInvalidSchedule(String value, String message) {
        var result = TestCli.capture("run", "--once", "--expect-every", value, "true");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--", "--http", "--stop-timeout 2s --"})
    void passesProgramArgumentsUnchanged(String options, @TempDir Path directory) throws IOException {
        var atFile = "@" + Files.writeString(directory.resolve("arguments"), "expanded");
        var command = List.of(
                "status", atFile, "@@a", "--help", "-h", "--", "", "--once", "\"a b\"", "${HOME}", "--config=a", "--");
        var arguments = Stream.concat(Stream.of(options.split(" ")).filter(word -> !word.isEmpty()), command.stream());

        var parsed = TestCli.programOptions(arguments.toArray(String[]::new));

        assertThat(parsed.command()).isEqualTo(command);
        assertThat(parsed.once()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            run                         | No command specified. Example: incumbent run --group bot -- python3 bot.py
            run --                      | No command specified. Example: incumbent run --group bot -- python3 bot.py
            run --startup-probe={} true | --startup-probe is invalid: it must have exactly one of
            run --once --readiness-probe={} true | --readiness-probe applies only to a long-running program
            run --restart --            | No command specified. Example: incumbent run --group bot -- python3 bot.py
            run --timeout 1h a          | --timeout applies only to a job. Add --once.
            run --force a               | --force applies only to a job. Add --once.
            run --kubernetes-job a/0f a | --kubernetes-job applies only to a job. Add --once.
            run --once --kubernetes-job report-29990280 a | Specify NAME/UID
            run --once --kubernetes-job $(NAME)/$(UID) a | batch.kubernetes.io/job-name
            run --once --kubernetes-job / a | Specify NAME/UID
            run --once --force --kubernetes-job a/0f a | kubectl create job
            run --once --expect-every 0 a | the job needs --window
            run --once --window 0s a    | '--window': '0s'. Specify a duration from 100
            run --exit-on-failure a     | --exit-on-failure changes what --restart does. Add --restart.
            run --once --exit-on-failure a | --exit-on-failure applies only to a long-running program
            run --once --stdin --restart a | --stdin cannot be used with --restart
            run --restrat sleep 1       | Unknown option: '--restrat'. Did you mean --restart or --readiness-probe?
            run --stop-timeout=ten a    | '--stop-timeout': 'ten'. Specify a number and a unit, such as 500ms, 10s
            run --stop-timeout=-1s a    | '--stop-timeout': '-1s'. Specify a number and a unit, such as 500ms, 10s
            """)
    void reportsUsageErrorWithGuidance(String line, String message) {
        var result = TestCli.capture(line.split(" "));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(message);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void rejectsMissingOrNonExecutableCommand(@TempDir Path directory) throws IOException {
        var script = Files.writeString(directory.resolve("script"), "true").toString();

        assertThat(validationExitCode("no-such-program")).isEqualTo(127);
        assertThat(validationExitCode(directory.toString())).isEqualTo(127);
        assertThat(validationExitCode(script)).isEqualTo(126);
        assertThat(validationExitCode("sleep")).isZero();
    }

    /**
     * Without validation at startup, these mistakes would go unnoticed until the instance became the leader, or would
     * produce a confusing error.
     */
    @Test
    @EnabledOnOs(OS.LINUX)
    void reportsCommonShellMistakesAtStartup(@TempDir Path directory) throws IOException {
        var script = Files.writeString(directory.resolve("bot.py"), "#!/usr/bin/env python3\r\nprint()\r\n");

        assertThatThrownBy(() -> options("PASSWORD=secret python3 bot.py").validate())
                .hasMessageContaining("env PASSWORD=... COMMAND")
                .hasMessageNotContaining("secret")
                .as("a complete command line would lack the user's options")
                .hasMessageNotContaining("incumbent run --");
        assertThatThrownBy(() -> options(script.toString()).validate())
                .isInstanceOf(CommandLineException.class)
                .hasMessageContaining("has Windows line endings (CRLF)");

        Files.writeString(script, "#!/usr/bin/env python3\nprint()\r\n");
        assertThat(validationExitCode(script.toString()))
                .as("the script is valid but not executable")
                .isEqualTo(126);
    }

    /** Without its quotes, the user's shell would run parts of such a command, even on a standby. */
    @ParameterizedTest
    @ValueSource(strings = {"cat secret > report.csv; rm uploads", "PASSWORD=secret python3 bot.py", "cd\nrm secret"})
    @EnabledOnOs(OS.LINUX)
    void suggestsShellForQuotedCommandLine(String command) {
        assertThatThrownBy(() -> ProgramOptions.of(List.of(command)).validate())
                .hasMessageContainingAll("sh -c 'COMMAND'", "Keep your options")
                .hasMessageNotContaining("secret");
    }

    private static int validationExitCode(String command) throws IOException {
        try {
            options(command).validate();
            return 0;
        } catch (CommandLineException e) {
            return e.exitCode();
        }
    }

    @Test
    void parsesOptionsOfALongRunningProgram() {
        var probe = "{\"tcpSocket\": {\"port\": 80}}";
        var options = TestCli.programOptions(
                "--exit-zero=expected", "--health-cmd", "test -e 'a b'", "--readiness-probe", probe, "sleep");

        assertThat(options.daemon())
                .isEqualTo(new DaemonOptions(
                        ExitZero.EXPECTED, Optional.of("test -e 'a b'"), Map.of(Probe.Kind.READINESS, probe)));
    }
}
