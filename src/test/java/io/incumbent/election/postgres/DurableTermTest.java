package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.TermResponse.Granted;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies that claims, renewals and releases are on disk before they return, regardless of server settings. */
@Timeout(120)
@NeedsServers
class DurableTermTest {

    /** The last write that the server acknowledges before it crashes. */
    enum Write {
        CLAIM,
        RENEWAL,
        RELEASE
    }

    private static PostgresServer server;

    /** Starts a server that, by default, acknowledges commits long before it writes them to disk. */
    @BeforeAll
    static void startServer() {
        server = PostgresServer.start(Map.of("synchronous_commit", "off", "wal_writer_delay", "10s"));
    }

    @AfterAll
    static void closeServer() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"off, on", "local, on", "on, on", "remote_write, remote_write", "remote_apply, remote_apply"})
    void forcesSynchronousCommitUnlessAlreadyStricter(String roleSetting, String expectedSetting) {
        var store = LeadershipStoreFixture.on(server);
        PostgresServer.setForUser(store.url, "synchronous_commit = " + roleSetting);
        store.recordCommitModes();
        var a = store.instance("a");

        var term = a.claimOrFail(1).term();
        assertThat(store.recordedCommitModes()).containsExactly(expectedSetting);
        assertThat(a.renew(1, term)).isInstanceOf(Granted.class);
        assertThat(store.recordedCommitModes()).containsExactly(expectedSetting, expectedSetting);
        a.release(1, EndReason.SHUTDOWN);
        assertThat(store.recordedCommitModes()).containsExactly(expectedSetting, expectedSetting, expectedSetting);
    }

    @Test
    void leavesSessionSettingUnchanged() throws Exception {
        var store = LeadershipStoreFixture.on(server);
        var a = store.instance("a");
        try (var connection = PostgresServer.connect(store.url)) {
            a.leadershipTable.claim(connection, a.bid(1), Term.NONE, Continuity.NONE);
            a.leadershipTable.renew(connection, a.bid(1), new Term(1), Optional.empty(), Continuity.NONE);
            a.leadershipTable.release(connection, a.bid(1), EndReason.SHUTDOWN, Optional.empty());

            try (var row = connection.createStatement().executeQuery("SHOW synchronous_commit")) {
                row.next();
                assertThat(row.getString(1)).isEqualTo("off");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void acknowledgedWriteSurvivesServerCrash(Write lastWrite) {
        var store = LeadershipStoreFixture.on(server);
        var a = store.instance("a");
        var term = a.claimOrFail(1).term();
        switch (lastWrite) {
            case CLAIM -> {}
            case RENEWAL -> a.renew(1, term);
            case RELEASE -> a.release(1, EndReason.SHUTDOWN);
        }
        var beforeCrash = readLeadershipRows(store);

        server.crash();
        server.startAgain();

        assertThat(readLeadershipRows(store)).isEqualTo(beforeCrash);
    }

    private static List<String> readLeadershipRows(LeadershipStoreFixture store) {
        return store.rows("SELECT l.*, h.* FROM leadership l JOIN leadership_history h USING (group_name)");
    }
}
