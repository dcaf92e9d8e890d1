package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.Bid;
import io.incumbent.election.store.ClaimPreparation;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * Tests the connection that verifies a claim. At most one is open at a time, and it is never reused for another bid.
 */
@NeedsServers
class ReadBackConnectionTest {

    private static final Bid FIRST_BID = new Bid("ours", 1);
    private static final Bid SECOND_BID = new Bid("ours", 2);

    private final AtomicLong clock = new AtomicLong();
    private final List<Connection> openedConnections = new ArrayList<>();
    private Runnable duringLogin = () -> {};
    private final ReadBackConnection readBack = new ReadBackConnection(
            () -> {
                assertThat(openedConnections)
                        .as("earlier connections are closed")
                        .allMatch(ReadBackConnectionTest::isClosed);
                duringLogin.run();
                var connection = PostgresServer.connect(PostgresServer.shared().url());
                openedConnections.add(connection);
                return connection;
            },
            clock::get);

    @Test
    void opensOneConnectionPerBidAndUsesItOnce() throws Exception {
        readBack.open(FIRST_BID, _ -> true);
        readBack.open(FIRST_BID, _ -> true);

        try (var taken = readBack.take(FIRST_BID)) {
            assertThat(openedConnections).containsExactly(taken);
        }
        try (var second = readBack.take(FIRST_BID)) {
            assertThat(openedConnections).hasSize(2).last().isEqualTo(second);
        }
    }

    @Test
    void usesPreopenedConnectionOnlyForNextBid() throws Exception {
        readBack.openInAdvance(_ -> true);
        readBack.open(FIRST_BID, _ -> true);
        readBack.open(SECOND_BID, _ -> true);

        assertThat(openedConnections).hasSize(2);
        assertThat(openedConnections.getFirst().isClosed()).isTrue();
    }

    @Test
    void bidWaitsForEarlyLoginInsteadOfStartingAnother() throws Exception {
        var bid = new FutureTask<>(() -> {
            readBack.open(FIRST_BID, _ -> true);
            return true;
        });
        duringLogin = () -> {
            duringLogin = () -> {};
            var bidder = Thread.ofPlatform().start(bid);
            await().until(() -> bidder.getState() == Thread.State.WAITING || bid.isDone());
        };

        readBack.openIfAbsent(_ -> true);
        bid.get();
        readBack.openIfAbsent(_ -> true);

        try (var taken = readBack.take(FIRST_BID)) {
            assertThat(openedConnections).containsExactly(taken);
        }
    }

    @Test
    void closesConnectionOfEarlierBid() throws Exception {
        readBack.open(FIRST_BID, _ -> true);
        readBack.open(SECOND_BID, _ -> true);

        assertThat(openedConnections.getFirst().isClosed()).isTrue();
        readBack.close(FIRST_BID);
        assertThat(openedConnections.getLast().isClosed()).isFalse();
        readBack.close(SECOND_BID);
        assertThat(openedConnections.getLast().isClosed()).isTrue();
    }

    @Test
    void reportsConnectionFailureBeforeClaim() {
        var failure = new SQLException("refused");
        var unreachable = new ReadBackConnection(
                () -> {
                    throw failure;
                },
                System::nanoTime);

        assertThatThrownBy(() -> unreachable.open(FIRST_BID, _ -> true)).isSameAs(failure);
    }

    @Test
    void replacesPreopenedConnectionThatIsTooOldOrBroken() throws Exception {
        readBack.openInAdvance(_ -> true);
        readBack.openInAdvance(_ -> true);
        assertThat(openedConnections).hasSize(1);

        openedConnections.getFirst().close();
        assertThat(readBack.openInAdvance(Connection::getAutoCommit)).isTrue();
        clock.addAndGet(ClaimPreparation.LIFETIME.toNanos());
        readBack.open(FIRST_BID, _ -> true);
        assertThat(openedConnections).hasSize(3);
    }

    @Test
    void closesConnectionsThatNoBidWillUse() throws Exception {
        readBack.openInAdvance(_ -> false);
        readBack.openInAdvance(_ -> true);
        readBack.closeUnassigned();
        readBack.close(FIRST_BID);
        readBack.open(FIRST_BID, _ -> true);
        assertThat(openedConnections).hasSize(3).allMatch(ReadBackConnectionTest::isClosed);
    }

    private static boolean isClosed(Connection connection) {
        try {
            return connection.isClosed();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
