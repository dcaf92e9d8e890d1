package io.incumbent.bench;

import static org.awaitility.Awaitility.await;

import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A program that stores webhooks in PostgreSQL and delivers them to a target. */
sealed interface Relay {

    String name();

    /** Starts the program and waits until it accepts webhooks. Without a target, it only stores them. */
    Running start(ProcessGroup processes, String databaseUrl, Optional<String> target) throws Exception;

    /** @param stopStores stops the stores that were started for this process */
    record Running(Process process, int port, Runnable stopStores) implements AutoCloseable {

        @Override
        public void close() {
            process.destroy();
            process.onExit().join();
            stopStores.run();
        }
    }

    /** @param settings the settings that differ from the defaults, as environment variables */
    record Incumbent(String name, List<String> command, Map<String, String> settings) implements Relay {

        Incumbent with(String variable, String value) {
            var all = new HashMap<>(settings);
            all.put(variable, value);
            return new Incumbent(name, command, all);
        }

        @Override
        public Running start(ProcessGroup processes, String databaseUrl, Optional<String> target) throws Exception {
            var redis = RedisServer.start();
            var environment = new HashMap<>(settings);
            environment.put("INCUMBENT_DATABASE_URL", databaseUrl);
            environment.put("INCUMBENT_DATABASE_USERNAME", PostgresServer.USER);
            environment.put("INCUMBENT_REDIS_HOSTS", redis.url());
            environment.put("INCUMBENT_ELECTION_GROUP", "delivery");
            environment.put("INCUMBENT_SIGNALS_AUTHENTICATION", "none");
            target.ifPresent(url -> environment.put("INCUMBENT_DISPATCH_URL", url));
            var instance = BenchInstance.start(processes, environment, command);
            return new Running(instance.process(), instance.port(), redis::close);
        }
    }

    /** The relay in {@code src/bench/river}. */
    record River(String binary) implements Relay {

        @Override
        public String name() {
            return "River";
        }

        @Override
        public Running start(ProcessGroup processes, String databaseUrl, Optional<String> target) throws IOException {
            int port = Ports.free();
            var url = databaseUrl.replace("jdbc:postgresql://", "postgresql://" + PostgresServer.USER + "@");
            var command = new ArrayList<>(List.of(binary, url, "127.0.0.1:" + port));
            target.ifPresent(command::add);
            var log = processes.directory().resolve("river-" + port + ".log");
            var process = processes.start(command, Map.of(), log);
            await("River listens")
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> Ports.isInUse(port) || !process.isAlive());
            if (!process.isAlive()) {
                throw new IllegalStateException("the River relay exited:\n" + Files.readString(log));
            }
            return new Running(process, port, () -> {});
        }
    }
}
