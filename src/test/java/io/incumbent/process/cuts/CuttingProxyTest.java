package io.incumbent.process.cuts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.cuts.CutStores.Route;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.wire.CutPoint;
import io.incumbent.stores.wire.CuttingProxy;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A proxy that let the backend finish or disconnect would make every test of a cut pass. */
@Tag("programs")
@NeedsServers
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CuttingProxyTest {

    private static final String QUERY = "SELECT repeat('x', " + CuttingProxy.BLOCKING_RESPONSE_BYTES + ")";
    private static final String BACKENDS =
            "SELECT state, wait_event FROM pg_stat_activity WHERE datname = current_database()";

    @AutoClose
    private final CutStores stores = new CutStores();

    @ParameterizedTest
    @CsvSource({
        "DIRECT, Bind, 7, ClientRead",
        "DIRECT, DataRow, 1000, ClientWrite",
        "PGBOUNCER, Execute, 0, ClientRead",
        "PGBOUNCER, DataRow, 0, ClientWrite"
    })
    void backendKeepsWaitingAfterClientDisconnects(Route route, String type, int offset, String waitEvent)
            throws Exception {
        var url = stores.postgres.newDatabase();
        var point = record(route, url, type).atOffset(offset);
        try (var proxy = new CuttingProxy();
                var connection = connect(proxy, route, url)) {
            var cut = proxy.cutAt(request -> request.contains(QUERY), point);
            Thread.startVirtualThread(new FutureTask<>(() -> query(connection)));

            assertThat(cut.get(1, TimeUnit.MINUTES)).isEqualTo(point);
            connection.abort(Runnable::run);

            await().untilAsserted(() ->
                    assertThat(LeadershipStoreFixture.rows(url, BACKENDS)).contains("active " + waitEvent));
        }
    }

    private CutPoint record(Route route, String url, String type) throws Exception {
        try (var proxy = new CuttingProxy();
                var connection = connect(proxy, route, url)) {
            var messages = proxy.record(request -> request.contains(QUERY));
            query(connection);
            return messages.get(1, TimeUnit.MINUTES).stream()
                    .filter(message -> message.type().equals(type))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private Connection connect(CuttingProxy proxy, Route route, String url) throws IOException, SQLException {
        return PostgresServer.connect(url.replaceFirst(":\\d+/", ":" + proxy.toPostgres(stores.address(route)) + "/"));
    }

    private static boolean query(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            return statement.execute(QUERY);
        }
    }
}
