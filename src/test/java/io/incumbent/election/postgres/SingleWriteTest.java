package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.database.driver.LoginDriver;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.stores.DriverSocketFactory;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** PostgreSQL executes statements as they arrive, so a process must not be able to pause within a request. */
@NeedsServers
class SingleWriteTest {

    /** The protocol's Sync message, which ends the request and commits it. */
    private static final byte[] SYNC = {'S', 0, 0, 0, 4};

    private static final List<byte[]> WRITES = new CopyOnWriteArrayList<>();

    @Test
    void sendsClaimAndReleaseInOneWriteEach() throws SQLException {
        var fixture = LeadershipStoreFixture.create();
        var properties = new Properties();
        properties.setProperty("user", PostgresServer.USER);
        properties.setProperty("socketFactory", RecordingSockets.class.getName());
        try (var connection = new LoginDriver().connect(fixture.url, properties)) {
            WRITES.clear();

            fixture.instance("a").leadershipTable.writeHeartbeatAndWarmUp(connection);

            assertThat(WRITES)
                    .map(write -> write.length)
                    .as("the sizes of the writes")
                    .hasSize(2);
            assertThat(WRITES).allSatisfy(write -> assertThat(write).endsWith(SYNC));
        }
    }

    /** The driver would send a prepared statement that has a null parameter and returns text in its own round trip. */
    @Test
    void commitsInSameWriteDespiteNullParameter() throws SQLException {
        var statement = SqlStatement.of("SELECT 1; SELECT :value::text")
                .with("value", Optional.empty())
                .thenCommit();
        var url = PostgresServer.shared().url() + "?socketFactory=" + RecordingSockets.class.getName();

        try (var connection = PostgresServer.connect(url)) {
            connection.setAutoCommit(false);
            for (int i = 0; i < 10; i++) {
                WRITES.clear();
                statement.run(connection);
            }

            assertThat(WRITES).hasSize(1);
        }
    }

    public static final class RecordingSockets extends DriverSocketFactory {

        @Override
        public Socket createSocket() {
            return new Socket() {
                @Override
                public OutputStream getOutputStream() throws IOException {
                    return new FilterOutputStream(super.getOutputStream()) {
                        @Override
                        public void write(byte[] bytes, int offset, int length) throws IOException {
                            WRITES.add(Arrays.copyOfRange(bytes, offset, offset + length));
                            out.write(bytes, offset, length);
                        }
                    };
                }
            };
        }
    }
}
