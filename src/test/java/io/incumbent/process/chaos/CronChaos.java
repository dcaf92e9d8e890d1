package io.incumbent.process.chaos;

import io.incumbent.process.Faults;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.OutageSettings;
import io.incumbent.process.StoreProxies;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TestConnections;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/**
 * Acts as the cron daemon of three hosts that have the same two jobs, and injects faults. As with cron, ticks
 * overlap with slow invocations and with faults.
 *
 * <p>A short run shares the machine with other tests. It has one job, its ticks do not overlap, and its timeouts grow
 * if the machine is too busy to start the job.
 */
final class CronChaos implements AutoCloseable {

    /** The minimum number of ticks, or zero for a short run. */
    static final int TICKS = Integer.getInteger("incumbent.chaos.ticks", 0);

    static final boolean SHORT_RUN = TICKS == 0;
    static final List<String> JOBS = SHORT_RUN ? List.of("backup") : List.of("backup", "report");

    private static final OutageSettings OUTAGE = OutageSettings.selectedOr(OutageSettings.RECOMMENDED);

    /** A JVM needs much more CPU time to start than the native binary. All other times are relative to this one. */
    private static final Duration PERIOD =
            Duration.ofMillis(InstanceCluster.ON_JVM ? 12_000 : OUTAGE.ridesThroughPostgres() ? 3600 : 2400);

    /** The renew interval and the call timeout, in periods. Riding through needs time for the consent after both. */
    private static final double CALL_PERIODS = OUTAGE.ridesThroughPostgres() ? 0.125 : 0.2;

    private static final Duration WINDOW = PERIOD.dividedBy(2);

    /** A tick is delayed beyond this limit. On a machine that cannot keep up, processes would otherwise pile up. */
    private static final int MAX_OVERLAPPING_TICKS = InstanceCluster.ON_JVM ? 2 : 5;

    private static final int HOSTS = 3;
    private static final int MAX_SLOWDOWN = 4;
    private static final double FAULTS_PER_TICK = 0.4;

    private enum Fault {
        /** Sends SIGKILL to an invocation whose job is running. */
        KILL_RUNNER,
        /** Sends SIGKILL to an invocation soon after it has begun, which is around the time that a run is recorded. */
        KILL_EARLY,
        /** Sends SIGTERM to an invocation whose job is running. */
        STOP_RUNNER,
        PAUSE_RUNNER,
        PAUSE_EARLY,
        /** Partitions one host from both stores. */
        PARTITION,
        POSTGRES_CRASH,
        POSTGRES_FREEZE,
        /** Kills Redis, which loses its data. */
        REDIS_CRASH;

        /** Returns whether both the fault and the jobs of its tick must outlast the TTL. */
        boolean testsRideThrough() {
            return OUTAGE.ridesThroughPostgres() && (this == POSTGRES_CRASH || this == POSTGRES_FREEZE);
        }
    }

    private record Host(String name, Path runtimeDirectory, StoreProxies proxies) {}

    private final PostgresServer postgres;
    private final RedisServer redis;
    private final SplittableRandom random;
    private final String database;
    private final ProcessGroup processes = ProcessGroup.named("incumbent-cron").open();
    private final List<Host> hosts = new ArrayList<>();
    private final Map<String, List<CronInvocation>> invocations = new HashMap<>();
    private final ExecutorService injector = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> injections = new ArrayList<>();
    private final Map<Fault, Integer> faultCounts = new ConcurrentSkipListMap<>();

    /** Every kind of fault occurs once before random ones begin. A fault that finds no victim is tried again. */
    private final Queue<Fault> firstRound = new ConcurrentLinkedQueue<>(List.of(Fault.values()));

    /** Allows one outage at a time, so that the end of one does not interfere with another. */
    private final Semaphore outagePermit = new Semaphore(1);

    private volatile int slowdown = 1;

    CronChaos(PostgresServer postgres, RedisServer redis, long seed) throws IOException {
        this.postgres = postgres;
        this.redis = redis;
        this.random = new SplittableRandom(seed);
        this.database = InstanceCluster.migratedDatabase(postgres);

        for (int i = 1; i <= HOSTS; i++) {
            var name = "host-" + i;
            var directory = Files.createDirectory(processes.directory().resolve(name));
            hosts.add(new Host(name, directory, new StoreProxies(postgres, database, redis)));
        }
        JOBS.forEach(job -> invocations.put(job, new CopyOnWriteArrayList<>()));
    }

    /** Starts each job on every host, possibly begins a fault, and returns when the next tick is due. */
    void tick(int tick) throws IOException, InterruptedException {
        for (var all : invocations.values()) {
            all.stream()
                    .filter(invocation -> invocation.tick() == tick - MAX_OVERLAPPING_TICKS)
                    .forEach(CronInvocation::awaitResult);
        }
        boolean required = !firstRound.isEmpty();
        boolean faulty = required || random.nextDouble() < FAULTS_PER_TICK;
        var fault = required ? firstRound.remove() : Fault.values()[random.nextInt(Fault.values().length)];
        var started = new ArrayList<CronInvocation>();
        for (var job : JOBS) {
            // A few runs last into the next tick, and a few hang until their timeout.
            int kind = faulty && fault.testsRideThrough() ? 1 : random.nextInt(40);
            var duration = periods(kind == 0 ? 10 : kind == 1 ? 1.2 : random.nextDouble(0.05, 0.4));
            int firstHost = random.nextInt(HOSTS);
            for (int i = 0; i < HOSTS; i++) {
                var invocation = invoke(tick, job, hosts.get((firstHost + i) % HOSTS), duration);
                invocationsOf(job).add(invocation);
                started.add(invocation);
            }
        }
        if (faulty) {
            var faultRandom = random.split();
            injections.add(injector.submit(() -> {
                if (inject(fault, started, faultRandom)) {
                    faultCounts.merge(fault, 1, Integer::sum);
                } else if (required) {
                    firstRound.add(fault);
                }
                return fault;
            }));
        }
        Thread.sleep(PERIOD);
        if (SHORT_RUN) {
            var results = started.stream().map(CronInvocation::awaitResult).toList();
            if (results.stream().allMatch(result -> result.starts().isEmpty())) {
                slowdown = Math.min(slowdown + 1, MAX_SLOWDOWN);
            }
        }
    }

    private CronInvocation invoke(int tick, String job, Host host, Duration duration) throws IOException {
        var environment = new HashMap<>(Map.of(
                "INCUMBENT_ELECTION_TTL", text(periods(0.8)),
                "INCUMBENT_ELECTION_RENEW_INTERVAL", text(periods(CALL_PERIODS)),
                "INCUMBENT_ELECTION_MARGIN", text(periods(0.15)),
                "INCUMBENT_ELECTION_CALL_TIMEOUT", text(periods(CALL_PERIODS)),
                "INCUMBENT_ELECTION_DRAIN_TIMEOUT", text(periods(0.4)),
                "INCUMBENT_INSTANCE_RUNTIME_DIRECTORY", host.runtimeDirectory().toString(),
                "QUARKUS_LOG_CONSOLE_LEVEL", "ERROR",
                "DURATION", Double.toString(duration.toMillis() / 1000.0)));
        environment.putAll(host.proxies().environment);
        var arguments = List.of(
                "run",
                "--once",
                "--group=" + job,
                "--window=" + text(WINDOW),
                "--timeout=" + text(periods(1.5)),
                "--stop-timeout=" + text(periods(0.1)),
                "--",
                "sh",
                "-c",
                CronInvocation.JOB);
        var record = processes.directory().resolve(job + "-" + tick + "-" + host.name());
        return new CronInvocation(processes, tick, host.name(), record, OUTAGE.addTo(environment), arguments);
    }

    /** Returns false if the fault found no victim, or if another outage was in progress. */
    private boolean inject(Fault fault, List<CronInvocation> tick, SplittableRandom random)
            throws IOException, InterruptedException {
        var duration = periods(random.nextDouble(fault.testsRideThrough() ? 0.9 : 0.2, 1.8));
        var path = hosts.get(random.nextInt(HOSTS)).proxies();
        var victim = switch (fault) {
            case KILL_RUNNER, STOP_RUNNER, PAUSE_RUNNER -> awaitVictim(tick, CronInvocation::isRunningJob, random);
            case KILL_EARLY, PAUSE_EARLY -> awaitVictim(tick, CronInvocation::hasBegun, random);
            case PARTITION, POSTGRES_CRASH, POSTGRES_FREEZE, REDIS_CRASH ->
                awaitVictim(
                        tick, random.nextBoolean() ? CronInvocation::hasBegun : CronInvocation::isRunningJob, random);
        };
        Thread.sleep(periods(random.nextDouble(fault.testsRideThrough() ? 0.4 : 0.08)));
        if (victim.isEmpty() || !victim.get().process().isAlive()) {
            return false;
        }
        var process = victim.get().process();
        return switch (fault) {
            case KILL_RUNNER, KILL_EARLY -> {
                victim.get().kill();
                yield true;
            }
            case STOP_RUNNER -> {
                process.stop();
                yield true;
            }
            case PAUSE_RUNNER, PAUSE_EARLY -> {
                Faults.during(process::pause, duration, process::resume);
                yield true;
            }
            case PARTITION -> outage(() -> path.setPartitioned(true), duration, () -> path.setPartitioned(false));
            case POSTGRES_CRASH -> outage(postgres::crash, duration, postgres::startAgain);
            case POSTGRES_FREEZE -> outage(postgres::pause, duration, postgres::resume);
            case REDIS_CRASH -> outage(redis::stop, duration, redis::startAgain);
        };
    }

    private static Optional<CronInvocation> awaitVictim(
            List<CronInvocation> tick, Predicate<CronInvocation> condition, SplittableRandom random)
            throws InterruptedException {
        while (tick.stream().anyMatch(invocation -> invocation.process().isAlive())) {
            var candidates = tick.stream().filter(condition).toList();
            if (!candidates.isEmpty()) {
                return Optional.of(candidates.get(random.nextInt(candidates.size())));
            }
            Thread.sleep(10);
        }
        return Optional.empty();
    }

    private boolean outage(Faults.Action begin, Duration duration, Faults.Action end)
            throws IOException, InterruptedException {
        if (!outagePermit.tryAcquire()) {
            return false;
        }
        Faults.during(begin, duration, end);
        outagePermit.release();
        return true;
    }

    /** Waits until all invocations and faults have ended, and audits the job. */
    CronAudit audit(String job) throws InterruptedException, ExecutionException {
        invocations.values().forEach(all -> all.forEach(CronInvocation::awaitResult));
        for (var injection : injections) {
            injection.get();
        }
        var results =
                invocationsOf(job).stream().map(CronInvocation::awaitResult).toList();
        return new CronAudit(WINDOW, results, recordedRuns(job));
    }

    private List<CronAudit.Run> recordedRuns(String job) {
        var query = """
                SELECT term, hostname, lower(run_invoked), upper(run_invoked), run_outcome IS NULL
                  FROM leadership_history WHERE group_name = '%s' AND run_started_at IS NOT NULL
                """.formatted(job);
        return TestConnections.query(database, query, row -> {
            var invoked = new CronAudit.Bounds(
                    row.getTimestamp(3).toInstant(), row.getTimestamp(4).toInstant());
            return new CronAudit.Run(row.getLong(1), row.getString(2), invoked, row.getBoolean(5));
        });
    }

    /** Returns whether every kind of fault has occurred, and each job has both completed and been skipped quietly. */
    boolean hasCoveredEveryCase() throws InterruptedException, ExecutionException {
        if (faultCounts.size() < Fault.values().length) {
            return false;
        }
        for (var job : JOBS) {
            var audit = audit(job);
            if (audit.ticks(CronAudit.Outcome.COMPLETED) == 0 || audit.quietSkips() == 0) {
                return false;
            }
        }
        return true;
    }

    Map<?, Integer> faultCounts() {
        return faultCounts;
    }

    private List<CronInvocation> invocationsOf(String job) {
        return invocations.getOrDefault(job, List.of());
    }

    private Duration periods(double count) {
        return Duration.ofMillis(Math.round(count * slowdown * PERIOD.toMillis()));
    }

    private static String text(Duration duration) {
        return duration.toMillis() + "ms";
    }

    @Override
    public void close() throws IOException {
        injector.shutdownNow();
        injector.close();
        processes.close();
        hosts.forEach(host -> host.proxies().close());
    }
}
