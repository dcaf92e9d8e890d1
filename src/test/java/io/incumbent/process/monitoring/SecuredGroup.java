package io.incumbent.process.monitoring;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.incumbent.documentation.Document;
import io.incumbent.platform.tls.TestCa;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import redis.clients.jedis.Jedis;

/**
 * A leader, a standby and an observer on stores that require TLS and passwords. Each instance has its own users, CA
 * file and addresses, so that an incident can affect one instance alone.
 */
final class SecuredGroup implements AutoCloseable {
    static final String GROUP = "secured";
    private static final String PASSWORD = "original-password";

    final PostgresServer postgres;
    final RedisServer redis;
    final Member leader;
    final Member standby;
    final InstanceCluster cluster;

    private final Path directory;
    private final TestCa ca;
    private final TestCa.Identity server;
    private final int redisTlsPort = Ports.free();
    private final AdministratorSetup database;
    private final List<Connection> lockHolders = new ArrayList<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    /** What one instance uses to reach the stores. Its name is also its user in both of them. */
    final class Member {
        final String name;
        final Path caFile;
        final AtomicInteger postgresPort = new AtomicInteger(postgres.port());
        final AtomicInteger redisPort = new AtomicInteger(redisTlsPort);
        final TcpProxy postgresProxy = closing(new TcpProxy(postgresPort::get));
        final TcpProxy redisProxy = closing(new TcpProxy(redisPort::get));

        private Member(String name) throws IOException {
            this.name = name;
            this.caFile = Files.copy(ca.certificate(), directory.resolve(name + "-ca.crt"));
            sql(
                    "CREATE ROLE " + name + " LOGIN",
                    "GRANT CONNECT ON DATABASE incumbent TO " + name,
                    "ALTER ROLE " + name + " SET search_path = incumbent");
            restoreAccess();
        }

        /** Applies the grants and the ACL from the manual, and undoes any change to the credentials and addresses. */
        void restoreAccess() throws IOException {
            var grants =
                    Files.readString(Path.of("deploy/postgresql/grants.sql")).replace("\\set ON_ERROR_STOP on", "");
            sql(
                    "ALTER ROLE %s LOGIN PASSWORD '%s' CONNECTION LIMIT -1".formatted(name, PASSWORD),
                    "ALTER ROLE " + name + " RESET default_transaction_read_only",
                    "SET incumbent.role_name = '" + name + "'",
                    grants);
            var documented = Document.read(Path.of("docs/operations/redis.md")).blockStartingWith("ACL SETUSER");
            acl("on resetpass >" + PASSWORD + " "
                    + documented.replace("ACL SETUSER <user>", "").strip());
            Files.copy(ca.certificate(), caFile, REPLACE_EXISTING);
            postgresPort.set(postgres.port());
            redisPort.set(redisTlsPort);
        }

        void acl(String rules) {
            redis.withClient(jedis -> jedis.aclSetUser(name, rules.split(" ", -1)));
        }

        InstanceProcess start(Map<String, String> settings) throws IOException {
            var url = "jdbc:postgresql://127.0.0.1:%s/incumbent?sslmode=verify-full&sslrootcert=%s&%s"
                    .formatted(postgresProxy.port(), caFile, InstanceCluster.LONG_LOGIN_TIMEOUTS);
            var own = Map.of(
                    "INCUMBENT_INSTANCE_NAME", name,
                    "INCUMBENT_DATABASE_URL", url,
                    "INCUMBENT_DATABASE_USERNAME", name,
                    "INCUMBENT_DATABASE_PASSWORD", PASSWORD,
                    "INCUMBENT_REDIS_HOSTS", "rediss://%s:%s@127.0.0.1:%s".formatted(name, PASSWORD, redisProxy.port()),
                    "INCUMBENT_REDIS_CA", caFile.toString());
            return cluster.start(InstanceCluster.withOverrides(own, settings));
        }
    }

    SecuredGroup(Path directory) throws Exception {
        this.directory = directory;
        this.ca = TestCa.create(directory, "trusted");
        this.server = ca.issue("server");
        var hba = Files.writeString(directory.resolve("pg_hba.conf"), """
                hostssl all first,second 127.0.0.1/32 scram-sha-256
                host all,replication all 127.0.0.1/32 trust
                """);
        this.postgres = closing(PostgresServer.start(Map.of(
                "hba_file", hba.toString(),
                "ssl", "on",
                "ssl_cert_file", server.certificate().toString(),
                "ssl_key_file", server.key().toString())));
        this.redis = closing(RedisServer.start(tlsOptions(redisTlsPort)));
        this.database = AdministratorSetup.twoRoles(postgres);
        this.leader = new Member("first");
        this.standby = new Member("second");
        // These settings are for the observer and the commands, which no incident affects.
        this.cluster = closing(InstanceCluster.of(Map.of(
                "INCUMBENT_ELECTION_GROUP",
                GROUP,
                "INCUMBENT_DATABASE_URL",
                database.url() + "?" + InstanceCluster.LONG_LOGIN_TIMEOUTS,
                "INCUMBENT_DATABASE_USERNAME",
                AdministratorSetup.OWNER,
                "INCUMBENT_QUERY_TIMEOUT",
                "8s")));
    }

    private String[] tlsOptions(int port) {
        return new String[] {
            "--tls-port", Integer.toString(port),
            "--tls-cert-file", server.certificate().toString(),
            "--tls-key-file", server.key().toString(),
            "--tls-auth-clients", "no"
        };
    }

    /** Runs statements in one session of the superuser. */
    void sql(String... statements) {
        PostgresServer.execute(database.url() + "?currentSchema=incumbent", statements);
    }

    TestCa unknownCa() throws Exception {
        return TestCa.create(directory, "unknown-" + UUID.randomUUID());
    }

    /** Makes both servers present a certificate from the given CA to new connections. */
    void installCertificate(TestCa issuer) throws Exception {
        issuer.issue("renewed").copyTo(server);
        sql("SELECT pg_reload_conf()");
        redis.withClient(
                jedis -> jedis.configSet("tls-cert-file", server.certificate().toString()));
    }

    void holdFenceLock() throws SQLException {
        var session = closing(PostgresServer.connect(database.url() + "?currentSchema=incumbent"));
        try (var statement = session.prepareStatement(
                "SELECT pg_advisory_lock_shared(hashtextextended(?, 'leadership'::regclass::oid::bigint))")) {
            statement.setString(1, GROUP);
            statement.execute();
        }
        lockHolders.add(session);
    }

    int startPostgresReplica() {
        return postgres.standby().port();
    }

    /** Starts a read-only Redis server that accepts the given user, and returns its TLS port. */
    int startRedisReplica(Member member) {
        int port = Ports.free();
        closing(RedisServer.start(tlsOptions(port))).withClient(jedis -> {
            jedis.aclSetUser(member.name, "on", ">" + PASSWORD, "~*", "&*", "+@all");
            return jedis.slaveof("127.0.0.1", redis.port());
        });
        return port;
    }

    /** Undoes every kind of incident. */
    void repair() throws Exception {
        redis.withClient(Jedis::slaveofNoOne);
        redis.withClient(jedis -> jedis.configSet("maxmemory", "0"));
        for (var session : lockHolders) {
            session.close();
        }
        installCertificate(ca);
        leader.restoreAccess();
        standby.restoreAccess();
    }

    private <T extends AutoCloseable> T closing(T resource) {
        resources.push(resource);
        return resource;
    }

    @Override
    public void close() {
        assertAll(resources.stream().map(resource -> resource::close));
    }
}
