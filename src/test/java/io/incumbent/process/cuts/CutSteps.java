package io.incumbent.process.cuts;

import static io.incumbent.process.cuts.CutGroup.retry;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.database.locks.BodyTransfer;
import io.incumbent.process.LeadershipView;
import io.incumbent.process.cuts.CutGroup.Host;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.wire.CuttingProxy;
import java.nio.file.Files;
import java.sql.DriverManager;
import java.util.concurrent.TimeUnit;

/** The steps of which each {@link CutScenario} consists. */
final class CutSteps {

    interface Step {
        void run(CutGroup group) throws Exception;

        default Step then(Step next) {
            return group -> {
                run(group);
                next.run(group);
            };
        }
    }

    /** A step that any host can take. */
    interface Action {
        void run(CutGroup group, Host host) throws Exception;
    }

    private static final String SECRET = "only-a-test";
    private static final String ALL_COMPLETED = "SELECT 1 FROM deliveries HAVING every(status = 'COMPLETED')";

    static final Step NOTHING = _ -> {};

    // Settings

    static final Step POSTGRES_LEASE = set("ELECTION_LEASE_STORE", "postgresql");
    static final Step ALL_WORKERS = set("DISPATCH_WORKERS", "all");
    static final Step PUSH =
            group -> group.set("DISPATCH_URL", group.stores.receiver.url().toString());
    static final Step ALERTS = set("SOURCES_ALERTS_SCHEME", "tradingview").then(set("SOURCES_ALERTS_SECRET", SECRET));
    static final Step FREQUENT_HEARTBEATS = set("INSTANCE_HEARTBEAT_INTERVAL", "1s");
    static final Step ORDERING_KEY = set("SIGNALS_ORDERING_POINTER", "/account");
    static final Step RIDE_THROUGH =
            set("ELECTION_DATABASE_OUTAGE", "ride-through").then(set("ELECTION_TTL", "7s"));
    static final Step SHORT_RETENTION = set("SIGNALS_RETENTION", "5s");
    static final Step SHORT_HISTORY = set("HISTORY_RETENTION", "5s");
    static final Step EMPTY_SCHEMA =
            sql("DROP SCHEMA incumbent CASCADE; CREATE SCHEMA incumbent AUTHORIZATION incumbent_owner")
                    .then(set("DATABASE_USERNAME", AdministratorSetup.OWNER))
                    .then(set("SCHEMA_MODE", "self"))
                    .then(set("SCHEMA_LOCK_HOLDER_IDLE_TIMEOUT", "4s"));

    // Actions

    static final Action START = (_, host) -> host.start();
    static final Action STOP = (_, host) -> host.process().stop();
    static final Action FAILING_PROGRAM = (_, host) -> host.start("run", "--", "false");
    static final Action LEADS = (_, host) -> retry(() -> host.get("/leader"));
    static final Action STANDS_BY = (_, host) -> retry(() -> host.get("/follower"));
    static final Action WEBHOOK = post("/signals", body(20_000));
    /** Its body exceeds the socket buffers, so a backend that returns it waits in ClientWrite. */
    static final Action LARGE_WEBHOOK = post("/signals", body(CuttingProxy.BLOCKING_RESPONSE_BYTES));
    /** Its body is so large that it is stored and read outside the fence lock. */
    static final Action HUGE_WEBHOOK = post("/signals", body(BodyTransfer.LARGE_BYTES));

    static final Action HUGE_ALERT = post("/signals/alerts", body(BodyTransfer.LARGE_BYTES));
    static final Action ALERT = post("/signals/alerts", body(2_000));
    static final Action JOB = job("");
    static final Action OTHER_GROUPS_JOB = job("-other");
    static final Action CRON = (group, host) -> {
        var crontab = group.directory().resolve(host.hostname + ".crontab");
        Files.writeString(crontab, "# incumbent: name=job\n0 0 29 2 * head -c 20000 /dev/zero\n");
        host.start("cron", "--http", crontab.toString());
    };
    static final Action PULL = pull("complete", "");

    /** Claims as a pull worker until the only signal has been dead-lettered. */
    static final Action EXPIRE = (group, host) -> retry(() -> {
        host.post("/signals/claims", "{}");
        return assertThat(group.sql("SELECT status FROM deliveries")).isEqualTo("DEAD");
    });

    static final Action REPLAY = post(
            "/queue/replay",
            "{\"receivedAfter\": \"2020-01-01T00:00:00Z\", \"receivedBefore\": \"2999-01-01T00:00:00Z\"}");
    static final Action MIGRATE = (_, host) -> execute(host, "migrate");
    static final Action RETIRE = (group, host) -> retry(() -> execute(host, "retire", "--group", group.name));

    /** A bulk retry reports whether it has to be repeated. */
    static final Action RETRY_DEAD =
            (_, host) -> retry(() -> assertThat(host.post("/signals/retry", "{\"status\": \"DEAD\"}")
                            .required("more")
                            .asBoolean())
                    .isFalse());

    static final Action CORDON_VICTIM = (group, host) -> {
        var instance = group.awaitRow("SELECT instance FROM instance_metadata WHERE hostname = 'victim'");
        retry(() -> host.post("/instances/" + instance + "/cordon", "{}"));
    };

    /** Asks the survivor for a switchover to the host. */
    static final Action TAKES_OVER = (group, host) -> retry(() -> {
        var view = LeadershipView.of(host.get("/leadership"));
        if (!view.isLeader()) {
            group.survivor.post("/leadership/transfer", "{\"to\": \"%s\"}".formatted(view.instance()));
        }
        return host.get("/leader");
    });

    static final Action FENCED_WRITE = (group, host) -> retry(() -> {
        try (var connection = DriverManager.getConnection(
                        host.databaseUrl + "&prepareThreshold=0", AdministratorSetup.APPLICATION, "");
                var fence = connection.prepareStatement("SELECT incumbent_fence(?, ?::bigint)");
                var insert = connection.prepareStatement("INSERT INTO application.orders VALUES (?)")) {
            connection.setAutoCommit(false);
            fence.setString(1, group.name);
            fence.setString(2, group.sql("SELECT term FROM leadership"));
            fence.execute();
            insert.setString(1, body(5_000));
            insert.execute();
            connection.commit();
            return true;
        }
    });

    // Initial states

    static final Step SURVIVOR_LEADS = survivor(START).then(survivor(LEADS));
    static final Step AS_STANDBY = SURVIVOR_LEADS.then(victim(START)).then(victim(STANDS_BY));
    static final Step AS_LEADER =
            victim(START).then(victim(LEADS)).then(survivor(START)).then(survivor(STANDS_BY));
    static final Step AS_STANDBY_WORKER = ALL_WORKERS.then(AS_STANDBY).then(survivor(WEBHOOK));
    static final Step EXPIRED_ALERT = ALL_WORKERS
            .then(ALERTS)
            .then(AS_STANDBY)
            .then(survivor(ALERT))
            .then(sql("UPDATE signals SET received_at = received_at - interval '1 h'"));
    static final Step MISSED_RUN = set("SCHEDULES_REPORT_CRON", "@yearly")
            .then(SURVIVOR_LEADS)
            .then(group -> {
                group.awaitRow("SELECT 1 FROM schedules");
                group.survivor.kill();
                group.sql("UPDATE schedules SET fired_until = fired_until - interval '1 year'");
            });

    static final Step CRASHED_LEADER = group -> {
        group.set(
                "INSTANCE_RUNTIME_DIRECTORY",
                Files.createDirectory(group.directory().resolve("runtime")).toString());
        victim(START).then(victim(LEADS)).run(group);
        group.victim.kill();
    };

    static final Step REQUEST_RUN = group -> group.awaitRow("""
            INSERT INTO job_runs (group_name, job, due_at, manual, result)
            SELECT group_name, name, clock_timestamp(), true, 'pending' FROM schedules RETURNING id""");
    static final Step JOB_RUNS = group -> {
        REQUEST_RUN.run(group);
        group.awaitRow("SELECT 1 FROM job_runs WHERE id = (SELECT max(id) FROM job_runs) AND result = 'succeeded'");
    };
    static final Step AS_CRON_LEADER =
            victim(CRON).then(JOB_RUNS).then(survivor(CRON)).then(survivor(STANDS_BY));
    static final Step AS_CRON_STANDBY =
            survivor(CRON).then(JOB_RUNS).then(victim(CRON)).then(victim(STANDS_BY));

    // Outages

    static final Step BLOCK_RENEWALS = sql("BEGIN; SELECT 1 FROM leadership FOR UPDATE");
    static final Step ALLOW_RENEWALS = sql("ROLLBACK");

    // Progress

    static final Step FAILOVER = survivor(LEADS);
    static final Step CRON_FAILOVER = FAILOVER.then(group ->
                    group.awaitRow("SELECT 1 FROM job_runs HAVING every(result NOT IN ('pending', 'running'))"))
            .then(JOB_RUNS);
    static final Step SWITCHOVER = successor(START).then(successor(TAKES_OVER));
    static final Step DELIVERED = group -> group.awaitRow(ALL_COMPLETED);

    /** Makes the stored request look as if it had failed, so that the next equal one is its resend. */
    static final Step FAILED_REQUEST =
            group -> group.awaitRow("UPDATE signal_requests SET confirmed = false WHERE confirmed RETURNING 1");

    static final Step SIGNALS_DELETED = group -> group.awaitRow("SELECT 1 FROM signals HAVING count(*) = 0");
    static final Step TABLES_UNLOCKED = group -> group.awaitRow("""
            SELECT 1 FROM pg_locks l JOIN pg_database d ON d.oid = l.database
             WHERE d.datname = current_database() AND l.mode = 'AccessExclusiveLock' HAVING count(*) = 0""");

    private CutSteps() {}

    static Step victim(Action action) {
        return group -> action.run(group, group.victim);
    }

    static Step survivor(Action action) {
        return group -> action.run(group, group.survivor);
    }

    private static Step successor(Action action) {
        return group -> action.run(group, group.successor);
    }

    static Step set(String key, String value) {
        return group -> group.set(key, value);
    }

    private static Step sql(String sql) {
        return group -> group.sql(sql);
    }

    static Action post(String path, String body) {
        return (_, host) -> retry(() -> host.post(path, body));
    }

    /** Claims the only signal as a pull worker and reports on it, unless it is already completed. */
    static Action pull(String report, String extraFields) {
        return (group, host) -> retry(() -> {
            if (group.sql(ALL_COMPLETED).isEmpty()) {
                var signal =
                        host.post("/signals/claims", "{\"leaseSeconds\": 4}").requiredAt("/signals/0");
                host.post(
                        "/signals/" + signal.path("id").asText() + "/" + report,
                        "{\"token\": %s%s}".formatted(signal.path("token"), extraFields));
            }
            return true;
        });
    }

    /** Invokes a job until it has run. An invocation is skipped while the victim's run still counts as active. */
    private static Action job(String groupSuffix) {
        return (group, host) -> retry(() -> execute(
                host,
                "run",
                "--once",
                "--window=1s",
                "--expect-every=1h",
                "--group",
                group.name + groupSuffix,
                "--",
                "true"));
    }

    private static int execute(Host host, String... arguments) throws Exception {
        int exitCode = host.start(arguments).exit().get(CutGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return assertThat(exitCode)
                .as("the exit code of %s", arguments[0])
                .isZero()
                .actual();
    }

    private static String body(int padding) {
        return "{\"secret\": \"%s\", \"account\": \"a\", \"padding\": \"%s\"}".formatted(SECRET, "x".repeat(padding));
    }
}
