package io.incumbent.election.postgres;

import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.Log;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.time.temporal.ChronoUnit;
import org.eclipse.microprofile.faulttolerance.Timeout;

/** Warns once if the leader rides through Redis outages although PostgreSQL alone may not prevent a second leader. */
@Singleton
public class RedisOutageCheck {

    public static final Diagnosis WARNING = Diagnosis.of(
            "incumbent.election.redis-outage is ride-through, but PostgreSQL has an asynchronous replica.",
            "If that replica is promoted while the former primary is running, there can be two leaders. Set"
                    + " incumbent.election.redis-outage=step-down, unless only synchronous replicas can be promoted.");

    private static final Log LOG = Log.of(RedisOutageCheck.class);

    private final ConnectionPool connections;
    private volatile boolean mayWarn;

    public RedisOutageCheck(ConnectionPool connections, Timing timing) {
        this.connections = connections;
        this.mayWarn = timing.redisOutage() == Timing.RedisOutage.RIDE_THROUGH;
    }

    @Timeout(value = 5, unit = ChronoUnit.SECONDS)
    public void run() throws SQLException {
        if (mayWarn && connections.withTemporaryConnection(Replication::read).hasAsynchronousStandby()) {
            mayWarn = false;
            LOG.warn(WARNING.toLogMessage());
        }
    }
}
