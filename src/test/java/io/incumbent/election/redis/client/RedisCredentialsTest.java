package io.incumbent.election.redis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.Ports;
import io.incumbent.stores.RedisServer;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisClientType;
import io.vertx.redis.client.RedisOptions;
import io.vertx.redis.client.Request;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** Tests usernames from a file, and Sentinels that have their own password. */
@NeedsServers
class RedisCredentialsTest {

    private final Vertx vertx = Vertx.vertx();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        vertx.close();
    }

    @Test
    void followsUsernameFile() throws Exception {
        try (var server = RedisServer.start()) {
            var file = Files.writeString(directory.resolve("username"), "first\n");
            for (var user : List.of("first", "second@example")) {
                server.withClient(jedis -> jedis.aclSetUser(user, "on", ">p@ss:/+$1", "+@all"));
            }
            var config = TestConfig.of(RedisConfig.class, Map.of("incumbent.redis.username-file", file.toString()));
            var client = ClientOptions.createClient(
                    vertx,
                    new RedisOptions().setConnectionString(server.url()),
                    RedisCredentials.forRedis(config, Optional.of("p@ss:/+$1")));
            assertThat(send(client, Request.cmd(Command.ACL).arg("WHOAMI"))).isEqualTo("first");

            Files.writeString(file, "second@example\n");

            assertThat(send(client, Request.cmd(Command.ACL).arg("WHOAMI"))).isEqualTo("second@example");
        }
    }

    @Test
    void logsInAsUserInAddressWithPasswordFromSettings() throws Exception {
        try (var server = RedisServer.start("--user", "app", "on", ">secret", "+@all")) {
            var options = new RedisOptions().setConnectionString("redis://app@127.0.0.1:" + server.port());
            var client = ClientOptions.createClient(vertx, options, () -> new RedisCredentials("other", "secret"));

            assertThat(send(client, Request.cmd(Command.ACL).arg("WHOAMI"))).isEqualTo("app");
        }
    }

    @Test
    void followsPrimaryThroughSentinelWithItsOwnPassword() throws Exception {
        try (var first = RedisServer.start();
                var second = RedisServer.start()) {
            for (var server : List.of(first, second)) {
                server.withClient(jedis -> jedis.configSet("requirepass", "of-redis"));
            }
            int port = Ports.free();
            var sentinel = startSentinel(first, port);
            try {
                var options = new RedisOptions()
                        .setType(RedisClientType.SENTINEL)
                        .setMasterName("primary")
                        .setEndpoints(List.of("redis://127.0.0.1:" + Ports.free(), "redis://127.0.0.1:" + port));
                var config =
                        TestConfig.of(RedisConfig.class, Map.of("incumbent.redis.sentinel-password", "of-sentinel"));
                var redis = RedisCredentials.forRedis(config, Optional.of("of-redis"));
                var client = ClientOptions.createSentinelClient(
                        vertx,
                        options,
                        redis,
                        RedisCredentials.forSentinels(config).orElseThrow());
                awaitConnectedTo(client, first);

                try (var admin = new Jedis("127.0.0.1", port, 60_000)) {
                    admin.auth("of-sentinel");
                    admin.sentinelRemove("primary");
                    admin.sentinelMonitor("primary", "127.0.0.1", second.port(), 1);
                }
                awaitConnectedTo(client, second);

                for (var wrong : List.of(
                        ClientOptions.createClient(vertx, options, redis),
                        ClientOptions.createSentinelClient(vertx, options, redis, redis))) {
                    var failure = catchThrowable(() -> send(wrong, Request.cmd(Command.PING)));
                    assertThat(new RedisErrorMessage(config).explain(failure).text())
                            .contains("Sentinel authentication failed", "incumbent.redis.sentinel-password");
                }
            } finally {
                sentinel.destroyForcibly().waitFor();
            }
        }
    }

    private Process startSentinel(RedisServer primary, int port) throws Exception {
        var configuration =
                Files.writeString(directory.resolve("sentinel.conf"), """
                port %d
                bind 127.0.0.1
                dir %s
                requirepass of-sentinel
                sentinel monitor primary 127.0.0.1 %d 1
                sentinel auth-pass primary of-redis
                """.formatted(port, directory, primary.port()));
        return new ProcessBuilder(primary.executable().toString(), configuration.toString(), "--sentinel")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("sentinel.log").toFile())
                .start();
    }

    private static void awaitConnectedTo(Redis client, RedisServer server) {
        Awaitility.await()
                .atMost(1, TimeUnit.MINUTES)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                send(client, Request.cmd(Command.INFO).arg("server")))
                        .contains("tcp_port:" + server.port()));
    }

    private static String send(Redis client, Request request) throws Exception {
        return String.valueOf(
                client.send(request).toCompletionStage().toCompletableFuture().get(1, TimeUnit.MINUTES));
    }
}
