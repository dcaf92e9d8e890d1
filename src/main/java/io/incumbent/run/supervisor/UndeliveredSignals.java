package io.incumbent.run.supervisor;

import io.incumbent.platform.os.Kernel;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reports the OS signals that the supervisor is not permitted to send. Each OS signal is reported only once per run of
 * the program, because SIGKILL is retried many times a second. This class is not thread-safe.
 */
final class UndeliveredSignals {

    private static final Map<Integer, String> NAMES =
            Map.of(1, "SIGHUP", Kernel.SIGKILL, "SIGKILL", 10, "SIGUSR1", 12, "SIGUSR2", Kernel.SIGTERM, "SIGTERM");

    private final Consumer<String> warnings;
    private final Set<Integer> reported = new HashSet<>();

    UndeliveredSignals(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /**
     * Warns if any of the processes is still running, because then only missing permission can explain the failure.
     *
     * @param failed the processes to which the signal could not be sent
     */
    void report(int signal, List<ProcessHandle> failed) {
        if (failed.isEmpty() || reported.contains(signal)) {
            return;
        }
        var running = failed.stream().filter(UndeliveredSignals::isRunning).toList();
        if (!running.isEmpty()) {
            reported.add(signal);
            warnings.accept("cannot send " + NAMES.getOrDefault(signal, "OS signal " + signal)
                    + " to the program (PID " + ProcessTree.pidsOf(running.stream())
                    + "): operation not permitted. The program has probably changed its user. Run both as the same"
                    + " user, or give Incumbent the CAP_KILL capability (in Kubernetes, add KILL to"
                    + " securityContext.capabilities.add).");
        }
    }

    /** Unlike {@link ProcessHandle#isAlive}, this excludes a process that has exited but has not been reaped. */
    private static boolean isRunning(ProcessHandle process) {
        try (var file = new FileInputStream("/proc/" + process.pid() + "/stat")) {
            var stat = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
            int nameEnd = stat.lastIndexOf(") "); // The state follows the command name. Z is zombie, and X is dead.
            return !stat.startsWith(") Z", nameEnd) && !stat.startsWith(") X", nameEnd) && process.isAlive();
        } catch (IOException _) {
            return false;
        }
    }
}
