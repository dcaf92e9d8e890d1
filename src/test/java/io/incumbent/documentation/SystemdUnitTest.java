package io.incumbent.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.cli.TestCli;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests the systemd units. */
class SystemdUnitTest {

    private static final Pattern EXEC_START = Pattern.compile("(?m)^ExecStart=.* run \\$RUN_OPTIONS (.*)$");
    private static final Pattern STOP_TIMEOUT = Pattern.compile("(?m)^TimeoutStopSec=(\\d+)$");

    private final String unit = Project.read(Path.of("deploy/systemd/incumbent-run@.service"));

    /**
     * Incumbent, not systemd, must stop the supervised program. By default, systemd sends SIGTERM to all processes, so
     * the program would exit before Incumbent had handled the signal. {@code KillMode=mixed} does not work either,
     * because systemd would then kill the program as soon as Incumbent crashes.
     */
    @Test
    void unitDelegatesProgramShutdownToIncumbent() {
        var command =
                EXEC_START.matcher(unit).results().findFirst().orElseThrow().group(1);
        var stopTimeoutSeconds =
                STOP_TIMEOUT.matcher(unit).results().findFirst().orElseThrow().group(1);

        assertThat(unit).contains("\nKillMode=process\n");
        assertThat(Duration.ofSeconds(Long.parseLong(stopTimeoutSeconds)))
                .isGreaterThan(
                        TestCli.programOptions(command.split(" ")).stopTimeout().plusSeconds(10));
    }

    /** {@code GuidesTest} runs the commands of the crontab's unit. */
    @Test
    void bothUnitsKillUnsupervisedProcessesInTheSameWay() {
        var commands = unit.substring(unit.indexOf("\nKillMode="), unit.indexOf("esac'\n"));

        assertThat(Project.read(Path.of("deploy/systemd/incumbent-cron.service")))
                .contains(commands);
    }

    /** The kernel resolves a symbolic link in the working directory, so Incumbent needs its name to follow it. */
    @Test
    void unitNamesItsWorkingDirectoryInPwd() {
        assertThat(unit).contains("\nWorkingDirectory=/opt/%i\n", "\nEnvironment=PWD=/opt/%i\n");
    }

    @Test
    void doesNotRestrictProgramPrivileges() {
        assertThat(unit)
                .doesNotContain("DynamicUser", "Protect", "Private", "NoNewPrivileges", "CapabilityBoundingSet");
    }

    @Test
    void instanceUnitWaitsForTheWorkOfASession() {
        assertThat(Project.read(Path.of("deploy/systemd/incumbent.service"))).contains("\nTimeoutStopSec=infinity\n");
    }
}
