package io.incumbent.process.chaos;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.Faults;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OutageSettings;
import io.incumbent.process.sessions.ApplicationProcess;
import io.incumbent.process.sessions.ClientLanguage;
import io.incumbent.process.sessions.WorkAudit;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Runs three replicas and injects faults into the active one. Each replica has an instance and a Java application that
 * makes fenced writes. Two of them also have a second worker, in Python and in Go.
 */
final class SessionChaos implements AutoCloseable {

    enum Fault {
        KILL_APPLICATION,
        STOP_APPLICATION,
        PAUSE_APPLICATION,
        KILL_INSTANCE,
        STOP_INSTANCE,
        PAUSE_INSTANCE,
        PAUSE_BOTH,
        STEP_DOWN,
        POSTGRES_CRASH,
        POSTGRES_FREEZE,
        /** Kills Redis, which loses its data. */
        REDIS_CRASH
    }

    private static final OutageSettings OUTAGE = OutageSettings.selectedOr(OutageSettings.RECOMMENDED);

    /** Riding through needs time for the consent after a failed renewal. */
    private static final Duration TTL = Duration.ofSeconds(OUTAGE.ridesThroughPostgres() ? 3 : 2);

    private static final int STEP_DOWN_ATTEMPTS = 10;

    /** The trigger runs during the commit and locks one row, so it sees the writes in the order of their commits. */
    private static final String SCHEMA = """
            CREATE TABLE writes (term bigint NOT NULL);
            CREATE TABLE commits (highest_term bigint, total bigint, out_of_order bigint);
            INSERT INTO commits VALUES (0, 0, 0);
            CREATE FUNCTION count_commit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                UPDATE commits SET highest_term = greatest(highest_term, NEW.term), total = total + 1,
                                   out_of_order = out_of_order + (NEW.term < highest_term)::int;
                RETURN NULL;
            END $$;
            CREATE CONSTRAINT TRIGGER count_commit AFTER INSERT ON writes DEFERRABLE INITIALLY DEFERRED
                FOR EACH ROW EXECUTE FUNCTION count_commit();
            """;

    record Worker(Path replica, ClientLanguage language) {}

    private final PostgresServer postgres;
    private final RedisServer redis;
    private final SplittableRandom random;
    private final InstanceCluster cluster;
    private final ProcessGroup processes =
            ProcessGroup.named("incumbent-sessions").open();
    private final Path tokens = Files.writeString(processes.directory().resolve("tokens"), "token-of-an-operator\n");
    private final List<Worker> workers = new ArrayList<>();
    private final Map<Path, InstanceProcess> instances = new HashMap<>();
    private final Map<Worker, ApplicationProcess> running = new HashMap<>();
    private final List<ApplicationProcess> applications = new ArrayList<>();

    SessionChaos(PostgresServer postgres, RedisServer redis, long seed) throws IOException {
        this.postgres = postgres;
        this.redis = redis;
        this.random = new SplittableRandom(seed);
        var database = InstanceCluster.migratedDatabase(postgres);
        this.cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                OUTAGE.addTo(InstanceCluster.storeEnvironment(postgres, database, redis)),
                Map.of(
                        "INCUMBENT_ELECTION_TTL", TTL.toString(),
                        "INCUMBENT_ELECTION_RENEW_INTERVAL", "500ms",
                        "INCUMBENT_ELECTION_MARGIN", "200ms",
                        "INCUMBENT_ELECTION_CALL_TIMEOUT", "500ms",
                        "INCUMBENT_ELECTION_DRAIN_TIMEOUT", "1s",
                        "INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString(),
                        "INCUMBENT_APPLICATION_STOP_TIMEOUT", "500ms")));

        PostgresServer.execute(database, SCHEMA);
        for (var language : ClientLanguage.values()) {
            var replica = Files.createDirectory(processes.directory().resolve("replica-" + language));
            workers.add(new Worker(replica, ClientLanguage.JAVA));
            if (language != ClientLanguage.JAVA) {
                workers.add(new Worker(replica, language));
            }
        }
    }

    /** Returns every kind of fault, followed by random ones. */
    List<Fault> plan(int count) {
        var all = Fault.values();
        return IntStream.range(0, count)
                .mapToObj(i -> all[i < all.length ? i : random.nextInt(all.length)])
                .toList();
    }

    /** Replaces the processes that have exited, injects the fault into an active worker, and returns the worker. */
    Worker inject(int round, Fault fault) throws IOException, InterruptedException {
        var worker = awaitWork();
        var application = requireNonNull(running.get(worker));
        var instance = requireNonNull(instances.get(worker.replica()));
        // The first fault of each kind outlasts the lease.
        var duration = Duration.ofMillis(
                round <= Fault.values().length ? TTL.toMillis() * 9 / 8 : random.nextLong(TTL.toMillis() * 7 / 4));
        switch (fault) {
            case KILL_APPLICATION -> application.process().destroyForcibly().waitFor();
            case STOP_APPLICATION -> {
                application.process().destroy();
                assertThat(application.process().onExit()).succeedsWithin(InstanceCluster.START_TIMEOUT);
            }
            case PAUSE_APPLICATION ->
                Faults.during(() -> application.signal("STOP"), duration, () -> application.signal("CONT"));
            case KILL_INSTANCE -> {
                instance.kill();
                instance.awaitExit();
            }
            case STOP_INSTANCE -> {
                instance.stop();
                instance.awaitExit();
            }
            case PAUSE_INSTANCE -> Faults.during(instance::pause, duration, instance::resume);
            case PAUSE_BOTH -> {
                application.signal("STOP");
                instance.pause();
                Thread.sleep(duration);
                application.signal("CONT");
                Thread.sleep(random.nextInt(200));
                instance.resume();
            }
            case STEP_DOWN -> stepDown(instance);
            case POSTGRES_CRASH -> Faults.during(postgres::crash, duration, postgres::startAgain);
            case POSTGRES_FREEZE -> Faults.during(postgres::pause, duration, postgres::resume);
            case REDIS_CRASH -> Faults.during(redis::stop, duration, redis::startAgain);
        }
        return worker;
    }

    /** The previous fault may have left no standby, or may end the term first, so the command is retried. */
    private void stepDown(InstanceProcess leader) throws IOException {
        long before = countStepDowns();
        for (int attempt = 0; attempt < STEP_DOWN_ATTEMPTS && countStepDowns() == before; attempt++) {
            var instance = attempt == 0
                    ? leader
                    : requireNonNull(instances.get(awaitWork().replica()));
            cluster.run(
                            Map.of(),
                            "step-down",
                            "--url=http://127.0.0.1:" + instance.httpPort(),
                            "--token-file=" + tokens)
                    .awaitExit();
        }
    }

    long countStepDowns() {
        return count("SELECT count(*) FROM leadership_history WHERE lost_reason = 'stepped_down'");
    }

    /** Returns a worker that has made a step since this method was called. */
    Worker awaitWork() throws IOException {
        for (var worker : workers) {
            startIfExited(worker);
        }
        long since = System.currentTimeMillis() * 1000;
        return await("work in progress")
                .atMost(InstanceCluster.START_TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> findWorkerWithStepAfter(since + 200_000), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<Worker> findWorkerWithStepAfter(long micros) {
        return running.entrySet().stream()
                .filter(entry -> entry.getValue().events().stream()
                        .anyMatch(event -> event.name().equals("step") && event.micros() > micros))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private void startIfExited(Worker worker) throws IOException {
        var socket = worker.replica().resolve("s");
        var instance = instances.get(worker.replica());
        if (instance == null || !instance.isAlive()) {
            var settings = Map.of(
                    "INCUMBENT_APPLICATION_SOCKET", socket.toString(),
                    "INCUMBENT_INSTANCE_RUNTIME_DIRECTORY", worker.replica().toString());
            instances.put(worker.replica(), cluster.start(settings));
        }
        var application = running.get(worker);
        if (application == null || !application.process().isAlive()) {
            // Some applications take longer to stop than the stop timeout and the last deadline allow.
            var settings = Map.of(
                    "STOP_MILLIS",
                    Integer.toString(random.nextInt(random.nextInt(4) == 0 ? 3000 : 400)),
                    "DATABASE_URL",
                    cluster.setting("INCUMBENT_DATABASE_URL") + "?socketTimeout=10&user=" + postgres.user());
            applications.add(ApplicationProcess.start(processes, worker.language(), socket, settings));
            running.put(worker, applications.getLast());
        }
    }

    /** Waits until more than the given number of writes have committed. Only the Java workers write. */
    void awaitCommits(int count) {
        running.entrySet().stream()
                .filter(entry -> entry.getKey().language() != ClientLanguage.JAVA)
                .forEach(entry -> entry.getValue().process().destroy());
        cluster.awaitRows("SELECT total > " + count + " FROM commits", "t");
    }

    List<WorkAudit.Span> spans() {
        return WorkAudit.spans(applications);
    }

    long countEvents(String name) {
        return applications.stream()
                .flatMap(application -> application.events().stream())
                .filter(event -> event.name().equals(name))
                .count();
    }

    long count(String query) {
        return Long.parseLong(cluster.rows(query).getFirst());
    }

    @Override
    public void close() throws IOException {
        processes.close();
        cluster.close();
    }
}
