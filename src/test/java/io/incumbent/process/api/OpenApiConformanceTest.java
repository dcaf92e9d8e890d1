package io.incumbent.process.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Slice;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.Program;
import io.incumbent.stores.RedisServer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Uses Schemathesis to send valid and invalid requests to a leader and a standby, and checks the responses against the
 * OpenAPI document. Run it with {@code make test SUITE=programs}.
 */
@Tag("programs")
@NeedsProcesses
@Timeout(600)
class OpenApiConformanceTest {

    private static final Map<String, String> SETTINGS = Map.of(
            "INCUMBENT_SIGNALS_AUTHENTICATION",
            "bearer",
            "INCUMBENT_SIGNALS_BEARER_TOKENS",
            Schemathesis.TOKEN,
            "INCUMBENT_DISPATCH_AUTHENTICATION",
            "bearer",
            "INCUMBENT_DISPATCH_BEARER_TOKENS",
            Schemathesis.TOKEN);

    @Test
    void leaderAndStandbyConformToOpenApiDocument() throws Exception {
        Program.SCHEMATHESIS.path(); // Check that Schemathesis is installed before starting anything.
        var postgres = PostgresServer.shared();
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.stableEnvironment(postgres, postgres.newDatabase(), redis), SETTINGS))) {
            cluster.start();
            cluster.start();
            var leader = cluster.awaitLeader();
            var standby = cluster.others(leader).getFirst();

            for (var instance : Slice.of(List.of(leader, standby), 2)) {
                var document = "http://127.0.0.1:" + instance.httpPort() + "/q/openapi?format=json";
                // An instance does not serve the observer's paths, which ObserverOpenApiTest covers.
                Schemathesis.assertConforms(instance, document, List.of("--exclude-tag=Observer", "--max-examples=50"));
            }
            assertThat(cluster.log(leader) + cluster.log(standby)).doesNotContain("request failed");
        }
    }
}
