package io.incumbent.demo;

import static io.incumbent.demo.TerminalOutput.seconds;

import io.incumbent.demo.TerminalOutput.Tone;
import io.incumbent.platform.time.Deadline;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.LeadershipClient;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the interactive demo. It starts the stores and the instances, reports leadership changes as they happen, and
 * cleans up on exit.
 */
public final class Demo {

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(500);
    /** How long to wait for pending deliveries before printing a message about the wait. */
    private static final Duration WAIT_MESSAGE_DELAY = Duration.ofMillis(500);

    private static final Duration FINAL_DELIVERY_TIMEOUT = Duration.ofSeconds(5);
    /** The default claim lease. If a leader is killed, its signals are not redelivered until its claims expire. */
    private static final Duration CLAIM_LEASE = Duration.ofSeconds(15);

    private final DemoOptions options;
    private final DemoProcesses processes;
    private final TerminalOutput output;
    private final LeadershipClient client = new LeadershipClient(REQUEST_TIMEOUT);
    private final DemoLoop loop;
    private final HttpReceiver target;
    private final SignalTraffic traffic;
    private final DatabaseOutage outage;

    private Demo(DemoOptions options, DemoProcesses processes, TerminalOutput output) throws IOException {
        this.options = options;
        this.processes = processes;
        this.output = output;
        this.loop = new DemoLoop(processes, new LeadershipPoller(client), output);
        this.target = startTarget(options.ports().target());
        this.traffic = new SignalTraffic(processes, output, target);
        this.outage = new DatabaseOutage(processes, loop.tracker(), output, options);
    }

    /** Starts a mock delivery target that deduplicates by idempotency key and records the requests it receives. */
    private static HttpReceiver startTarget(int port) throws IOException {
        var target = HttpReceiver.start(port);
        target.respondWith(request -> {
            if (request.header("idempotency-key").isEmpty()
                    || request.header("incumbent-term").isEmpty()) {
                return Reply.status(400);
            }
            target.markProcessed(request);
            return Reply.status(204);
        });
        return target;
    }

    public static void main(String[] args) {
        // Like the main program, use the root locale so that localized digits never appear in URLs or SQL.
        Locale.setDefault(Locale.ROOT);
        var output = TerminalOutput.ofTerminal(System.getenv());
        var exitRequested = new AtomicBoolean();
        int code;
        try {
            code = run(output, exitRequested);
        } catch (DemoException e) {
            output.line(Tone.BAD, e.userMessage());
            code = e.exitCode();
        } catch (IOException e) {
            output.line(Tone.BAD, "The demo cannot continue: " + e.getMessage());
            code = DemoException.FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            code = DemoException.FAILED;
        }
        exitRequested.set(true);
        System.exit(code);
    }

    private static int run(TerminalOutput output, AtomicBoolean exitRequested)
            throws DemoException, IOException, InterruptedException {
        var options = DemoOptions.from(System.getenv());
        options.ports().requireFree(options.instances());
        var jar = Path.of(System.getProperty("incumbent.jar", "target/quarkus-app/quarkus-run.jar"));
        if (!Files.isRegularFile(jar)) {
            throw new DemoException(
                    DemoException.FAILED, "%s was not found. Run `make demo` to build it.".formatted(jar));
        }
        var logs = Path.of(System.getProperty("demo.logs", "target/demo-logs"));
        var processes = new DemoProcesses(
                options,
                jar.toAbsolutePath(),
                ProcessGroup.named("incumbent-demo"),
                new DemoLogs(logs.toAbsolutePath()));
        var demo = new Demo(options, processes, output);
        // All cleanup happens in this hook, which covers a normal exit, Ctrl-C, SIGTERM and a closed terminal.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> demo.shutDown(exitRequested.get()), "stop"));
        return demo.run();
    }

    private int run() throws DemoException, IOException, InterruptedException {
        output.line("Temporary files (removed on exit): " + processes.directory());
        output.line("Logs (kept until the next run):    " + processes.logs().directory());
        processes.open();
        output.line("Starting Redis on port %d ...".formatted(options.ports().redis()));
        processes.startRedis();
        output.line(
                "Starting PostgreSQL on port %d ...".formatted(options.ports().postgres()));
        processes.startPostgres();
        output.line("Starting %s on %s ...".formatted(describeCount(processes.size()), describePorts()));
        for (int number = 1; number <= processes.size(); number++) {
            loop.start(number);
        }
        awaitLeader();
        new Instructions(options, processes, output, client)
                .print(loop.tracker().leader());
        loop.enableKillHints();
        traffic.start();
        outage.start();
        monitorElection(options.duration().map(length -> Deadline.after(length, System.nanoTime())));
        traffic.close();
        outage.close();
        boolean allDelivered = awaitDeliveries(options.ttl().plus(CLAIM_LEASE).plus(FINAL_DELIVERY_TIMEOUT));
        return loop.tracker().sawTwoLeaders() || !allDelivered ? DemoException.FAILED : 0;
    }

    private boolean awaitDeliveries(Duration timeout) {
        if (traffic.awaitAllDelivered(WAIT_MESSAGE_DELAY)) {
            return true;
        }
        output.printFinal("Waiting up to %s for %d accepted signals to be delivered ..."
                .formatted(seconds(timeout), traffic.undeliveredCount()));
        return traffic.awaitAllDelivered(timeout);
    }

    private static String describeCount(int instances) {
        return instances == 1 ? "1 instance" : instances + " instances";
    }

    private String describePorts() {
        int first = options.ports().http(1);
        int last = options.ports().http(options.instances());
        return first == last ? "port " + first : "ports %d to %d".formatted(first, last);
    }

    private void awaitLeader() throws DemoException, IOException, InterruptedException {
        var deadline = Deadline.after(STARTUP_TIMEOUT, System.nanoTime());
        while (!loop.allStarted() || loop.tracker().leader().isEmpty()) {
            loop.runOnce();
            var failed = loop.findFailedInstance();
            if (failed.isPresent()) {
                throw new DemoException(
                        DemoException.FAILED,
                        "Instance %d failed to start. Last lines of its log:\n%s"
                                .formatted(
                                        failed.get(),
                                        processes.instance(failed.get()).logTail(20)));
            }
            if (deadline.hasPassed(System.nanoTime())) {
                throw new DemoException(
                        DemoException.FAILED,
                        "No leader was elected within %s. Last log lines of instance 1:\n%s"
                                .formatted(
                                        seconds(STARTUP_TIMEOUT),
                                        processes.instance(1).logTail(20)));
            }
        }
    }

    private void monitorElection(Optional<Deadline> end) throws IOException, InterruptedException {
        while (!output.isClosed()
                && end.filter(deadline -> deadline.hasPassed(System.nanoTime())).isEmpty()) {
            loop.runOnce();
        }
    }

    /**
     * Prints the summary and stops all processes. Runs once, in the shutdown hook.
     *
     * @param exitRequested true if the demo called {@link System#exit} itself. False if an OS signal such as Ctrl-C
     *     stopped it; the exit code is then nonzero only if two leaders were observed.
     */
    private void shutDown(boolean exitRequested) {
        output.mute();
        output.printFinal("");
        traffic.close();
        outage.close();
        if (!exitRequested) {
            awaitDeliveries(FINAL_DELIVERY_TIMEOUT);
        }
        stop();
        if (!exitRequested) {
            Runtime.getRuntime().halt(loop.tracker().sawTwoLeaders() ? DemoException.FAILED : 0);
        }
    }

    private void stop() {
        new Summary(processes, output, client).print(loop.tracker(), traffic);
        try {
            processes.stop();
            target.close();
            client.close();
            options.ports().requireFree(options.instances());
            output.printFinal(
                    "Stopped: all processes have exited, all ports are free, and all temporary files are removed.");
        } catch (IOException | DemoException e) {
            output.printFinal("Cleanup was incomplete: " + e.getMessage());
        }
    }
}
