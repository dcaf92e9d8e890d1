package io.incumbent.stores;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/** PostgreSQL with the two-role setup, Redis, and optionally PgBouncer, all in the first zone and without replicas. */
public final class ZoneStores implements AutoCloseable {

    private final Zone zone;
    private final ZonePostgres postgres;
    private final ZoneRedisProcess redis;
    private final AdministratorSetup setup;
    private final String directUrl;
    private final String url;

    /** Starts the servers. They are stopped when the process group closes. */
    public ZoneStores(ProcessGroup processes, ZoneNetwork network, boolean pooled) throws IOException {
        zone = network.zones().getFirst();
        redis = new ZoneRedisProcess(
                processes, zone, RedisServer.extractExecutable(processes.directory()), "save \"\"");
        postgres = new ZonePostgres(processes, network);
        int port = postgres.port(zone);
        setup = AdministratorSetup.twoRoles(url("127.0.0.1", port, "postgres"), url("127.0.0.1", port, "incumbent"));
        directUrl = url(zone.address(), port, "incumbent");
        url = pooled ? url(zone.address(), PgBouncer.startIn(zone, processes, port), "incumbent") : directUrl;
    }

    private static String url(String host, int port, String database) {
        return "jdbc:postgresql://" + host + ":" + port + "/" + database;
    }

    public Zone zone() {
        return zone;
    }

    /** Returns the settings of an instance in another zone. */
    public Map<String, String> environment() {
        var environment = new HashMap<>(Map.of(
                "INCUMBENT_DATABASE_URL",
                url,
                "INCUMBENT_DATABASE_USERNAME",
                AdministratorSetup.APPLICATION,
                "INCUMBENT_SCHEMA_MODE",
                "external",
                "INCUMBENT_REDIS_HOSTS",
                "redis://" + zone.address() + ":" + redis.port()));
        if (!url.equals(directUrl)) {
            environment.put("INCUMBENT_SCHEMA_DIRECT_URL", directUrl);
        }
        return environment;
    }

    /** Returns the URL at which the test reaches the database as the superuser, regardless of partitions. */
    public String superuserUrl() {
        return setup.url();
    }

    /** Connects from a zone, with the same role and URL as the instances. */
    public Connection connectFrom(Zone client) throws SQLException {
        var properties = ZoneSocketFactory.driverProperties(client);
        properties.setProperty("user", AdministratorSetup.APPLICATION);
        properties.setProperty("prepareThreshold", "0");
        properties.setProperty("connectTimeout", "1");
        properties.setProperty("socketTimeout", "5");
        return DriverManager.getConnection(url, properties);
    }

    @Override
    public void close() {
        redis.close();
        postgres.close();
    }
}
