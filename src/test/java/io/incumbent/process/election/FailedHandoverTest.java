package io.incumbent.process.election;

import static io.incumbent.process.OperatedGroup.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatedGroup;
import io.incumbent.stores.NeedsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A handover that cannot succeed leaves the leader in place. The simulation enumerates the remaining faults. */
@Extended
@NeedsProcesses
@Timeout(600)
@SuppressWarnings("NullAway.Init") // Each test calls start().
class FailedHandoverTest {

    /** After SIGTERM, this program creates the file "stopping" and exits when the file "exit" exists. */
    private static final String SLOW_PROGRAM = """
            cd "$0"; trap 'touch stopping; until [ -e exit ]; do sleep 0.05; done; exit' TERM
            touch started; while :; do sleep 0.05; done""";

    @TempDir
    private Path directory;

    private OperatedGroup group;
    private InstanceProcess leader;
    private InstanceProcess standby;

    @AfterEach
    void close() throws IOException {
        group.close();
    }

    @Test
    void leaderRemainsIfNomineeDiesWhileProgramIsStopping() throws Exception {
        start("redis");
        var response = CompletableFuture.supplyAsync(() -> group.stepDown(leader, 600), Thread::startVirtualThread);
        awaitFile("stopping");
        Files.delete(directory.resolve("started"));
        standby.kill();
        Files.createFile(directory.resolve("exit"));

        assertThat(response.get().statusCode()).isEqualTo(409);
        assertThat(group.endReasons()).containsExactly("null");
        awaitFile("started");
    }

    @Test
    void programKeepsRunningIfStandbyCannotLogIn() throws Exception {
        start("redis");
        group.execute("ALTER ROLE application NOLOGIN");
        // The API may have no connection to PostgreSQL yet, so the command is stored directly.
        group.execute("INSERT INTO leadership_orders (group_name, action, ordered_by, term)"
                + " SELECT group_name, 'step-down', 'test', term FROM leadership");

        await("the command is rejected or has stopped the program")
                .atMost(TIMEOUT)
                .until(() -> Files.exists(directory.resolve("stopping"))
                        || !group.rows("SELECT id FROM leadership_orders WHERE refused IS NOT NULL")
                                .isEmpty());
        assertThat(directory.resolve("stopping")).doesNotExist();
        assertThat(group.cluster.isLeader(leader)).isTrue();
    }

    @Test
    void standbyClosesConnectionOfAbandonedHandover() throws Exception {
        start("redis");
        var response = CompletableFuture.supplyAsync(() -> group.stepDown(leader, 0), Thread::startVirtualThread);
        awaitFile("stopping");
        standby.pause();
        Files.createFile(directory.resolve("exit"));
        response.get();
        standby.resume();

        // The standby now receives the nomination. Its connection is the only one that stays idle after a read-back.
        var prepared = "SELECT pid FROM pg_stat_activity WHERE usename = 'application'"
                + " AND query LIKE '%NOT pg_is_in_recovery() AS granted%'";
        await("the connection is open")
                .atMost(TIMEOUT)
                .until(() -> !group.rows(prepared).isEmpty());
        await("the connection is closed")
                .atMost(TIMEOUT)
                .until(() -> group.rows(prepared).isEmpty());
    }

    @Test
    void rejectionThatIsNotRecordedAtFirstCancelsCooldown() throws Exception {
        start("redis");
        standby.pause();
        group.execute(
                "CREATE SEQUENCE attempts",
                "GRANT ALL ON attempts TO application",
                "CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN"
                        + " IF nextval('attempts') <= 4 THEN RAISE 'unavailable'; END IF; RETURN NEW; END $$",
                "CREATE TRIGGER fail BEFORE UPDATE ON leadership_orders FOR EACH ROW EXECUTE FUNCTION fail()");
        Files.createFile(directory.resolve("exit"));

        assertThat(group.stepDown(leader, 600).statusCode()).isEqualTo(409);
        group.cluster.awaitRows("SELECT count(refused) FROM leadership_orders", "1");
        group.cluster.awaitRows("SELECT candidacy FROM instances WHERE is_leader", "standing");
    }

    @Test
    void handsOverAlthoughEveryNotificationFails() throws Exception {
        start("postgresql");
        group.execute("REVOKE EXECUTE ON FUNCTION pg_notify FROM PUBLIC");
        Files.createFile(directory.resolve("exit"));

        assertThat(group.stepDown(leader, 0).statusCode())
                .as(group.cluster::logs)
                .isEqualTo(200);
        group.cluster.awaitLeadership(standby);
        assertThat(group.endReasons()).containsExactly("stepped_down", "null");
    }

    private void start(String leaseStore) throws IOException {
        group = new OperatedGroup(
                directory,
                leaseStore,
                InstanceCluster.withOverrides(
                        InstanceCluster.STALL_TOLERANT_TIMINGS, Map.of("INCUMBENT_QUERY_TIMEOUT", "8s")));
        leader = group.cluster.run(Map.of(), "run", "--http", "--", "sh", "-c", SLOW_PROGRAM, directory.toString());
        awaitFile("started");
        standby = group.cluster.run(Map.of(), "run", "--http", "--", "sleep", "600");
        group.awaitStandby(standby);
    }

    private void awaitFile(String name) {
        await(name)
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(directory.resolve(name))
                        .as(group.cluster::logs)
                        .exists());
    }
}
