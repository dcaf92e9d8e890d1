package io.incumbent.platform.database.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.loop.Loops;
import io.incumbent.stores.CancelKeyProxy;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PgBouncer;
import io.incumbent.stores.PostgresServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@NeedsServers
class ChannelListenerTest {

    private final String url = PostgresServer.shared().newDatabase();
    private final Loops loops = new Loops(System::nanoTime, new SimpleMeterRegistry());
    private final Recorder first = new Recorder();

    @Test
    void channelsShareOneConnectionThatIsOpenOnlyWhileNeeded() {
        var logins = new CopyOnWriteArrayList<Connection>();
        var listener = new ChannelListener(
                () -> {
                    var connection = PostgresServer.connect(url);
                    logins.add(connection);
                    return connection;
                },
                loops);
        var second = new Recorder();
        try (var _ = listener.subscribe("first", first);
                var _ = listener.subscribe("second", second)) {
            second.awaitEvents("listening");
            PostgresServer.execute(url, "NOTIFY first, 'a'", "NOTIFY second, 'b'");

            first.awaitEvents("listening", "a");
            second.awaitEvents("listening", "b");
            assertThat(logins).hasSize(1);

            first.active = false;
            second.active = false;
            await().until(() -> logins.getLast().isClosed());
        }
    }

    @Test
    void keepsListeningAfterBorrowerFailsInTransaction() {
        var listener = new ChannelListener(() -> PostgresServer.connect(url), loops);
        try (var _ = listener.subscribe("first", first)) {
            first.awaitEvents("listening");

            await().untilAsserted(() -> assertThatThrownBy(() -> listener.tryWithConnection(connection -> {
                        connection.setAutoCommit(false);
                        return Sql.execute(connection, "SELECT 1 / 0");
                    }))
                    .hasMessageContaining("division by zero"));
            PostgresServer.execute(url, "NOTIFY first, 'a'");

            first.awaitEvents("listening", "a");
        }
    }

    @Test
    void reconnectsWhenHealthCheckGetsNoResponse() {
        try (var server = PostgresServer.start()) {
            var listener = new ChannelListener(
                    () -> {
                        var connection = PostgresServer.connect(server.url());
                        connection.setNetworkTimeout(Runnable::run, 500);
                        return connection;
                    },
                    loops,
                    Duration.ZERO);
            try (var _ = listener.subscribe("first", first)) {
                await().until(() -> first.events.contains("listening"));
                server.pause();
                await().until(() -> first.events.getLast().equals("lost"));
                server.resume();
                await().until(() -> first.events.getLast().equals("listening"));
            }
        }
    }

    @Test
    void listensThroughProxyThatReplacesCancellationKey() throws IOException {
        try (var proxy = new CancelKeyProxy(PostgresServer.shared())) {
            var listener = new ChannelListener(() -> PostgresServer.connect(proxy.url(url)), loops);
            try (var _ = listener.subscribe("first", first)) {
                first.awaitEvents("listening");

                PostgresServer.execute(url, "NOTIFY first, 'a'");

                first.awaitEvents("listening", "a");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"transaction, pooler listening", "session, listening"})
    @Tag("programs")
    void reportsPoolerThatLosesNotifications(String mode, String events) throws SQLException {
        try (var bouncer = PgBouncer.start(PostgresServer.shared(), Map.of("pool_mode", mode))) {
            var listener = new ChannelListener(() -> PostgresServer.connect(bouncer.url(url)), loops);
            try (var _ = listener.subscribe("first", first)) {
                first.awaitEvents(events.split(" "));

                assertThat(listener.tryWithConnection(_ -> true)).isEmpty();
            }
        }
    }

    private static final class Recorder implements ChannelListener.Subscriber {

        final List<String> events = new CopyOnWriteArrayList<>();
        volatile boolean active = true;

        @Override
        public boolean isActive() {
            return active;
        }

        @Override
        public void onListening() {
            events.add("listening");
        }

        @Override
        public void onNotification(String payload) {
            events.add(payload);
        }

        @Override
        public void onConnectionLost() {
            events.add("lost");
        }

        @Override
        public void onPoolerDetected() {
            events.add("pooler");
        }

        void awaitEvents(String... expected) {
            await().untilAsserted(() -> assertThat(events).containsExactly(expected));
        }
    }
}
