package io.incumbent.process.chaos;

import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.Faults;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.OutageSettings;
import io.incumbent.process.StoreProxies;
import io.incumbent.process.chaos.CrontabAudit.PlannedChange;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TestConnections;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Runs {@code incumbent cron} on three hosts with the same crontab, and injects one fault at a time. */
final class CrontabChaos implements AutoCloseable {

    private static final OutageSettings OUTAGE = OutageSettings.selectedOr(OutageSettings.RECOMMENDED);

    /** On the JVM, the supervisor of each run needs much CPU time to start, which can delay a renewal. */
    private static final Duration TTL = Duration.ofSeconds(InstanceCluster.ON_JVM ? 12 : 4);

    /** A handover may have to wait for a long job, and a restart may follow it. */
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    /** The time that the hosts get to reload the crontab. */
    private static final Duration FIRST_WAVE_DELAY = Duration.ofSeconds(InstanceCluster.ON_JVM ? 10 : 4);

    private static final int HOSTS = 3;
    private static final int MAX_ATTEMPTS = 5;

    private record Leader(CrontabHost host, long term) {}

    private final PostgresServer postgres;
    private final RedisServer redis;
    private final SplittableRandom random;
    private final String database;
    private final ProcessGroup files = ProcessGroup.named("incumbent-crontab").open();
    private final Path crontab = files.directory().resolve("crontab");
    private final InstanceCluster cluster;
    private final List<CrontabHost> hosts = new ArrayList<>();
    private final List<PlannedChange> changes = new ArrayList<>();
    private List<CrontabJob> jobs = List.of();
    private Instant firstWave = Instant.EPOCH;
    private Instant loadedAt = Instant.EPOCH;

    CrontabChaos(PostgresServer postgres, RedisServer redis, SplittableRandom random) throws IOException {
        this.postgres = postgres;
        this.redis = redis;
        this.random = random;
        this.database = InstanceCluster.migratedDatabase(postgres);
        var timings = Map.of(
                "INCUMBENT_ELECTION_TTL", text(ttls(1)),
                "INCUMBENT_ELECTION_RENEW_INTERVAL", text(ttls(0.15)),
                "INCUMBENT_ELECTION_MARGIN", text(ttls(0.15)),
                "INCUMBENT_ELECTION_CALL_TIMEOUT", text(ttls(0.15)),
                "INCUMBENT_ELECTION_DRAIN_TIMEOUT", text(ttls(0.5)),
                "INCUMBENT_APPLICATION_STOP_TIMEOUT", "1s");
        this.cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                OUTAGE.addTo(timings), InstanceCluster.storeEnvironment(postgres, database, redis)));
    }

    /** Adds the jobs only when all hosts are running, so that a slow start cannot make them miss the first wave. */
    void start() throws IOException {
        Files.writeString(crontab, "# No jobs yet.\n");
        for (int i = 1; i <= HOSTS; i++) {
            hosts.add(new CrontabHost("host-" + i, cluster, new StoreProxies(postgres, database, redis), crontab));
        }
        awaitLeader();

        var script = Files.writeString(crontab.resolveSibling("job.sh"), CrontabJob.SCRIPT);
        firstWave = Instant.now().plus(FIRST_WAVE_DELAY).truncatedTo(ChronoUnit.SECONDS);
        jobs = CrontabJob.startingAt(firstWave);
        var text = jobs.stream().map(job -> job.lines(script)).collect(joining());
        Files.move(Files.writeString(crontab.resolveSibling("new"), text), crontab, StandardCopyOption.ATOMIC_MOVE);
        cluster.awaitRows("SELECT count(*) FROM schedules", Integer.toString(jobs.size()));
        // Read this now, so that a later change of the column cannot hide a gap.
        loadedAt = TestConnections.query(database, "SELECT max(loaded_at) FROM schedules", row -> row.getTimestamp(1))
                .getFirst()
                .toInstant();
    }

    /** Injects the fault, waits until the group has recovered, and describes what has become of the term. */
    String inject(CrontabFault fault) throws IOException, InterruptedException {
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            var leader = awaitLeader();
            sleepUntil(fault.moment());
            if (inject(fault.kind(), leader)) {
                awaitLeader();
                return "term=" + leader.term() + " ended=" + endOf(leader).orElse("no");
            }
        }
        throw new AssertionError("%s did not end a term as planned:\n%s".formatted(fault, logTails()));
    }

    private void sleepUntil(CrontabFault.Moment moment) throws InterruptedException {
        var time = firstWave.plus(moment.offset(random));
        while (time.isBefore(Instant.now())) {
            time = time.plus(CrontabJob.WAVE_INTERVAL);
        }
        Thread.sleep(Duration.between(Instant.now(), time));
    }

    /** Returns false if a handover did not take place, because no standby was ready or the term ended first. */
    private boolean inject(CrontabFault.Kind kind, Leader leader) throws IOException, InterruptedException {
        var host = leader.host();
        var process = host.process();
        var change = new PlannedChange(leader.term(), Instant.now());
        return switch (kind) {
            case STEP_DOWN -> stepDown(leader) && changes.add(change);
            case FORCED_STEP_DOWN -> stepDown(leader, "--force");
            case STOP -> {
                process.stop();
                host.restart();
                yield awaitEnd(leader).equals("shutdown") && changes.add(change);
            }
            case FORCED_STOP -> {
                // A signal has no further effect until the shutdown has begun.
                await("the process exits").until(() -> {
                    process.stop();
                    return !process.isAlive();
                });
                host.restart();
                yield true;
            }
            case KILL -> {
                process.kill();
                if (random.nextBoolean()) {
                    awaitEnd(leader);
                }
                host.restart();
                yield true;
            }
            case PAUSE -> untilFailover(leader, process::pause, process::resume);
            case PARTITION ->
                untilFailover(
                        leader,
                        () -> host.proxies().setPartitioned(true),
                        () -> host.proxies().setPartitioned(false));
            case POSTGRES_CRASH -> outage(postgres::crash, postgres::startAgain);
            case POSTGRES_FREEZE -> outage(postgres::pause, postgres::resume);
            case REDIS_CRASH -> outage(redis::stop, redis::startAgain);
        };
    }

    private boolean stepDown(Leader leader, String... options) throws IOException {
        var arguments = new ArrayList<>(List.of("step-down", "--for=0", "--term=" + leader.term()));
        arguments.addAll(List.of(options));
        var command = cluster.run(Map.of(), arguments.toArray(String[]::new));
        // The command exits with 4 if the handover still waits for the jobs.
        int exitCode = assertThat(command.awaitExit())
                .as(() -> cluster.log(command))
                .isIn(0, 1, 4)
                .actual();
        return exitCode != 1 && awaitEnd(leader).equals("stepped_down");
    }

    private boolean untilFailover(Leader leader, Faults.Action begin, Faults.Action end)
            throws IOException, InterruptedException {
        Faults.during(
                () -> {
                    begin.run();
                    await("a failover")
                            .until(() -> findLeader()
                                    .filter(it -> it.term() > leader.term())
                                    .isPresent());
                },
                ttls(random.nextDouble(0.2)),
                end);
        return true;
    }

    /** Some outages are shorter than the leadership validity period, and some are longer than the TTL. */
    private boolean outage(Faults.Action begin, Faults.Action end) throws IOException, InterruptedException {
        Faults.during(begin, ttls(random.nextDouble(0.1, 1.5)), end);
        return true;
    }

    /** Waits until all hosts are registered and one of them is the leader. No process may have exited on its own. */
    private Leader awaitLeader() {
        return await("a leader and registered standbys")
                .failFast(() -> hosts.forEach(host -> assertThat(host.process().isAlive())
                        .as(() -> host.instanceName() + " is running:\n"
                                + host.process().logTail(30))
                        .isTrue()))
                .until(this::findLeader, leader -> leader.isPresent() && areAllRegistered())
                .orElseThrow();
    }

    private boolean areAllRegistered() {
        return cluster.rows("SELECT name FROM instances WHERE NOT stale")
                .containsAll(hosts.stream().map(CrontabHost::instanceName).toList());
    }

    private Optional<Leader> findLeader() {
        var query = "SELECT name, held_term FROM instances WHERE is_leader";
        return TestConnections.query(database, query, row -> Map.entry(row.getString(1), row.getLong(2))).stream()
                .flatMap(row -> hosts.stream()
                        .filter(host -> host.instanceName().equals(row.getKey()))
                        .map(host -> new Leader(host, row.getValue())))
                .findFirst();
    }

    private Optional<String> endOf(Leader leader) {
        var query = "SELECT lost_reason FROM leadership_history WHERE lost_at IS NOT NULL AND term = " + leader.term();
        return cluster.rows(query).stream().findFirst();
    }

    private String awaitEnd(Leader leader) {
        return await("the end of term " + leader.term())
                .until(() -> endOf(leader), Optional::isPresent)
                .orElseThrow();
    }

    /** Lets the leader catch up, shuts all hosts down gracefully, and audits the runs. */
    CrontabAudit finish() throws IOException {
        var until = Instant.now();
        cluster.awaitRows(
                "SELECT DISTINCT 'started' FROM job_runs WHERE due_at > '%s' AND term IS NOT NULL".formatted(until),
                "started");
        var leader = awaitLeader();
        var standbys =
                hosts.stream().filter(host -> !host.equals(leader.host())).toList();
        standbys.forEach(host -> host.process().stop());
        standbys.forEach(host -> host.process().awaitExit());
        var change = new PlannedChange(leader.term(), Instant.now());
        leader.host().process().stop();
        leader.host().process().awaitExit();
        changes.add(change);

        var log = Files.readAllLines(crontab.resolveSibling("jobs.log")).stream()
                .map(CrontabAudit.Entry::parse)
                .toList();
        return new CrontabAudit(jobs, loadedAt, until, recordedRuns(), log, changes);
    }

    private List<CrontabAudit.Run> recordedRuns() {
        var query = "SELECT job, due_at, result, detail, term, ended_at FROM job_runs ORDER BY due_at, job";
        return TestConnections.query(
                database,
                query,
                row -> new CrontabAudit.Run(
                        new CrontabAudit.Key(
                                row.getString(1), row.getTimestamp(2).toInstant()),
                        row.getString(3),
                        requireNonNullElse(row.getString(4), ""),
                        row.getLong(5),
                        Optional.ofNullable(row.getTimestamp(6)).map(Timestamp::toInstant)));
    }

    /** Returns the output of all processes, including those that have exited. */
    String logs() {
        return cluster.logs();
    }

    private String logTails() {
        return hosts.stream().map(host -> host.process().logTail(15)).collect(joining("\n--\n"));
    }

    private static ConditionFactory await(String description) {
        return Awaitility.await(description).atMost(TIMEOUT).pollInSameThread();
    }

    private static Duration ttls(double count) {
        return Duration.ofMillis(Math.round(count * TTL.toMillis()));
    }

    private static String text(Duration duration) {
        return duration.toMillis() + "ms";
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        files.close();
        hosts.forEach(host -> host.proxies().close());
    }
}
