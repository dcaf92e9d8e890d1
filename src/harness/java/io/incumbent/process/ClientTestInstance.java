package io.incumbent.process;

import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.util.Map;

/**
 * Runs an instance on an empty database for the tests in {@code clients/java}, which have a class path of their own.
 * It prints the socket and the JDBC URL, and stops when its standard input is closed.
 */
final class ClientTestInstance {

    private ClientTestInstance() {}

    public static void main(String[] arguments) throws IOException {
        try (var processes = ProcessGroup.named("incumbent-client-tests").open();
                var postgres = PostgresServer.start();
                var redis = RedisServer.start()) {
            var database = postgres.newDatabase();
            var socket = processes.directory().resolve("s").toString();
            var environment = InstanceCluster.withOverrides(
                    InstanceCluster.stableEnvironment(postgres, database, redis), InstanceCluster.FREQUENT_RENEWALS);
            try (var cluster = InstanceCluster.of(environment)) {
                cluster.start(Map.of(
                        "INCUMBENT_APPLICATION_SOCKET",
                        socket,
                        "INCUMBENT_APPLICATION_STOP_TIMEOUT",
                        "500ms",
                        // A stall of a virtual machine would otherwise count as a suspension, and stop the work.
                        "INCUMBENT_ELECTION_MARGIN",
                        "8s"));
                System.out.println("instance " + socket + " " + database + "?user=" + postgres.user());
                System.in.readAllBytes();
            }
        }
    }
}
