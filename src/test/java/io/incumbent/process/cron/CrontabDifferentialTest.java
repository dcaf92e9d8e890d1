package io.incumbent.process.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.NeedsRoot;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.cron.RecordingHost.Start;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the same crontabs under Debian's cron and under {@code incumbent cron}, and compares what the jobs receive. */
@NeedsProcesses
@Extended
@NeedsRoot
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class CrontabDifferentialTest {

    private static final String ENVIRONMENT = """
            # PAM reads this file.
            FROM_PAM=pam
            OVERRIDDEN=pam
            PATH="/pam:/usr/bin:/bin"
            HOME=/pam
            SHELL=/pam
            LOGNAME=pam
            LANG=pam
            export EXPORTED='a b'
              COMMENTED=a #b
            UNCLOSED="a
            CONTINUED=a\\
            b
            UNEXPANDED=$FROM_PAM
            """;

    /** Each job follows a line that sets {@code CASE}, under which it is recorded. */
    private static final String USER_CRONTAB = """
            CASE=defaults
            * * * * * . {record}
            CASE=pipeline
            * * * * * printf 'a\\%sb' c | { . {record}; } 2>&1 # A comment
            SHELL=/bin/bash
            CASE=bash
            * * * * * [[ -n $BASH_VERSION ]] && . {record}
            SHELL={record}
            CASE=spaces
             \t*/1\t0-23  1-31 jan-DEC sun-sat \t a  "b"\t'c' größe\s\s
            CASE=either-day
            * * 31 * 0-6 a
            CASE=long-step
            0-59,*/90 * * * 1-7 a
            CASE=escapes
            * * * * * a\\\\b \\x \\%c \\\\\\%d $(date +\\%F) e\\
            CASE=input
            * * * * * a\\\\%größe\\\\x\\y\\%z%%two\\\\%three\\
            CASE=empty-input
            * * * * * a %
            CASE=complete-input
            * * * * * a%b%
            CASE=blank-input
            * * * * * a%%
            CASE=backslash-input
            * * * * * a%b%\\
            CASE=variables
            OVERRIDDEN=file
            PATH=/file:$PATH
            HOME=/usr
            LOGNAME=file
            TZ=Asia/Tokyo
            CRON_TZ=Asia/Tokyo
            MAILTO=""
              SPACED = a  b\s\s
            QUOTED=" a 'b' c  "\s
            NESTED="' a '"
            INNER=a"b"
            HASH=a # b=c%d\\\\e
            'ODD NAME'=größe
            # incumbent: name=annotated timeout=1m
            * * * * * a
            CASE=user-variable
            USER=file
            * * * * * a
            """;

    private static final String SYSTEM_CRONTAB = """
            CASE=system-root
            * * * * * root . {record}
            CASE=system-user
            * * * * *\talice\t. {record}%input
            CASE=system-homeless
            * * * * * homeless . {record}
            SHELL={record}
            HOME=/usr
            CASE=system-home
            * * * * * alice a
            CASE=system-spaces
            * * * * * alice   a
            """;

    private static final List<String> CASES = Pattern.compile("CASE=(.*)")
            .matcher(USER_CRONTAB + SYSTEM_CRONTAB)
            .results()
            .map(match -> match.group(1))
            .toList();

    @Test
    void startsJobsAsDebianCronDoes(@TempDir Path directory) throws Exception {
        var command = new ArrayList<>(List.of("unshare", "--pid", "--fork", "--mount-proc", "--kill-child"));
        var host = createHost(directory);
        command.addAll(host.commandPrefix("cron"));
        command.addAll(List.of("env", "-i", Program.CRON.path(), "-f"));
        // A job that needs no other user keeps the groups of the service, so set them as a service manager would.
        var prefix = Stream.concat(host.commandPrefix("incumbent").stream(), Stream.of("setpriv", "--groups=0"))
                .toArray(String[]::new);
        try (var processes = ProcessGroup.named("incumbent-cron").open();
                var redis = RedisServer.start();
                var cluster = InstanceCluster.stable(redis, Map.of(), prefix)) {
            var _ = processes.start(command, Map.of(), processes.directory().resolve("cron.log"));
            var user = host.path("user").toString();
            var system = host.path("system").toString();
            cluster.run(Map.of("INCUMBENT_ELECTION_GROUP", cluster.group() + "-user"), "cron", user);
            cluster.run(Map.of(), "cron", "--system", system);

            for (var scheduler : List.of("cron", "incumbent")) {
                await().atMost(Duration.ofMinutes(3))
                        .untilAsserted(() -> assertThat(CASES)
                                .as(() -> scheduler + " has started all jobs\n" + cluster.logs())
                                .allMatch(name -> host.hasStarted(scheduler, name)));
            }
            assertThat(cluster.execute(Map.of(), 1, "cron", "--system", "/etc/cron.d/jobs"))
                    .contains("cron daemon");
        }

        var softly = new SoftAssertions();
        for (var name : CASES) {
            softly.assertThat(withoutOwnVariables(host.startOf("incumbent", name)))
                    .as(name)
                    .isEqualTo(withKnownDifferences(name, host.startOf("cron", name)));
        }
        softly.assertAll();
    }

    private static RecordingHost createHost(Path directory) throws IOException {
        var host = RecordingHost.create(directory);
        var user = USER_CRONTAB.replace("{record}", host.path("record").toString());
        var system = SYSTEM_CRONTAB.replace("{record}", host.path("record").toString());
        host.write("environment", ENVIRONMENT);
        host.write("default/locale", "LANG=\"C.UTF-8\"\n");
        host.write("spool/crontabs/root", user, "rw-------");
        host.write("cron.d/jobs", system);
        // Incumbent gets copies, because it rejects the files that cron reads.
        host.write("user", user);
        host.write("system", system);
        return host;
    }

    /** Incumbent adds variables that describe the run. */
    private static Start withoutOwnVariables(Start start) {
        var environment = new TreeMap<>(start.environment());
        environment.keySet().removeIf(name -> name.startsWith("INCUMBENT_"));
        return new Start(start.arguments(), start.input(), environment, start.directory(), start.ids());
    }

    /** Applies all other intended differences to what cron did. The manual lists them. */
    private static Start withKnownDifferences(String name, Start cron) {
        // As in cronie, USER is set, and the file cannot override it.
        var environment = new TreeMap<>(cron.environment());
        environment.put("USER", cron.environment().getOrDefault("LOGNAME", ""));
        // Cron passes on all but one of the spaces after the user column, which a shell ignores.
        var arguments = name.equals("system-spaces")
                ? cron.arguments().stream().map(String::stripLeading).toList()
                : cron.arguments();
        // If the user's home is missing, cron stays in its spool directory.
        var directory = name.equals("system-homeless") ? "/" : cron.directory();
        return new Start(arguments, cron.input(), environment, directory, cron.ids());
    }
}
