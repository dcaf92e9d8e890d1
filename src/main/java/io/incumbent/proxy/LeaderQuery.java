package io.incumbent.proxy;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.network.ServerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Reads the address that the leader has registered, and resolves it. */
record LeaderQuery(ConnectionPool pool, InstanceIdentity identity) implements Routes.Directory {

    private static final SqlStatement SELECT_LEADER = SqlStatement.load("proxy/leader.sql", "select_leader");

    private record Row(long term, String instance, String address, String nonce) {}

    @Override
    public Optional<Routes.Registration> findLeader(boolean mayRepeat) throws SQLException, IOException {
        if (!identity.isRegistered()) { // The tables may not exist yet.
            return Optional.empty();
        }
        // An idle instance also looks up each new leader, which must not leave a connection open.
        var found = mayRepeat ? pool.withConnection(this::select) : pool.withTemporaryConnection(this::select);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        var row = found.get();
        var address = ProxySettings.parseUrl(row.address())
                .orElseThrow(() -> new IOException("invalid address " + row.address()));
        var resolved = new ServerAddress(InetAddress.getByName(address.host()).getHostAddress(), address.port());
        return Optional.of(
                new Routes.Registration(row.term(), new Route.Remote(resolved, row.instance(), row.nonce())));
    }

    private Optional<Row> select(Connection connection) throws SQLException {
        return SELECT_LEADER
                .with("group_name", identity.group())
                .queryFirst(
                        connection,
                        row -> new Row(
                                row.getLong("term"),
                                row.getString("instance"),
                                row.getString("address"),
                                row.getString("nonce")));
    }
}
