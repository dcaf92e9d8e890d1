package io.incumbent.stores;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** A PostgreSQL primary and its asynchronous replica in a {@link ZoneNetwork}. The test acts as the failover tool. */
public final class ZonePostgres implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A stopped server is never started again, so fsync would make no difference. */
    private static final String SETTINGS = """
            listen_addresses = '*'
            unix_socket_directories = ''
            fsync = off
            wal_keep_size = 32MB
            """;

    private record Server(Zone zone, int port, PostgresDataDirectory files) {

        String url() {
            return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
        }

        String select(String expression) {
            return TestConnections.query(url(), "SELECT " + expression, row -> row.getString(1))
                    .getFirst();
        }

        void destroy() {
            files.stop("immediate");
            files.delete();
        }
    }

    private final ProcessGroup processes;
    private final Map<Zone, TcpProxy> forwards = new LinkedHashMap<>();
    private Server primary;
    private Optional<Server> replica = Optional.empty();

    /** Starts the primary in the first zone. The servers are stopped when the process group closes. */
    public ZonePostgres(ProcessGroup processes, ZoneNetwork network) throws IOException {
        this.processes = processes;
        network.zones().forEach(zone -> forwards.put(zone, zone.forward(Ports.free())));
        primary = newServer(network.zones().getFirst());
        var directory = primary.files().dataDirectory();
        PostgresTemplate.copyTo(directory);
        Files.writeString(directory.resolve("postgresql.auto.conf"), SETTINGS);
        Files.writeString(directory.resolve("pg_hba.conf"), "host all,replication all all trust\n");
        primary.files().start(primary.zone().wrapper());
    }

    private Server newServer(Zone zone) {
        int port = port(zone);
        var directory = processes.directory().resolve("postgres-" + UUID.randomUUID());
        var options = List.of("-p", Integer.toString(port));
        return new Server(zone, port, new PostgresDataDirectory(directory, PostgresTemplate.program(), options));
    }

    int port(Zone zone) {
        return requireNonNull(forwards.get(zone)).port();
    }

    /** Returns the URL for clients in the zones. It lists all zones, because each may come to hold the primary. */
    public String url() {
        return forwards.keySet().stream()
                .map(zone -> zone.address() + ":" + port(zone))
                .collect(joining(",", "jdbc:postgresql://", "/postgres"));
    }

    /** Moves the primary with a switchover if necessary, and builds a new replica. */
    public void place(Zone primaryZone, Zone replicaZone) throws IOException, SQLException {
        if (!primary.zone().equals(primaryZone)) {
            rebuildReplica(primaryZone);
            primary.files().stop("fast"); // This sends all remaining WAL to the replica.
            promoteReplica();
        }
        rebuildReplica(replicaZone);
    }

    private void rebuildReplica(Zone zone) throws IOException, SQLException {
        replica.ifPresent(Server::destroy);
        var server = newServer(zone);
        var directory = server.files().dataDirectory();
        PostgresStandby.backUp(primary.url(), primary.files().dataDirectory(), directory);
        PostgresStandby.follow(directory, primary.zone().address(), primary.port());
        server.files().start(zone.wrapper());
        replica = Optional.of(server);
        awaitReplication();
    }

    /** Waits until the replica has everything that the primary has committed so far. */
    public void awaitReplication() {
        var caughtUp = "pg_last_wal_replay_lsn() >= '" + primary.select("pg_current_wal_flush_lsn()") + "'";
        await("the PostgreSQL replica has caught up")
                .atMost(TIMEOUT)
                .until(() -> replica.orElseThrow().select(caughtUp).equals("t"));
    }

    /** Stops the server in the zone, if there is one, without a checkpoint. */
    public void crash(Zone zone) {
        var server = primary.zone().equals(zone)
                ? Optional.of(primary)
                : replica.filter(candidate -> candidate.zone().equals(zone));
        server.ifPresent(found -> found.files().stop("immediate"));
    }

    /** Discards the primary, and returns when the replica accepts writes. */
    public void promoteReplica() {
        primary.destroy();
        primary = replica.orElseThrow();
        replica = Optional.empty();
        if (!primary.select("pg_promote()").equals("t")) {
            throw new IllegalStateException("timed out promoting the replica in " + primary.zone());
        }
    }

    @Override
    public void close() {
        forwards.values().forEach(TcpProxy::close);
    }
}
