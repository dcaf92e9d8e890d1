package io.incumbent.run.supervisor;

import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.os.Processes;
import io.incumbent.run.options.ProgramOptions;
import io.incumbent.run.process.Launch;
import io.incumbent.run.process.PortableLayout;
import io.incumbent.run.process.StandardInput;
import io.incumbent.run.protocol.Event.Message;
import io.incumbent.run.protocol.KillMode;
import io.incumbent.run.protocol.Supervision;
import io.quarkus.runtime.ImageMode;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A single run of the program, under its own {@link Supervisor} process. */
public final class ProgramProcess {

    /** How long {@link #killAndWait()} waits if the supervisor has already used up {@link Supervision#KILL_TIMEOUT}. */
    private static final Duration FINAL_KILL_TIMEOUT = Duration.ofSeconds(1);

    /** These options minimize the memory footprint. The supervisor does very little work, so speed does not matter. */
    private static final List<String> SUPERVISOR_JVM_OPTIONS = List.of(
            "-Xint",
            "-Xmx8m",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-XX:-MaxFDLimit",
            "-XX:+ExitOnOutOfMemoryError",
            "--enable-native-access=ALL-UNNAMED");

    /** A new deadline is sent only if it extends the previous one by at least this much. */
    private static final long MIN_DEADLINE_STEP_NANOS = 100_000_000;

    private final Process supervisor;
    private final Orphans orphans;
    private final SupervisorPipes pipes;
    private final boolean inheritsInput;
    private long lastSentDeadline;
    private boolean killRequested;
    private boolean hadOrphans;

    private ProgramProcess(Process supervisor, SupervisorPipes pipes, boolean inheritsInput) {
        this.supervisor = supervisor;
        this.orphans = new Orphans(supervisor.info().startInstant().orElse(Instant.MAX));
        this.pipes = pipes;
        this.inheritsInput = inheritsInput;
        var _ = supervisor.onExit().thenRun(pipes::close);
    }

    /** Starts the supervisor ahead of time, so that its startup does not delay the program. */
    public static ProgramProcess prepare(ProgramOptions options) throws IOException {
        var builder = new ProcessBuilder()
                .inheritIO()
                .redirectInput(StandardInput.capture().redirect(options.inheritsInput()));
        var directory = options.directory();
        if (directory.path().isPresent()) {
            // A JVM cannot start in a deleted directory, which that of this process may be after a deployment.
            builder.directory(directory.asFile().orElse(new File("/")));
        }
        return prepare(builder, options.stopTimeout(), options.once(), options.killMode(), options.inheritsInput());
    }

    /** Starts the supervisor for a job whose standard streams are {@link #input} and {@link #output}. */
    public static ProgramProcess prepareCapturing(Duration stopTimeout) throws IOException {
        var builder = new ProcessBuilder().redirectErrorStream(true).directory(new File("/"));
        return prepare(builder, stopTimeout, /* once= */ true, KillMode.CONTROL_GROUP, /* inheritsInput= */ false);
    }

    private static ProgramProcess prepare(
            ProcessBuilder builder, Duration stopTimeout, boolean once, KillMode killMode, boolean inheritsInput)
            throws IOException {
        var command = new ArrayList<String>();
        // This path refers to the running executable, even if the file has been replaced.
        command.add("/proc/" + ProcessHandle.current().pid() + "/exe");
        if (ImageMode.current() == ImageMode.NATIVE_RUN) {
            PortableLayout.current().ifPresent(copy -> command.addAll(copy.loaderArguments()));
            command.add(Supervisor.MODE_ARGUMENT);
        } else {
            command.addAll(SUPERVISOR_JVM_OPTIONS);
            command.addAll(List.of("-cp", classPath(), Supervisor.class.getName()));
        }
        var pipes = new SupervisorPipes();
        command.addAll(new Supervisor.Arguments(pipes.address(), stopTimeout, once, killMode).encode());
        builder.environment().keySet().retainAll(Set.of("LD_LIBRARY_PATH", "LANG", "LC_ALL", "LC_CTYPE"));
        try {
            return new ProgramProcess(Orphans.startSupervisor(builder.command(command)), pipes, inheritsInput);
        } catch (IOException e) {
            pipes.close();
            throw e;
        }
    }

    private static String classPath() {
        try {
            var source = Supervisor.class.getProtectionDomain().getCodeSource();
            return Path.of(source.getLocation().toURI()).toString();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Starts the program with an initial deadline (see {@link #extendDeadline}). */
    public synchronized void start(Launch launch, long deadline) throws IOException {
        Processes.becomeSubreaper(); // If the supervisor is killed, its children are reparented to this process.
        lastSentDeadline = deadline;
        resumeSupervisor();
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        ControlPipe.write(new Message.Start(deadline), out);
        launch.write(out);
        pipes.send(bytes.toByteArray());
        if (inheritsInput) {
            StandardInput.capture().relayTerminal(supervisor.getOutputStream());
        }
    }

    /** Lets the program run until a future time on the {@link Kernel#now} clock. */
    public void extendDeadline(long deadline) {
        if (!killRequested && deadline - lastSentDeadline >= MIN_DEADLINE_STEP_NANOS) {
            lastSentDeadline = deadline;
            send(new Message.ExtendDeadline(deadline));
        }
    }

    public OutputStream input() {
        return supervisor.getOutputStream();
    }

    /** Returns the job's standard output and standard error, which include the supervisor's warnings. */
    public InputStream output() {
        return supervisor.getInputStream();
    }

    public void terminate() {
        signal(Kernel.SIGTERM);
    }

    /** Sends an OS signal. SIGTERM stops the program, and any other signal goes to its main process. */
    public void signal(int number) {
        send(number == Kernel.SIGTERM ? new Message.Terminate() : new Message.Signal(number));
    }

    /**
     * Tells the supervisor to send SIGKILL to all of the program's processes. A second call kills the supervisor
     * itself, in case it is suspended or unresponsive.
     */
    public void kill() {
        if (killRequested) {
            killSupervisor();
        }
        killRequested = true;
        send(new Message.Kill());
    }

    /** Unlike {@link Process#destroyForcibly}, this does not discard output that has yet to be read. */
    private void killSupervisor() {
        var _ = supervisor.toHandle().destroyForcibly();
    }

    /** Returns whether a job's first process could not be created. The supervisor must have exited. */
    public boolean hasFailedToStart() {
        return !hasJobFinished() && supervisor.exitValue() == Supervision.EXIT_SPAWN_FAILED;
    }

    /** Returns whether the program was killed because its deadline passed. The supervisor must have exited. */
    public boolean wasKilledAtDeadline() {
        return supervisor.exitValue() == Supervision.EXIT_DEADLINE_EXPIRED;
    }

    /** Returns whether the deadline passed before any process was created. The supervisor must have exited. */
    public boolean wasNeverStarted() {
        return pipes.notStarted();
    }

    /** Returns whether a job's first process exited before any attempt to stop it. The supervisor must have exited. */
    public boolean hasJobFinished() {
        return pipes.jobExitCode().isPresent();
    }

    /** Returns whether processes that outlived a job's first process were stopped. Call {@link #killAndWait} first. */
    public boolean wereLeftoversKilled() {
        return pipes.leftoversKilled() || (hadOrphans && hasJobFinished());
    }

    public long supervisorPid() {
        return supervisor.pid();
    }

    public boolean isAlive() {
        return supervisor.isAlive();
    }

    public CompletionStage<?> onExit() {
        return supervisor.onExit();
    }

    /**
     * Kills any remaining processes of the program, and waits until all of them are gone. This also works if the
     * supervisor was killed, because its children are reparented to this process.
     *
     * <p>If processes remain after {@link Supervision#KILL_TIMEOUT}, Incumbent logs their IDs and exits with code 70.
     * This method then never returns, so that the caller cannot release leadership as if the program had stopped.
     *
     * @return the program's exit code, or 128 + n if it was killed by OS signal n
     */
    public int killAndWait() throws InterruptedException {
        return killAndWait(Loops::halt);
    }

    /** Like {@link #killAndWait()}, with a custom way to exit the process for a given reason. */
    int killAndWait(Consumer<String> exitProcess) throws InterruptedException {
        boolean supervisorGaveUp = !supervisor.isAlive() && supervisor.exitValue() == Supervision.EXIT_SURVIVORS;
        var timeout = supervisorGaveUp ? FINAL_KILL_TIMEOUT : Supervision.KILL_TIMEOUT;
        killSupervisor();
        // Add up the delays instead of reading a clock, so that time spent suspended does not count.
        long waited = 0;
        while (true) {
            long delay = Supervision.killRetryDelay(waited);
            boolean exited = supervisor.waitFor(Duration.ofNanos(delay));
            if (exited && !killOrphans()) {
                return pipes.jobExitCode().orElse(supervisor.exitValue());
            }
            if (waited >= timeout.toNanos()) {
                var reason = orphans.describeSurvivors();
                exitProcess.accept(reason);
                throw new IllegalStateException(reason);
            }
            if (!supervisor.isAlive()) { // Once the supervisor has exited, waitFor no longer provides the delay.
                Thread.sleep(Duration.ofNanos(delay));
            }
            waited += delay;
        }
    }

    /** Kills and reaps the processes that the supervisor has left behind, and returns whether there were any. */
    private boolean killOrphans() {
        if (hasJobFinished() && supervisor.exitValue() == 0) {
            return false; // The supervisor has outlived the job's processes, which saves a costly search.
        }
        boolean found = orphans.kill();
        hadOrphans |= found;
        return found || Orphans.areHidden();
    }

    /** Resumes the supervisor in case it is suspended, because the pipe would otherwise fill up and block. */
    private void resumeSupervisor() {
        if (supervisor.isAlive()) {
            var _ = Processes.signal(supervisor.pid(), Kernel.SIGCONT); // This fails only if it has just exited.
        }
    }

    private synchronized void send(Message message) {
        resumeSupervisor();
        try {
            var bytes = new ByteArrayOutputStream();
            ControlPipe.write(message, new DataOutputStream(bytes));
            pipes.send(bytes.toByteArray());
        } catch (IOException _) {
            // The supervisor has exited, which the program loop detects and handles.
        }
    }
}
