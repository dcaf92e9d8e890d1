package io.incumbent.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.JvmOnly;
import io.incumbent.stores.NeedsProcesses;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Recording;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@JvmOnly("It starts a test class that installs the signal handlers")
class ProgramSignalsTest {

    /** A standby process that prints each signal passed to its handler. */
    static final class Standby {

        private Standby() {}

        public static void main(String... arguments) throws InterruptedException {
            new ProgramSignals(signal -> {
                        System.out.println("signal " + signal);
                        return false;
                    })
                    .install();
            System.out.println("ready");
            Thread.sleep(Duration.ofMinutes(10));
        }
    }

    /**
     * logrotate sends SIGHUP on every host, and a container runtime sends SIGWINCH or SIGQUIT if the image inherits the
     * STOPSIGNAL of a web server.
     */
    @ParameterizedTest
    @CsvSource({"WINCH, 28", "QUIT, 3"})
    void standbySurvivesForwardedSignalsAndExitsOnStopSignal(String stopSignal, int number) throws Exception {
        var standby = new ProcessBuilder(List.of(
                        "env",
                        "--default-signal=HUP", // The tests may run under nohup, which ignores SIGHUP.
                        "setsid", // Detach from the terminal, where SIGWINCH means a window resize.
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Standby.class.getName()))
                .start();
        try (var output = standby.inputReader()) {
            assertThat(output.readLine()).isEqualTo("ready");

            signal("HUP", standby);
            assertThat(output.readLine()).isEqualTo("signal 1");
            signal("USR2", standby);
            assertThat(output.readLine()).isEqualTo("signal 12");
            signal(stopSignal, standby);

            assertThat(standby.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(standby.exitValue()).isEqualTo(128 + number);
            assertThat(output.readLine()).as("no thread dump is printed").isNull();
        } finally {
            standby.destroyForcibly();
        }
    }

    /** Keeps a thread busy while the flight recorder samples it, and then waits for a signal from the test. */
    static final class ProfiledLeader {

        private ProfiledLeader() {}

        public static void main(String... arguments) throws Exception {
            var signals = new ProgramSignals(signal -> {
                System.out.println("signal " + signal);
                return true;
            });
            boolean recordFirst = Boolean.parseBoolean(arguments[0]);
            if (!recordFirst) {
                signals.install();
            }
            try (var recording = new Recording()) {
                recording.enable("jdk.ExecutionSample").withPeriod(Duration.ofMillis(10));
                recording.start();
                if (recordFirst) {
                    signals.install();
                }
                long end = System.nanoTime() + Duration.ofMillis(300).toNanos();
                while (System.nanoTime() - end < 0) {
                    Thread.onSpinWait();
                }
                System.out.println("ready");
                Thread.sleep(Duration.ofMinutes(10));
            }
        }
    }

    /** By default, HotSpot suspends threads with SIGUSR2. {@code _JAVA_SR_SIGNUM} makes it use another signal. */
    @ParameterizedTest
    @CsvSource({"true, 12, USR1, 10", "false, 12, USR1, 10", "true, 40, USR2, 12"})
    @Extended
    void flightRecorderSignalsAreNotForwarded(
            boolean recordFirst, int suspendSignal, String signal, int number, @TempDir Path directory)
            throws Exception {
        var leader = new ProcessBuilder(List.of(
                        "env",
                        "_JAVA_SR_SIGNUM=" + suspendSignal,
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        System.getProperty("java.class.path"),
                        ProfiledLeader.class.getName(),
                        Boolean.toString(recordFirst)))
                .redirectError(Redirect.DISCARD)
                .start();
        try (var output = leader.inputReader()) {
            assertThat(output.readLine()).isEqualTo("ready");

            signal(signal, leader);

            assertThat(output.readLine()).isEqualTo("signal " + number);
        } finally {
            leader.destroyForcibly().waitFor();
        }
    }

    private static void signal(String name, Process process) throws Exception {
        new ProcessBuilder("kill", "-s", name, Long.toString(process.pid()))
                .start()
                .waitFor();
    }
}
