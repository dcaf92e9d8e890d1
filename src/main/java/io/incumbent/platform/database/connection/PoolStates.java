package io.incumbent.platform.database.connection;

import java.util.List;

/** Reports the state of this instance's connection pools without querying the database. */
@FunctionalInterface
public interface PoolStates {

    /** The connections that are opened outside the pools: three to verify terms and one to set up the schema. */
    int UNPOOLED_CONNECTIONS = 4;

    /** The number of connections that an instance without traffic keeps open: one for the election, one to listen. */
    int IDLE_CONNECTIONS = 2;

    List<PoolState> pools();

    /** Returns the number of PostgreSQL connections to reserve for this instance. */
    default int maxConnections() {
        return UNPOOLED_CONNECTIONS + pools().stream().mapToInt(PoolState::size).sum();
    }
}
