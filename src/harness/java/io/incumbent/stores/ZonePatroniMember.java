package io.incumbent.stores;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Patroni and its PostgreSQL server in one zone. */
final class ZonePatroniMember implements AutoCloseable {

    /**
     * Sets no timing. The watchdog is off, because it would reset the host that runs the test.
     *
     * <p>It uses version 2 of etcd's API. With version 3, Patroni 3.0 renews its lock without checking the owner, so a
     * former primary can take the lock from its successor when the partition ends.
     */
    private static final String CONFIGURATION = """
            scope: incumbent
            name: %1$s
            restapi:
              listen: %2$s:8008
              connect_address: %2$s:8008
            etcd:
              hosts: %3$s
            watchdog:
              mode: "off"
            bootstrap:
              initdb: [no-sync, encoding: UTF8, locale: C]
              dcs:
                postgresql:
                  use_pg_rewind: true
                  parameters:
                    max_connections: 500
            postgresql:
              listen: 127.0.0.1,%2$s:%4$s
              connect_address: %2$s:%4$s
              bin_dir: "%5$s"
              data_dir: "%6$s"
              pgpass: "%6$s.pgpass"
              authentication:
                superuser: {username: postgres}
                replication: {username: replicator}
              pg_hba: ["host all,replication all all trust"]
              basebackup: [checkpoint: fast]
              parameters:
                unix_socket_directories: ""
                fsync: "off"
                logging_collector: "on"
            """;

    private final Zone zone;
    private final TcpProxy forward;
    private final Path data;
    private final Path log;

    /** Starts Patroni. It is killed, and PostgreSQL is stopped, when the process group closes. */
    ZonePatroniMember(ProcessGroup processes, Zone zone, ZoneEtcd etcd) throws IOException {
        var patroni = Path.of(Program.PATRONI.path());
        var programs = Path.of(Program.PG_CTL.path()).toRealPath().getParent();
        this.zone = zone;
        this.forward = zone.forward(Ports.free());
        // The process group looks for postmaster.pid only in its immediate subdirectories.
        this.data = processes.directory().resolve("patroni-" + zone);
        this.log = Path.of(data + ".log");
        var configuration = Files.writeString(
                Path.of(data + ".yaml"),
                CONFIGURATION.formatted(zone, zone.address(), etcd.endpoints(), forward.port(), programs, data));
        var command = new ArrayList<>(zone.wrapper());
        // Patroni hangs if it cannot enter its working directory, and its user may have no access to the checkout.
        command.addAll(List.of("env", "--chdir=" + processes.directory()));
        command.addAll(PostgresDataDirectory.command(patroni, configuration.toString()));
        processes.start(command, Map.of(), log);
    }

    Zone zone() {
        return zone;
    }

    /** Returns the address and port of PostgreSQL, for clients in the zones. */
    String endpoint() {
        return zone.address() + ":" + forward.port();
    }

    /** Returns the first column of a query's rows. This works even while the zone is partitioned. */
    List<String> query(String sql) {
        var url = "jdbc:postgresql://127.0.0.1:" + forward.port() + "/postgres";
        return TestConnections.query(url, sql, row -> row.getString(1));
    }

    boolean isWritable() {
        try {
            return query("SELECT pg_is_in_recovery()").contains("f");
        } catch (IllegalStateException _) {
            return false; // The server is not accepting connections.
        }
    }

    /** Stops PostgreSQL without a checkpoint. Patroni keeps running. */
    void crash() {
        PostgresDataDirectory.of(data).stop("immediate");
    }

    /** Returns how often Patroni has renewed the leader lock, which it does once per {@code loop_wait}. */
    long lockRenewals() {
        return LogTail.of(log, Integer.MAX_VALUE)
                .lines()
                .filter(line -> line.endsWith("the leader with the lock"))
                .count();
    }

    String describe() {
        return "-- Patroni in " + zone + "\n" + LogTail.of(log, 40);
    }

    @Override
    public void close() {
        forward.close();
    }
}
