package io.incumbent.process.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OutageSettings;
import io.incumbent.process.StoreProxies;
import io.incumbent.process.sessions.WorkAudit;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.RunningExecutables;
import io.incumbent.stores.TcpProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Runs three {@code incumbent run} instances and injects faults into the one whose program is running. The program
 * records when it ran, so that overlapping runs can be detected.
 */
final class RunChaos implements AutoCloseable {

    private static final int INSTANCES = 3;
    private static final int BUSY_PROCESSES = 6;
    private static final int KILL_ATTEMPTS = 5;
    private static final int EXIT_TIMEOUT_SECONDS = 30;

    private static final String CAPABILITIES = "+setuid,+setgid,+kill,+dac_override";

    /**
     * A command prefix that drops root privileges, because process limits do not apply to root. The unprivileged user
     * keeps the capabilities to switch to other users and to kill their processes.
     */
    private static final List<String> DROP_PRIVILEGES_PREFIX = System.getProperty("user.name")
                    .equals("root")
            ? List.of("setpriv", "--reuid=54322", "--inh-caps=" + CAPABILITIES, "--ambient-caps=" + CAPABILITIES)
            : List.of();

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    static final OutageSettings OUTAGE = OutageSettings.selectedOr(OutageSettings.STEP_DOWN);

    /** Riding through needs time for the consent after a failed renewal. */
    private static final Duration TTL = Duration.ofSeconds(OUTAGE.ridesThroughPostgres() ? 3 : 2);

    private static final Map<String, String> TIMING = Map.of(
            "INCUMBENT_ELECTION_TTL", TTL.toString(),
            "INCUMBENT_ELECTION_RENEW_INTERVAL", "500ms",
            "INCUMBENT_ELECTION_MARGIN", "400ms",
            "INCUMBENT_ELECTION_CALL_TIMEOUT", "500ms",
            "INCUMBENT_ELECTION_DRAIN_TIMEOUT", "1s");

    /**
     * The supervised program, which continuously records the system uptime while it runs. It ignores SIGTERM if the
     * term is a multiple of three. If the term is even, it daemonizes as a different user with a different environment.
     */
    private static final String PROGRAM = """
            if [ $((INCUMBENT_TERM % 2)) = 0 ] && [ -z "$DAEMON" ]; then
                [ "$(id -u)" != 54322 ] || as='setpriv --reuid=65534 --clear-groups'
                $as setsid env -i DAEMON=yes PATH="$PATH" RECORDS="$RECORDS" SLOT="$SLOT" \\
                  INCUMBENT_TERM="$INCUMBENT_TERM" "$1" "$0" "$1" &
                exit 0
            fi
            [ $((INCUMBENT_TERM % 3)) != 0 ] || trap '' TERM
            exec >"$RECORDS/$INCUMBENT_TERM.$SLOT.$$"
            while read -r up rest </proc/uptime; do
                echo "$up"
                sleep 0.01
            done
            """;

    private final Path records;
    private final Path shellDirectory;
    private final Path program;
    private final List<String> observedOverlaps = new CopyOnWriteArrayList<>();
    private final Thread watcher = Thread.ofPlatform().daemon().unstarted(this::watchForOverlaps);
    private final InstanceCluster cluster;
    private final List<StoreProxies> proxies;
    private final List<InstanceProcess> instances = new ArrayList<>();
    private int starts;
    private int survivedOutages;
    private ProgramRun latestRun = new ProgramRun(0, 0, 0, 0);

    RunChaos(PostgresServer postgres, RedisServer redis, Path records) throws IOException {
        this.records = makeWorldWritable(
                Files.createDirectory(makeWorldWritable(records).resolve("runs")));
        this.shellDirectory = Files.createDirectory(records.resolve("shells")).toRealPath();
        this.program = Files.writeString(records.resolve("program"), PROGRAM);
        var database = postgres.newDatabase();
        this.cluster = InstanceCluster.of(OUTAGE.addTo(TIMING), DROP_PRIVILEGES_PREFIX);
        this.proxies = Stream.generate(() -> new StoreProxies(postgres, database, redis))
                .limit(INSTANCES)
                .toList();
        for (int slot = 0; slot < INSTANCES; slot++) {
            instances.add(start(slot));
        }
        watcher.start();
        awaitNextRun();
    }

    private InstanceProcess start(int slot) throws IOException {
        var shell = RunningExecutables.copyShell(
                        makeWorldWritable(Files.createTempDirectory(shellDirectory, "instance-")))
                .toString();
        var settings = new HashMap<>(proxies.get(slot).environment);
        settings.put("SLOT", Integer.toString(slot));
        settings.put("RECORDS", records.toString());
        settings.put(
                "INCUMBENT_INSTANCE_RUNTIME_DIRECTORY",
                Files.createDirectories(records.resolveSibling("slot-" + slot)).toString());
        // A name inherits every injected failure, so a permanent one would soon delay each start by a minute.
        settings.put("INCUMBENT_INSTANCE_NAME", "slot%d-%d".formatted(slot, starts++ / (2 * INSTANCES)));
        return cluster.run(settings, "run", "--stop-timeout=300ms", "--", shell, program.toString(), shell);
    }

    private static Path makeWorldWritable(Path directory) throws IOException {
        return Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    }

    /**
     * Samples the process list to detect overlapping runs. Two programs that both appear in two consecutive samples
     * must have been running at the same time.
     */
    private void watchForOverlaps() {
        var previous = Set.<Path>of();
        while (!Thread.interrupted()) {
            var current = Set.copyOf(RunningExecutables.in(shellDirectory).values());
            var inBothSamples = previous.stream().filter(current::contains).toList();
            if (inBothSamples.size() > 1) {
                observedOverlaps.add(inBothSamples.toString());
            }
            previous = current;
            LockSupport.parkNanos(5_000_000);
        }
    }

    /** Injects a fault and returns the run that follows it. Only an outage lets it keep its term. */
    ProgramRun inject(RunFault fault) throws IOException, InterruptedException {
        int slot = latestRun.slot();
        var instance = instances.get(slot);
        double began = ProgramRun.now();
        switch (fault) {
            case KILL -> {
                instance.kill();
                instances.set(slot, start(slot));
                awaitNextRun();
            }
            case STOP -> {
                instance.stop();
                restartAfterExit(slot);
            }
            case KILL_SUPERVISOR ->
                killAndRestartAffectedInstance(
                        () -> ProcessHandle.of(instances.get(latestRun.slot()).pid())
                                .orElseThrow()
                                .children());
            case KILL_PROGRAM ->
                killAndRestartAffectedInstance(() -> RunningExecutables.in(shellDirectory).keySet().stream()
                        .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream()));
            case PROCESS_LIMIT -> {
                runForInstanceAndSupervisor(instance, "prlimit --nproc=1 --pid");
                partitionUntilReplaced(slot);
                instance.kill();
                instances.set(slot, start(slot));
            }
            case PAUSE, PAUSE_BOTH -> {
                instance.pause();
                if (fault == RunFault.PAUSE_BOTH) {
                    runForInstanceAndSupervisor(instance, "kill -s STOP");
                }
                try {
                    awaitNextRun();
                } finally {
                    instance.resume();
                }
            }
            case POSTGRES_OUTAGE, REDIS_OUTAGE -> {
                beginOutage(path -> fault == RunFault.REDIS_OUTAGE ? path.redis : path.postgres);
                proxies.forEach(slotProxies -> slotProxies.setPartitioned(false));
                double recovered = ProgramRun.now() + TTL.toSeconds();
                awaitRun(run -> run.to() > recovered);
                if (fault == RunFault.POSTGRES_OUTAGE && latestRun.from() <= began) {
                    survivedOutages++;
                }
            }
            case PARTIAL_RECOVERY, PARTITION_AFTER_OUTAGE -> {
                beginOutage(path -> path.postgres);
                proxies.get(slot).redis.setBlackhole(fault == RunFault.PARTITION_AFTER_OUTAGE);
                IntStream.range(0, INSTANCES)
                        .forEach(other -> proxies.get(other).postgres.setBlackhole(other == slot));
                awaitNextRun();
                proxies.get(slot).setPartitioned(false);
            }
            case PARTITION -> partitionUntilReplaced(slot);
            case PARTITION_UNDER_LOAD -> {
                var busyProcesses = new ArrayList<Process>();
                try {
                    for (int i = 0; i < BUSY_PROCESSES; i++) {
                        busyProcesses.add(
                                new ProcessBuilder("timeout", "60", "sh", "-c", "while :; do :; done").start());
                    }
                    partitionUntilReplaced(slot);
                } finally {
                    busyProcesses.forEach(Process::destroy);
                }
            }
        }
        instances.stream().filter(process -> !process.isAlive()).findAny().ifPresent(process -> {
            throw new AssertionError("An instance exited unexpectedly during " + fault + ":\n" + process.logTail(30));
        });
        return latestRun;
    }

    private static void runForInstanceAndSupervisor(InstanceProcess instance, String command)
            throws IOException, InterruptedException {
        var incumbent = ProcessHandle.of(instance.pid()).orElseThrow();
        for (var process :
                Stream.concat(Stream.of(incumbent), incumbent.children()).toList()) {
            var commandLine = new ArrayList<>(DROP_PRIVILEGES_PREFIX);
            commandLine.addAll(List.of("sh", "-c", command + " " + process.pid()));
            if (new ProcessBuilder(commandLine).start().waitFor() != 0 && process.isAlive()) {
                throw new IOException("failed: " + commandLine);
            }
        }
    }

    /**
     * Kills the given processes and restarts the instance that exits as a result. On a busy machine, leadership can
     * change just before the kill, which then hits a different instance or none at all. The kill is retried if no
     * instance exits.
     */
    private void killAndRestartAffectedInstance(Supplier<Stream<ProcessHandle>> victims) throws IOException {
        for (int attempt = 0; attempt < KILL_ATTEMPTS; attempt++) {
            latestRun = newestRun();
            victims.get().forEach(ProcessHandle::destroyForcibly);
            var exited = new CompletableFuture<Optional<Integer>>();
            IntStream.range(0, INSTANCES).forEach(slot -> {
                var _ = instances.get(slot).exit().thenRun(() -> exited.complete(Optional.of(slot)));
            });
            var slot = exited.completeOnTimeout(Optional.empty(), EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
            if (slot.isPresent()) {
                restartAfterExit(slot.get());
                return;
            }
        }
        throw new AssertionError("No instance exited after " + KILL_ATTEMPTS + " kills:\n" + cluster.logs());
    }

    private void restartAfterExit(int slot) throws IOException {
        instances
                .get(slot)
                .exit()
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        instances.set(slot, start(slot));
        awaitNextRun();
    }

    private void partitionUntilReplaced(int slot) {
        proxies.get(slot).setPartitioned(true);
        try {
            awaitNextRun();
        } finally {
            proxies.get(slot).setPartitioned(false);
        }
    }

    /** Partitions all instances from a store, and returns when its record of the leader has expired. */
    private void beginOutage(Function<StoreProxies, TcpProxy> store) throws InterruptedException {
        // A leader cannot ride through before it has polled the other instances.
        awaitRun(run -> run.to() - run.from() > 1);
        proxies.stream().map(store).forEach(proxy -> proxy.setBlackhole(true));
        Thread.sleep(TTL.multipliedBy(3).dividedBy(2));
    }

    private void awaitNextRun() {
        awaitRun(run -> run.term() > latestRun.term());
    }

    private void awaitRun(Predicate<ProgramRun> condition) {
        try {
            latestRun = Awaitility.await("the program runs again")
                    .atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(20))
                    .pollInSameThread()
                    .until(this::newestRun, condition);
        } catch (ConditionTimeoutException e) {
            var logTails =
                    instances.stream().map(process -> process.logTail(30)).collect(Collectors.joining("\n--\n"));
            throw new AssertionError(summary() + " after " + latestRun + "\n" + logTails, e);
        }
    }

    private ProgramRun newestRun() {
        return runFiles().stream()
                .filter(file -> ProgramRun.termOf(file) >= latestRun.term())
                .flatMap(file -> ProgramRun.of(file).stream())
                .max(Comparator.comparingLong(ProgramRun::term).thenComparingDouble(ProgramRun::from))
                .orElse(latestRun);
    }

    private List<Path> runFiles() {
        try (var files = Files.list(records)) {
            return files.toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void assertNoOverlap() {
        var spans = runFiles().stream()
                .flatMap(file -> ProgramRun.of(file).stream())
                .map(ProgramRun::span)
                .sorted(Comparator.comparingLong(WorkAudit.Span::from))
                .toList();
        assertThat(WorkAudit.violations(spans)).isEmpty();
        assertThat(observedOverlaps)
                .as("programs in the process list at the same time")
                .isEmpty();
    }

    /** Returns the number of {@link RunFault#POSTGRES_OUTAGE} faults that did not end the program. */
    int survivedOutages() {
        return survivedOutages;
    }

    String summary() {
        return "runs=" + runFiles().size() + " survivedOutages=" + survivedOutages;
    }

    @Override
    public void close() throws IOException {
        watcher.interrupt();
        cluster.close();
        proxies.forEach(StoreProxies::close);
    }
}
