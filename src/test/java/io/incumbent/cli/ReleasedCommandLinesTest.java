package io.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.cli.syntax.CommandTree;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import io.incumbent.run.lifecycle.ProgramPolicy.RestartMode;
import io.incumbent.run.options.JobOptions;
import io.incumbent.run.options.ProgramOptions;
import io.incumbent.run.options.ProgramOptions.DaemonOptions;
import io.incumbent.run.protocol.KillMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the command lines in the docs, help, chart, images, units and tests keep their meaning. */
class ReleasedCommandLinesTest {

    @Test
    void startsInstanceOrMigration() {
        assertThat(TestCli.capture().action()).isEqualTo(new Action.Serve());
        assertThat(TestCli.capture("migrate").action()).isEqualTo(new Action.Migrate());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -- python3 bot.py                    | python3 bot.py           | PT10S  | ''
            -- /opt/bot/run                      | /opt/bot/run             | PT10S  | ''
            -- env A=8081 java -jar app.jar      | env A=8081 java -jar app.jar | PT10S | ''
            -- migrate                           | migrate                  | PT10S  | ''
            -- -a                                | -a                       | PT10S  | ''
            su - nobody -s /bin/sh               | su - nobody -s /bin/sh   | PT10S  | ''
            --once -- /opt/job                   | /opt/job                 | PT10S  | once
            --once --once -- -- a                | -- a                     | PT10S  | once
            --http -- sh -c true                 | sh -c true               | PT10S  | http
            --http --restart sh -c true          | sh -c true               | PT10S  | http restart
            --stop-timeout=300ms -- sh a         | sh a                     | PT0.3S | ''
            --stop-timeout=1m --stop-timeout=5 a | a                        | PT5S   | ''
            --pass-settings sleep -- 1           | sleep -- 1               | PT10S  | pass
            """)
    void runsProgram(String line, String command, Duration stopTimeout, String flags) {
        var defaultJob = new JobOptions(
                Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), false, false, Optional.empty());

        assertThat(TestCli.programOptions(line.split(" ")))
                .isEqualTo(new ProgramOptions(
                        List.of(command.split(" ")),
                        Optional.of(stopTimeout).filter(it -> !it.equals(Duration.ofSeconds(10))),
                        KillMode.CONTROL_GROUP,
                        flags.contains("restart") ? RestartMode.IN_PLACE : RestartMode.NEVER,
                        flags.contains("http"),
                        flags.contains("once") ? Optional.of(defaultJob) : Optional.empty(),
                        flags.contains("pass"),
                        new DaemonOptions(
                                flags.contains("restart") ? ExitZero.FAILURE : ExitZero.EXPECTED,
                                Optional.empty(),
                                Map.of())));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            status                              | GET /leadership
            status --json                       | GET /leadership
            history                             | GET /leadership/history?limit=20
            instances --json                    | GET /instances
            signals                             | GET /signals?limit=20
            signals --key order-17              | GET /signals?limit=20&key=order-17
            signals --status=DEAD --key a&b     | GET /signals?limit=20&status=DEAD&key=a%26b
            retry 1                             | POST /signals/1/retry {}
            step-down                           | POST /leadership/step-down {}
            step-down --for 600 --reason kernel | POST /leadership/step-down {"reason":"kernel","forSeconds":600}
            step-down --for=0                   | POST /leadership/step-down {"forSeconds":0}
            transfer a-0123abcd --reason=b      | POST /leadership/transfer {"reason":"b","to":"a-0123abcd"}
            pause --reason network              | POST /leadership/pause {"reason":"network"}
            resume                              | POST /leadership/resume {}
            cordon a-0123abcd                   | POST /instances/a-0123abcd/cordon {}
            uncordon a-0123abcd                 | POST /instances/a-0123abcd/uncordon {}
            """)
    void sendsSameRequest(String line, String request) {
        try (var api = new StubApi()) {
            api.respond("/leadership", """
                    {"group":"a","instance":"a-0123abcd","role":"leader","trustedForMillis":1,
                     "leader":{"instance":"a-0123abcd"}}""")
                    .respond("/instances", "[{\"instance\":\"a-0123abcd\"}]")
                    .respond(request.split("[ ?]", -1)[1], "{}");

            var result = api.run(line);

            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(api.requests()).contains(request);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-h", "--help", "-V", "--version", "completion", "run -h", "step-down --help"})
    void printsAndSucceeds(String line) {
        var result = TestCli.capture(line.split(" "));

        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).contains("incumbent");
    }

    /** The images and the chart use these. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "status --quiet",
                "smoke-test one-endpoint",
                "smoke-test signed-signal",
                "smoke-test unsigned-signal",
                "smoke-test failover"
            })
    void parses(String line) {
        var words = line.split(" ", -1);
        var parsed = CommandTree.complete().parseArgs(words).subcommand();

        assertThat(parsed.commandSpec().name()).isEqualTo(words[0]);
        assertThat(parsed.matchedArgs()).hasSize(1);
    }
}
