package io.incumbent.platform.database.locks;

import static io.incumbent.stores.AdministratorSetup.APPLICATION;
import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.NeedsServers;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when someone else's transaction is in the group's way, and what it costs to find out. */
@NeedsServers
@Extended
class BlockersTest extends InspectorFixture {

    @Test
    void terminatesWriterOfGroupRowBeforeAnyStatementWaits() throws Exception {
        assertTerminatedAfter(WRITE_LIMIT, stalled(APPLICATION, WRITE).pid());
    }

    @Test
    void remembersBlockingAfterWaiterHasTimedOut() throws Exception {
        int pid = stalled(APPLICATION, WRITE_ROW).pid();
        int waiter = startBlocked("transactionid", MARKER, WRITE_ROW).pid();
        inspectAfter(Duration.ZERO);
        administer("SELECT pg_terminate_backend(" + waiter + ")");
        awaitWait(waiter);

        inspectAfter(WRITE_LIMIT);
        awaitWait(pid);
    }

    @Test
    void terminatesWriterOnlyOnceThisGroupWaitsBehindOthers() throws Exception {
        int pid = stalled(APPLICATION, WRITE_ROW).pid();
        startBlocked("transactionid", OTHER_MARKER, WRITE_ROW);
        assertSpared(pid);

        startBlocked("tuple", MARKER, WRITE_ROW);
        inspectAfter(Duration.ZERO);
        awaitWait(pid);
    }

    @Test
    void terminatesWriterThatBlocksMigrationOfHiddenRole() throws Exception {
        int pid = stalled(APPLICATION, WRITE_ROW).pid();
        assertSpared(pid);
        var migration = stalled(AdministratorSetup.OWNER, LOCK_SCHEMA);
        migration.send("ALTER TABLE leadership_jobs ADD note text");
        awaitWait(migration.pid(), "relation");

        inspectAfter(Duration.ZERO);
        awaitWait(pid);
    }

    @Test
    void terminatesOtherGroupThatHasOnlyLockedTableInTheWay() throws Exception {
        int pid = stalled(APPLICATION, OTHER_MARKER, "BEGIN", "LOCK TABLE leadership_jobs")
                .pid();

        inspectAfter(Duration.ZERO);
        inspectAfter(ofHours(1));
        startBlocked("relation", MARKER, WRITE_ROW);
        inspectAfter(Duration.ZERO);
        awaitWait(pid);
    }

    @Test
    void inspectsWriterThatHasLockedTermTable() throws Exception {
        int pid = stalled(APPLICATION, "BEGIN", WRITE, "LOCK TABLE leadership").pid();
        startBlocked("relation", MARKER, WRITE);

        assertTerminatedAfter(WRITE_LIMIT, pid);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SELECT FROM leadership FOR UPDATE | orders  | UPDATE leadership SET ttl = ttl | transactionid | true
            SELECT FROM leadership FOR UPDATE | billing | UPDATE leadership SET ttl = ttl | transactionid | false
            LOCK TABLE instance_metadata      | orders  | SELECT FROM instance_metadata   | relation      | true
            LOCK TABLE signals IN SHARE MODE  | orders  | DELETE FROM signals             | relation      | false
            LOCK TABLE signals IN SHARE MODE  | billing | DELETE FROM signals             | relation      | false
            """)
    void reportsOnlyLockThatOwnClaimNeeds(String lock, String group, String blocked, String event, boolean reported)
            throws Exception {
        int pid = stalled(APPLICATION, "BEGIN", lock).pid();
        startBlocked(event, group.equals("orders") ? MARKER : OTHER_MARKER, blocked);

        assertSpared(pid);
        assertThat(inspectAfter(Duration.ZERO).blocker().isPresent()).isEqualTo(reported);
    }

    /** Between two statements, the transaction has neither an ID nor a snapshot. */
    @Test
    void namesIdleFenceHolderOfHiddenRole() throws Exception {
        var application = connect("shop");
        inspectAfter(Duration.ZERO);
        inspectAfter(Suspects.LONG_TRANSACTION);
        application.setAutoCommit(false);
        Sql.execute(application, CALL);
        Sql.execute(application, "SET LOCAL idle_in_transaction_session_timeout = 0"); // Closes the call's portal.
        int pid = idlePid(application);

        inspectAfter(Suspects.HIDDEN_INTERVAL);

        assertThat(inspectAfter(ofHours(1)).blocker().map(LockHolder::pid)).contains(pid);
    }

    @Test
    void readsLocksOnlyForNewReason() throws Exception {
        var reads = countLockReads();
        stalled(APPLICATION, MARKER).finish();
        inspectAfter(ofHours(1));
        assertThat(reads).hasValue(0);

        var application = stalled(APPLICATION, WRITE_ROW);
        int pid = application.pid();
        for (int i = 0; i < 3; i++) {
            application.execute("SELECT");
            awaitWait(pid, "ClientRead");
            inspectAfter(Duration.ZERO);
            inspectAfter(FENCE_LIMIT.minusMillis(1));
        }
        assertThat(reads).as("after brief waits for the client").hasValue(0);
        inspectAfter(Duration.ofMillis(1));
        assertThat(reads).hasValue(1);
        inspectAfter(Suspects.LONG_TRANSACTION);
        assertThat(reads).hasValue(2);

        assertSpared(pid);
        assertThat(inspectAfter(ofHours(1)).dueAt()).isEmpty();
        assertThat(reads).hasValue(2);
    }

    private AtomicInteger countLockReads() {
        var reads = new AtomicInteger();
        var connection = instance;
        instance = (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (_, method, arguments) -> {
                    if (method.getName().equals("prepareStatement")
                            && arguments[0].toString().contains("pg_lock_status")) {
                        reads.incrementAndGet();
                    }
                    return method.invoke(connection, arguments);
                });
        return reads;
    }
}
