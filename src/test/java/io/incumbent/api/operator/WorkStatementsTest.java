package io.incumbent.api.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.election.history.LeadershipQueries.Entry;
import io.incumbent.election.history.LeadershipQueries.Filter;
import io.incumbent.election.history.PostgresLeadershipQueries;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.history.WorkSnapshot.Failure;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.driver.PostgresFailure;
import io.incumbent.platform.database.query.QueryConfig;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the statements with which the status, the history and operator commands read about the work. */
@NeedsServers
class WorkStatementsTest {

    private final QueueDatabase database = new QueueDatabase();
    private final ConnectionPool pool = database.newConnectionPool(UnaryOperator.identity());
    private final InstanceIdentity identity =
            database.worker("reader", DispatchConfig.Workers.ALL).fenced().identity();
    private final CommandTable commands = new CommandTable(pool, identity.group());
    private final LeadershipQueries queries = new PostgresLeadershipQueries(new QueryRunner(
            pool, identity, TestConfig.of(QueryConfig.class, Map.of("incumbent.query.timeout", "8s")), 10));

    @BeforeEach
    void insertRows() {
        database.execute("""
                INSERT INTO instance_metadata (can_consent, instance, group_name, hostname, version, started_at,
                                               last_heartbeat_at,
                                               stale_after, work, work_stable_at)
                VALUES (false, 'a', '%1$s', 'h', '1', 'epoch', 'epoch', '1 h', 'stopped', 'epoch'),
                       (false, 'b', '%1$s', 'h', '1', now(), now(), '1 h', 'stopping', NULL),
                       (false, 'c', 'other', 'h', '1', now(), now(), '1 h', 'running', now());
                INSERT INTO leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason,
                                                lost_at, lost_reason, work_overran)
                VALUES ('%1$s', 1, 'b/1', 'b', 'h', now(), 'elected', now(), 'failed', false),
                       ('%1$s', 2, 'a/1', 'a', 'h', now(), 'elected', now(), 'stepped_down', true),
                       ('%1$s', 3, 'b/2', 'b', 'h', now(), 'elected', NULL, NULL, false);
                INSERT INTO leadership (group_name, term, bid, instance, hostname, elected_at, renewed_at, expires_at,
                                        ttl)
                VALUES ('%1$s', 3, 'b/2', 'b', 'h', now() - interval '5 s', now(), now() + interval '1 h', '1 h');
                INSERT INTO work_failures (instance, number, group_name, name, hostname, term, failed_at, cause,
                                           exit_code, quick)
                VALUES ('b', 1, '%1$s', 'b', 'host-b', 1, now() - interval '1 min', 'exited', 3, true),
                       ('a', 1, '%1$s', 'a', 'host-a', 2, now(), 'reported', NULL, false),
                       ('c', 1, 'other', 'c', 'host-c', 1, now(), 'exited', 1, true)
                """.formatted(identity.group()));
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void readsWorkOfGroupIncludingStoppedInstances() {
        var work = queries.work();

        assertThat(work.holder())
                .contains(new WorkSnapshot.Holder(
                        3, Duration.ofSeconds(5), Optional.of("stopping"), Optional.empty(), List.of()));
        assertThat(work.stableAt()).contains(Instant.EPOCH);
        assertThat(work.failures())
                .extracting(Failure::hostname, Failure::cause, Failure::exitCode, Failure::quick)
                .containsExactly(tuple("host-a", "reported", null, false), tuple("host-b", "exited", 3, true));
    }

    @Test
    void readsHowWorkOfEachTermStopped() throws SQLException {
        assertThat(commands.slowStop(1)).isEmpty();
        assertThat(commands.slowStop(2)).contains(SlowStop.OVERRAN);
        assertThat(commands.slowStop(3)).contains(SlowStop.STOPPING);
        assertThat(queries.history(Filter.NONE, 10))
                .extracting(Entry::workOverran)
                .containsExactly(false, true, false);
    }

    @Test
    void outdatedSchemaIsReportedAsNeedingAMigration() throws SQLException {
        database.execute("ALTER TABLE instance_metadata DROP work_started_at");

        assertThatThrownBy(queries::work)
                .satisfies(e -> assertThat(PostgresFailure.of(e).explanation()).contains("incumbent migrate"));
    }
}
