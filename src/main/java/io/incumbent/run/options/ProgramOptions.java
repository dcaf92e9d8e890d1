package io.incumbent.run.options;

import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.probe.Probe;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import io.incumbent.run.lifecycle.ProgramPolicy.RestartMode;
import io.incumbent.run.process.Launch;
import io.incumbent.run.process.ProgramDirectory;
import io.incumbent.run.process.StandardInput;
import io.incumbent.run.protocol.KillMode;
import io.quarkus.runtime.ImageMode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The arguments of {@code incumbent run}.
 *
 * @param job the options of {@code --once}, or empty if the program is a daemon
 * @param passSettings whether to keep Incumbent's settings in the program's environment
 */
public record ProgramOptions(
        List<String> command,
        Optional<Duration> explicitStopTimeout,
        KillMode killMode,
        RestartMode restart,
        boolean http,
        Optional<JobOptions> job,
        boolean passSettings,
        DaemonOptions daemon) {

    public static final Duration DEFAULT_STOP_TIMEOUT = Duration.ofSeconds(10);

    public static ProgramOptions of(List<String> command) {
        return new ProgramOptions(
                command,
                Optional.empty(),
                KillMode.CONTROL_GROUP,
                RestartMode.NEVER,
                /* http= */ false,
                Optional.empty(),
                /* passSettings= */ false,
                DaemonOptions.DEFAULT);
    }

    /** Returns how long the program has to exit after SIGTERM. */
    public Duration stopTimeout() {
        return explicitStopTimeout.orElse(DEFAULT_STOP_TIMEOUT);
    }

    public boolean once() {
        return job.isPresent();
    }

    public boolean inheritsInput() {
        return job.filter(JobOptions::stdin).isPresent();
    }

    /** Replaces the command, which the JVM has decoded, with its original form from {@link #rawArguments}. */
    public ProgramOptions withRawCommand(List<String> rawArguments) {
        var rawCommand = rawArguments.subList(rawArguments.size() - command.size(), rawArguments.size());
        return new ProgramOptions(rawCommand, explicitStopTimeout, killMode, restart, http, job, passSettings, daemon);
    }

    /**
     * Verifies that the command can be started, so that a problem is reported at startup rather than during a failover.
     *
     * @throws CommandLineException if the command cannot be started
     */
    public void validate() {
        var _ = StandardInput.capture(); // The first call must precede the opening of any file.
        var _ = launch(Map.of());
    }

    public ProgramDirectory directory() {
        return ProgramDirectory.capture(command.getFirst());
    }

    /** Prepares a launch that adds the given variables to the environment of this process. */
    public Launch launch(Map<String, String> variables) {
        return Launch.of(command, variables, passSettings);
    }

    /**
     * Returns the raw, undecoded arguments of this process, starting with {@code run} (see {@link Launch}). They are
     * read from the kernel, because a native binary passes only {@code run} itself to {@code main} (see
     * {@code ProgramArgumentsInNativeImage}).
     */
    public static List<String> rawArguments(String... mainArguments) {
        var words = Kernel.readProcSelf("cmdline", StandardCharsets.ISO_8859_1);
        boolean isNative = ImageMode.current() == ImageMode.NATIVE_RUN;
        int start = isNative ? words.indexOf("run") : words.size() - mainArguments.length;
        return words.subList(start, words.size());
    }

    /** The options of a long-running program. A shell runs the health command, and each probe is a JSON text. */
    public record DaemonOptions(ExitZero exitZero, Optional<String> healthCommand, Map<Probe.Kind, String> probes) {

        public static final DaemonOptions DEFAULT = new DaemonOptions(ExitZero.EXPECTED, Optional.empty(), Map.of());
    }
}
