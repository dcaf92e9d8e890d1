package io.incumbent.run.supervisor;

import static io.incumbent.run.supervisor.SupervisedProgram.LONG_TIMEOUT;
import static io.incumbent.run.supervisor.SupervisedProgram.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.JvmOnly;
import io.incumbent.NeedsRoot;
import io.incumbent.run.protocol.Supervision;
import io.incumbent.stores.NeedsProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the supervisor with real processes, using scripts that run in the local shell. */
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@JvmOnly("It starts the supervisor from class files")
class ProgramProcessTest {

    private static final int SIGQUIT = 3;
    private static final int SIGTERM = 15;
    private static final int SIGUSR1 = 10;
    private static final int SIGUSR2 = 12;

    /** How long after the exit of the initial process the supervisor looks for a daemon. */
    private static final Duration DAEMONIZE_GRACE = Duration.ofSeconds(1);

    /** A script with several processes, all of which ignore SIGTERM. */
    private static final String IGNORES_SIGTERM = """
            trap '' TERM
            (echo child; read -r never <>"$FOLDER/fifo") &
            echo began; read -r never <>"$FOLDER/fifo"
            """;

    @TempDir
    private Path directory;

    private SupervisedProgram start(String script) throws IOException {
        return start(LONG_TIMEOUT, LONG_TIMEOUT, script);
    }

    private SupervisedProgram start(Duration trust, Duration stopTimeout, String script) throws IOException {
        return SupervisedProgram.start(directory, trust, stopTimeout, "mkfifo \"$FOLDER/fifo\"\n" + script);
    }

    @Test
    void exitsWithProgramStatusAndStopsBackgroundProcesses() throws Exception {
        try (var program = start("(read -r never <>\"$FOLDER/fifo\") & exit 3")) {
            assertThat(program.awaitExitStatus()).isEqualTo(3);
            assertThat(program.runningPids()).isEmpty();
        }
    }

    /** Covers processes that run in the background, have their own session or environment, or are stopped. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "(read -r never <>\"$FOLDER/fifo\") & echo began; wait",
                "setsid env -i \"$SH\" -c 'echo began; read -r never <>\"$0\"' \"$FOLDER/fifo\"; :",
                "(setsid \"$SH\" -c '\"$SH\" -c \"echo began; kill -STOP \\$\\$\" & exit') & wait; exec sleep 600"
            })
    @Extended
    void terminatesAllDescendants(String script) throws Exception {
        try (var program = start(script).awaitOutput("began")) {
            program.sendCommand(SIGTERM);

            program.awaitExitStatus();
            assertThat(program.runningPids()).isEmpty();
        }
    }

    /**
     * Simulates a server that daemonizes, such as {@code redis-server --daemonize yes}. In the second case, a subshell
     * starts the server and exits.
     */
    @ParameterizedTest
    @ValueSource(strings = {"setsid \"$SH\" -c '%s' & exit 0", "(setsid \"$SH\" -c '%s' &)"})
    @Extended
    void supervisesDaemonizedServer(String launcher) throws Exception {
        var server = """
                trap "echo ends; exit 5" TERM
                trap "echo reached" USR1
                reply() { n=$((n + 1)); echo "reply $n"; }; trap reply USR2
                echo began; while :; do sleep 0.1; done
                """;
        try (var program = start(launcher.formatted(server)).awaitOutput("began")) {
            await("the initial process has exited")
                    .atMost(TIMEOUT)
                    .until(() -> program.runningPids().size() == 1);
            // OS signals reach the server once the supervisor has seen the exit, which starts its grace period.
            await("the grace period has started").atMost(TIMEOUT).until(() -> {
                program.sendCommand(SIGUSR1);
                return program.output().contains("reached");
            });
            await("Incumbent keeps running for the entire grace period")
                    .during(DAEMONIZE_GRACE)
                    .atMost(TIMEOUT)
                    .until(() -> program.incumbent().isAlive());
            // The first OS signal makes the supervisor look for a daemon, if it has not yet done so. The second one is
            // forwarded only after that check has finished.
            program.sendCommand(SIGUSR2);
            program.awaitOutput("reply 1").sendCommand(SIGUSR2);
            program.awaitOutput("reply 2");

            program.sendCommand(SIGTERM);

            assertThat(program.awaitExitStatus()).isEqualTo(5);
            assertThat(program.output()).contains("ends");
        }
    }

    @Test
    void killsProgramAfterStopTimeout() throws Exception {
        try (var program =
                start(LONG_TIMEOUT, Duration.ofMillis(300), IGNORES_SIGTERM).awaitOutput("child")) {
            program.sendCommand(SIGTERM);

            assertThat(program.awaitExitStatus()).isEqualTo(137);
            assertThat(program.runningPids()).isEmpty();
        }
    }

    @Test
    void killsAllProcessesWhenLeadershipExpires() throws Exception {
        try (var program = start(Duration.ofSeconds(1), LONG_TIMEOUT, IGNORES_SIGTERM)) {
            assertThat(program.awaitExitStatus()).isEqualTo(SupervisedProgram.EXPIRED);
            assertThat(program.runningPids()).isEmpty();
        }
    }

    @Test
    @Extended
    void distinguishesProgramExitFromLeadershipExpiry() throws Exception {
        try (var program = SupervisedProgram.start(
                directory, LONG_TIMEOUT, LONG_TIMEOUT, "exit " + Supervision.EXIT_DEADLINE_EXPIRED)) {
            assertThat(program.awaitExitStatus()).isEqualTo(255);
        }
    }

    @Test
    @Extended
    void slowStartingSupervisorUsesLatestDeadline() throws Exception {
        try (var program = SupervisedProgram.start(directory, Duration.ofSeconds(-1), LONG_TIMEOUT, "exit 3")) {
            assertThat(program.awaitExitStatus()).isEqualTo(3);
        }
    }

    @Test
    @Extended
    void slowStartingSupervisorDoesNotLoseSignal() throws Exception {
        try (var program = SupervisedProgram.start(
                directory, SupervisedProgram.SIGNALED_THEN_RENEWED, LONG_TIMEOUT, "echo began")) {
            assertThat(program.awaitExitStatus()).isEqualTo(SupervisedProgram.EXPIRED);
            assertThat(program.output()).isEmpty();
        }
    }

    @Test
    @Extended
    void renewalExtendsDeadline() throws Exception {
        try (var program = start(Duration.ofSeconds(3), LONG_TIMEOUT, "echo began; sleep 3; exit 3")) {
            program.sendCommand(-600);

            assertThat(program.awaitExitStatus()).isEqualTo(3);
        }
    }

    @Test
    void terminatesProgramWhenIncumbentIsKilled() throws Exception {
        try (var program =
                start("trap 'echo \"saves its state\"; exit' TERM; echo began; while :; do sleep 0.1; done")) {
            program.awaitOutput("began").incumbent().destroyForcibly();

            program.awaitNoProcesses();
            assertThat(program.output()).contains("saves its state");
        }
    }

    @Test
    void killsProgramWhenSupervisorIsKilled() throws Exception {
        try (var program = start(IGNORES_SIGTERM).awaitOutput("child")) {
            program.supervisor().destroyForcibly();

            assertThat(program.awaitExitStatus()).isEqualTo(137);
            assertThat(program.runningPids()).isEmpty();
        }
    }

    /**
     * Simulates {@code pkill -9 incumbent}. Both processes are frozen with SIGSTOP first, so that neither can react
     * when the other is killed.
     */
    @Test
    @Extended
    void programDiesWhenIncumbentAndSupervisorAreKilled() throws Exception {
        try (var program = start("trap 'echo armed' USR1;"
                        + " setsid \"$SH\" -c 'echo began; read -r never <>\"$FOLDER/fifo\"' & while :; do wait; done")
                .awaitOutput("began")) {
            program.sendCommand(-700);
            program.sendCommand(SIGUSR1);
            var supervisor = program.awaitOutput("armed").supervisor();
            signal("STOP", program.incumbent());
            signal("STOP", supervisor);
            program.incumbent().destroyForcibly();
            supervisor.destroyForcibly();
            program.awaitNoProcesses();
        }
    }

    @Test
    @Extended
    void mainGroupDiesWithBothProcessesBeforeTheFirstRenewal() throws Exception {
        try (var program = start("trap 'echo spawned' USR1;"
                        + " (echo began; read -r never <>\"$FOLDER/fifo\") & while :; do wait; done")
                .awaitOutput("began")) {
            program.sendCommand(SIGUSR1); // The supervisor forwards it only once the spawn is complete.
            var supervisor = program.awaitOutput("spawned").supervisor();
            signal("STOP", program.incumbent());
            supervisor.destroyForcibly();
            program.incumbent().destroyForcibly();
            program.awaitNoProcesses();
        }
    }

    @Test
    @Extended
    void enforcesDeadlineWhileIncumbentAndSupervisorAreFrozen() throws Exception {
        try (var program = start(Duration.ofSeconds(6), LONG_TIMEOUT, IGNORES_SIGTERM)) {
            program.renewUntilOutput("child", 6);
            signal("STOP", program.incumbent());
            signal("STOP", program.supervisor());
            program.awaitNoProcesses();
        }
    }

    @Test
    @Extended
    void doesNotStartProgramAfterDeadline() throws Exception {
        try (var program = SupervisedProgram.start(directory, Duration.ZERO, LONG_TIMEOUT, "echo began")) {
            assertThat(program.awaitExitStatus()).isEqualTo(SupervisedProgram.EXPIRED);
            assertThat(program.output()).isEmpty();
        }
    }

    @Test
    @Extended
    void killsProgramOnRequestWhileSupervisorIsFrozen() throws Exception {
        try (var program = start(IGNORES_SIGTERM).awaitOutput("child")) {
            signal("STOP", program.supervisor());

            program.sendCommand(0);

            assertThat(program.awaitExitStatus()).isEqualTo(137);
        }
    }

    /** A service manager sends these OS signals to every process of a service, including the supervisor. */
    @Test
    @Extended
    void supervisorIgnoresDirectSignals() throws Exception {
        try (var program = start("trap 'exit 4' USR1; echo began; while :; do sleep 0.1; done")
                .awaitOutput("began")) {
            for (var name : List.of("TERM", "INT", "HUP", "QUIT", "USR1")) {
                signal(name, program.supervisor());
            }
            program.sendCommand(SIGUSR1);

            assertThat(program.awaitExitStatus()).isEqualTo(4);
        }
    }

    /** Arguments and environment variables must be passed byte for byte, regardless of the host's locale. */
    @Test
    @Extended
    void programInheritsArgumentsEnvironmentAndLimits() throws Exception {
        var wrapper = List.of("sh", "-c", """
                ulimit -S -n 100; export LC_ALL=C INCUMBENT_DATABASE_PASSWORD=x dot="$(printf '\\374')"
                "$@" "$(printf '\\303\\274\\377')"
                exit $?
                """, "sh");
        var script = """
                printf '%s %s' "$0" "$dot" | od -An -tx1
                echo "files $(ulimit -S -n) password $INCUMBENT_DATABASE_PASSWORD."
                """;
        try (var program = SupervisedProgram.start(directory, wrapper, LONG_TIMEOUT, LONG_TIMEOUT, script)) {
            program.awaitExitStatus();

            assertThat(program.output()).contains("c3 bc ff 20 fc", "files 100 password .");
        }
    }

    /** The supervisor must be able to kill the program without creating a process or thread. */
    @Test
    @Extended
    @NeedsRoot
    void killsProgramWhenProcessLimitIsExhausted() throws Exception {
        var wrapper = List.of("setpriv", "--reuid=54321", "--regid=54321", "--clear-groups", "prlimit", "--nproc=150");
        var script = """
                trap '' TERM; fill() { "$SH" -c 'read -r never <>"$FOLDER/fifo"' & fill; }
                mkfifo "$FOLDER/fifo"; echo began; fill""";
        try (var program = SupervisedProgram.start(directory, wrapper, LONG_TIMEOUT, Duration.ofMillis(100), script)) {
            program.awaitOutput("fork");

            program.incumbent().destroyForcibly();

            program.awaitNoProcesses();
        }
    }

    @Test
    @Extended
    @NeedsRoot
    void killsProcessRunningAsAnotherUser() throws Exception {
        try (var program = start("""
                setpriv --reuid=54321 --clear-groups setsid env -i "$SH" \
                -c 'trap "" TERM; echo began; while :; do :; done' &
                wait""").awaitOutput("began")) {
            program.sendCommand(0);

            program.awaitExitStatus();
            assertThat(program.runningPids()).isEmpty();
        }
    }

    /** The wrapper uses {@code exec}, as systemd does, so no parent process has the same settings. */
    @Test
    void programInheritsLimitUmaskAndIgnoredSignals() throws Exception {
        var wrapper = List.of("sh", "-c", "ulimit -S -n 200; umask 027; trap '' HUP; exec \"$@\"", "sh");
        // Bash ignores SIGQUIT itself, so the shell replaces itself first.
        var script = "kill -HUP $$; echo \"files $(ulimit -S -n) umask $(umask)\"; exec kill -QUIT $$";
        try (var program = SupervisedProgram.start(directory, wrapper, LONG_TIMEOUT, LONG_TIMEOUT, script)) {
            assertThat(program.awaitExitStatus()).isEqualTo(128 + SIGQUIT);
            assertThat(program.output()).contains("files 200 umask 0027");
        }
    }

    @Test
    @Extended
    void reportsProcessGroupsBeyondLimitOfKillSwitch() throws Exception {
        var wrapper = List.of("sh", "-c", "ulimit -n 100; exec \"$@\"", "sh");
        var script = """
                mkfifo "$FOLDER/fifo"
                for i in $(seq 40); do setsid "$SH" -c 'echo group; read -r never <>"$FOLDER/fifo"' & done
                wait""";
        try (var program = SupervisedProgram.start(directory, wrapper, LONG_TIMEOUT, LONG_TIMEOUT, script)) {
            program.awaitOutput("group\n".repeat(40)).sendCommand(-700);

            program.awaitOutput(" 34 ");
        }
    }

    /** Incumbent runs as an ordinary user, and the program switches to another one, as it would with sudo. */
    @Test
    @Extended
    @NeedsRoot
    void givesUpOnProcessThatCannotBeKilled() throws Exception {
        var wrapper = List.of("setpriv", "--reuid=54323", "--regid=54323", "--clear-groups");
        SupervisedProgram.installSetpriv(directory, 54324);
        var script = """
                mkfifo -m 666 "$FOLDER/fifo"
                exec "$FOLDER/setpriv" --reuid=54324 "$SH" -c 'echo began; read -r never <>"$FOLDER/fifo"'
                """;
        try (var program = SupervisedProgram.start(directory, wrapper, LONG_TIMEOUT, LONG_TIMEOUT, script)) {
            var survivor = program.awaitOutput("began")
                    .supervisor()
                    .children()
                    .findFirst()
                    .orElseThrow();
            try {
                program.sendCommand(0);

                assertThat(program.awaitExitStatus()).isEqualTo(SupervisedProgram.GAVE_UP);
                assertThat(program.output())
                        .containsPattern("incumbent: .*" + survivor.pid())
                        .containsPattern("exiting because .*" + survivor.pid());
            } finally {
                survivor.destroyForcibly();
            }
        }
    }

    private static void signal(String name, ProcessHandle process) throws Exception {
        new ProcessBuilder("kill", "-s", name, Long.toString(process.pid()))
                .start()
                .waitFor();
    }
}
