package io.incumbent.platform.database.locks;

import static io.incumbent.stores.AdministratorSetup.APPLICATION;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.NeedsServers;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits of the group's own transactions, and which backends must never be terminated. */
@NeedsServers
@Extended
class LockInspectorTest extends InspectorFixture {

    @Test
    void terminatesFenceHolderInMiddleOfRequest() throws Exception {
        assertTerminatedAfter(FENCE_LIMIT, stalled(APPLICATION, FENCE).pid());
    }

    @Test
    void terminatesFenceHolderInMiddleOfResponse() throws Exception {
        var client = stalled(APPLICATION, FENCE);
        client.send(LARGE_RESULT);
        awaitWait(client.pid(), "ClientWrite");

        // The backend runs again whenever the kernel enlarges a socket buffer.
        await().atMost(TIMEOUT).pollInSameThread().until(() -> {
            inspectAfter(FENCE_LIMIT);
            return waitEvents(client.pid()).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {WRITE_ROW, "SELECT FROM deliveries FOR UPDATE SKIP LOCKED"})
    void terminatesOwnWriteBeforeAnyStatementWaits(String sql) throws Exception {
        assertTerminatedAfter(WRITE_LIMIT, stalled(APPLICATION, MARKER, sql).pid());
    }

    @ParameterizedTest
    @CsvSource({"requests.sql, lock_bodies", "arrival_order.sql, lock_sources", "bulk_operations.sql, lock_beginnings"})
    void recognizesHoldersOfQueueLocks(String file, String name) throws Exception {
        var statements = (MARKER + ";BEGIN;" + SqlStatement.load("webhook/" + file, name))
                .replace("WHEN ?", "WHEN false")
                .replace("?", "'{1}'");

        assertTerminatedAfter(
                WRITE_LIMIT, stalled(APPLICATION, statements.split(";", -1)).pid());
    }

    @Test
    void countsFromLockAndFromLatestProgress() throws Exception {
        var client = stalled(APPLICATION, "INSERT INTO stock VALUES (1)");
        assertSpared(client.pid());
        for (int i = 0; i < 3; i++) {
            client.execute(FENCE);
            awaitWait(client.pid(), "ClientRead");
            inspectAfter(FENCE_LIMIT);
        }

        assertTerminatedAfter(FENCE_LIMIT, client.pid());
    }

    @Test
    void lateTerminationSparesBackendThatHasMovedOn() throws Exception {
        var client = stalled(APPLICATION, "BEGIN", FENCE);
        var holder = LockHolders.read(instance, "orders").getFirst();
        client.execute("COMMIT");
        client.execute(FENCE);
        awaitWait(client.pid(), "ClientRead");

        assertThat(LockHolders.terminate(instance, holder)).isFalse();
    }

    @Test
    void appliesFunctionLimitToApplications() throws Exception {
        assertTerminatedAfter(Duration.ofMinutes(10), stalled(APPLICATION, CALL).pid());

        administer("ALTER FUNCTION incumbent.incumbent_fence SET lock_timeout = 0");
        int pid = stalled(APPLICATION, CALL).pid();
        assertSpared(pid);

        administer("ALTER FUNCTION incumbent.incumbent_fence RESET lock_timeout");
        assertThat(LockHolders.read(instance, "orders"))
                .extracting(LockHolder::kind)
                .containsExactly(new LockHolder.FencedApplication(ofSeconds(2)));
    }

    @Test
    void namesOtherRoleUntilGrantsAllowTerminatingIt() throws Exception {
        int pid = stalled("shop", CALL).pid();
        try {
            for (var grant : List.of("pg_read_all_stats", "pg_signal_backend")) {
                assertSpared(pid);
                assertThat(inspectAfter(ofHours(1))
                                .blocker()
                                .orElseThrow()
                                .diagnosis()
                                .text())
                        .contains("process " + pid, "pg_terminate_backend(" + pid + ")", "role=\"shop\"");
                administer("GRANT " + grant + " TO incumbent");
            }

            assertTerminatedAfter(Duration.ofMinutes(10), pid);
        } finally {
            administer("REVOKE pg_read_all_stats, pg_signal_backend FROM incumbent");
        }
    }

    @Test
    void namesPreparedTransaction() throws Exception {
        stalled(APPLICATION, "BEGIN", FENCE, "PREPARE TRANSACTION 'forgotten'");
        try {
            inspectAfter(Duration.ZERO);
            inspectAfter(Suspects.LONG_TRANSACTION);

            assertThat(inspectAfter(ofHours(1))
                            .blocker()
                            .orElseThrow()
                            .diagnosis()
                            .text())
                    .contains("ROLLBACK PREPARED");
        } finally {
            administer("ROLLBACK PREPARED 'forgotten'");
        }
    }

    @Test
    void worksForUserThatSwitchesToGroupRole() throws Exception {
        instance = connect("rotated");

        assertTerminatedAfter(FENCE_LIMIT, stalled("rotated", FENCE).pid());
        assertThat(Sql.query(instance, "SELECT current_user", row -> row.getString(1)))
                .containsExactly(APPLICATION);
    }

    @Test
    void sparesBackupEvenIfItBlocksMigration() throws Exception {
        var backup = stalled(APPLICATION, "BEGIN", "LOCK TABLE leadership, signals IN ACCESS SHARE MODE");
        backup.send("COPY (" + LARGE_RESULT + ") TO STDOUT");
        awaitWait(backup.pid(), "ClientWrite");
        var migration = stalled(AdministratorSetup.OWNER, LOCK_SCHEMA);
        migration.send("ALTER TABLE leadership ADD note text");
        awaitWait(migration.pid(), "relation");

        assertSpared(backup.pid());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO stock SELECT term FROM leadership",
                "SELECT pg_advisory_xact_lock(7)",
                "SELECT FROM signals FOR KEY SHARE",
                "DELETE FROM signals; SELECT pg_advisory_xact_lock_shared(7)",
                WRITE_ROW,
                WRITE_OTHER_TERM,
                OTHER_MARKER + ";" + WRITE_ROW,
                MARKER + "; SELECT FROM signals",
                MARKER + "; COMMIT; BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT FROM signals",
                LOCK_SCHEMA
            })
    void sparesTransactionThatBlocksNothing(String sql) throws Exception {
        assertSpared(stalled(APPLICATION, sql.split(";", -1)).pid());
        assertThat(inspectAfter(ofHours(1)).blocker()).isEmpty();
    }

    @Test
    void terminatesIdleWriterOnlyOnceItBlocksStatement() throws Exception {
        var operator = connect(APPLICATION);
        operator.setAutoCommit(false);
        Sql.execute(operator, WRITE_ROW);

        assertTerminatedOnceItBlocks(idlePid(operator), ofHours(1));
    }

    @Test
    void onlyNamesAdministratorThatLocksTable() throws Exception {
        var administrator = connect(APPLICATION);
        administrator.setAutoCommit(false);
        Sql.execute(administrator, "LOCK TABLE leadership");
        int pid = idlePid(administrator);
        startBlocked("relation", MARKER, WRITE);

        assertSpared(pid);
        assertThat(inspectAfter(Duration.ZERO).blocker().map(LockHolder::pid)).contains(pid);
    }

    @Test
    void givesTransferMoreTimeUnlessItBlocksStatement() throws Exception {
        assertTerminatedAfter(BodyTransfer.LIMIT, idlePid(beginTransfer()));
        assertTerminatedOnceItBlocks(idlePid(beginTransfer()), WRITE_LIMIT);
    }

    @Test
    void treatsFinishedTransferAsOrdinaryWriter() throws Exception {
        var transfer = beginTransfer();
        BodyTransfer.finish(transfer);
        idlePid(transfer);

        assertThat(LockHolders.read(instance, "orders"))
                .extracting(LockHolder::kind)
                .containsExactly(new LockHolder.Writer());
    }

    @Test
    void neitherTerminatesNorNamesCommitThatWaitsForReplica() throws Exception {
        var client = stalled(APPLICATION, "BEGIN", "SET LOCAL synchronous_commit = on", FENCE, WRITE);
        inspectAfter(Duration.ZERO);
        var holder = LockHolders.read(instance, "orders").getFirst();
        client.send("COMMIT");
        awaitWait(client.pid(), "SyncRep");

        assertThat(inspectAfter(ofHours(1)).blocker()).isEmpty();
        assertThat(LockHolders.terminate(instance, holder)).isFalse();
        var advice = holder.diagnosis().fix();
        assertThat(rows(advice.substring(advice.indexOf("SELECT")))).isEmpty();
        assertSpared(client.pid());
    }

    @Test
    void sparesHiddenCommitThatWaitsForReplica() throws Exception {
        administer("GRANT INSERT ON incumbent.stock TO shop");
        var insert = "INSERT INTO incumbent.stock VALUES (1)";
        var hidden = stalled("shop", "BEGIN", "SET LOCAL synchronous_commit = on", insert, CALL);
        hidden.send("COMMIT");
        awaitWait(hidden.pid(), "SyncRep");
        stalled(APPLICATION, "BEGIN", "SET LOCAL synchronous_commit = on", insert)
                .send("COMMIT");

        await().atMost(TIMEOUT)
                .pollInSameThread()
                .until(() -> LockHolders.read(instance, "orders").isEmpty());

        administer("CREATE ROLE signaler LOGIN IN ROLE incumbent, pg_signal_backend");
        var advice = LockHolder.diagnosis(hidden.pid()).fix();
        assertThat(Sql.query(connect("signaler"), advice.substring(advice.indexOf("SELECT")), row -> row.getBoolean(1)))
                .isEmpty();
    }

    @Test
    void terminatesSilentMigrationButNotSlowOne() throws Exception {
        assertTerminatedAfter(
                MIGRATION_LIMIT, stalled(APPLICATION, LOCK_SCHEMA, WRITE).pid());

        var slow = stalled(APPLICATION, LOCK_SCHEMA, WRITE);
        slow.send("SELECT pg_sleep(600)");
        awaitWait(slow.pid(), "PgSleep");
        startBlocked("transactionid", MARKER, WRITE);
        assertSpared(slow.pid());
    }

    @Test
    void waitingMigrationTerminatesSilentHolderOfSchemaLock() throws Exception {
        int pid = stalled(APPLICATION, LOCK_SCHEMA).pid();
        var waiter = new LockInspector("orders", StallLimits.forSchemaLock(MIGRATION_LIMIT), ticker);
        Sql.execute(instance, "SET search_path = ''"); // Before the first migration, there are no tables.

        waiter.inspectLocks(instance);
        ticker.advance(MIGRATION_LIMIT);
        waiter.inspectLocks(instance);

        awaitWait(pid);
    }

    @Test
    void toleratesRevokedAccessToLocks() throws Exception {
        int pid = stalled(APPLICATION, FENCE).pid();
        administer("REVOKE EXECUTE ON FUNCTION pg_lock_status FROM PUBLIC");
        try {
            assertSpared(pid);
        } finally {
            administer("GRANT EXECUTE ON FUNCTION pg_lock_status TO PUBLIC");
        }
        inspectAfter(ofHours(1));
        awaitWait(pid);
    }
}
