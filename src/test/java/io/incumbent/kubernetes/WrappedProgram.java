package io.incumbent.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A program that knows nothing about leadership, and the two ways to run it only on the leader.
 *
 * @param defaultTimings whether to keep all timings. Otherwise, a frozen program is detected sooner, and the lease is
 *     longer, because PostgreSQL can stall while pods start on a small machine.
 */
record WrappedProgram(String image, List<String> command, boolean defaultTimings) {

    static final String TIMER_IMAGE = TestImages.APPLICATION + ":timer";

    private static final Path KUSTOMIZATION = Path.of("deploy/kustomize");

    private static final String APPLICATION_VALUES = """
            resources: {requests: {cpu: 100m}}
            securityContext: {runAsNonRoot: true, readOnlyRootFilesystem: true, allowPrivilegeEscalation: false,
              capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}
            livenessProbe: {httpGet: {path: /health}}
            readinessProbe: {httpGet: {path: /health}}
            volumes: [{name: data, emptyDir: {}}]
            volumeMounts: [{name: data, mountPath: /data}]
            """;

    private static final String CHART_TIMINGS = """
            livenessProbe: {periodSeconds: 1, timeoutSeconds: 2}
            incumbent:
              upgradeCheck: {enabled: false}
              incumbent: {election: {ttl: 30s, call-timeout: 3s}, application: {stop-timeout: 10s}}
            """;

    private static final String PATCH_TIMINGS = """
            - {name: INCUMBENT_APPLICATION_HEALTH_INTERVAL, value: 1s}
            - {name: INCUMBENT_APPLICATION_HEALTH_TIMEOUT, value: 2s}
            - {name: INCUMBENT_ELECTION_TTL, value: 30s}
            - {name: INCUMBENT_ELECTION_CALL_TIMEOUT, value: 3s}
            """;

    void installByChart(Orders orders, Path directory) throws IOException {
        orders.wrapCommand();
        orders.enableOperatorCommands();
        orders.deploy(
                        image,
                        "--atomic",
                        values(directory, APPLICATION_VALUES),
                        values(directory, defaultTimings ? "" : CHART_TIMINGS),
                        "--set-json=incumbent.run.command=" + Json.encode(command))
                .expectSuccess();
    }

    /** Applies the shipped patch to the unedited chart, after adjusting the lines that it marks for the user. */
    void installByPatch(Orders orders, Path directory, Namespace namespace) throws IOException {
        var patch = Files.readString(KUSTOMIZATION.resolve("incumbent.yaml"));
        patch = replace(
                patch,
                "registry.example.com/incumbent:v1",
                TestImages.fromEnvironment().nativeImage().orElseThrow());
        patch = replace(patch, "[node, server.js]", Json.encode(command));
        patch = replace(patch, "value: orders}", "value: " + namespace.name() + "}");
        if (!defaultTimings) {
            patch = replace(patch, "env:\n", "env:\n" + PATCH_TIMINGS.indent(12));
        }
        Files.writeString(directory.resolve("incumbent.yaml"), patch);
        for (var file : List.of("kustomization.yaml", "budget.yaml", "role.yaml")) {
            Files.copy(KUSTOMIZATION.resolve(file), directory.resolve(file));
        }
        Files.writeString(
                directory.resolve("application.yaml"), orders.template(image, values(directory, APPLICATION_VALUES)));
        namespace.kubectl("apply", "--kustomize", directory.toString());
    }

    private static String values(Path directory, String yaml) throws IOException {
        return "--values=" + Files.writeString(Files.createTempFile(directory, "values", ".yaml"), yaml);
    }

    private static String replace(String text, String target, String replacement) {
        assertThat(text).containsOnlyOnce(target);
        return text.replace(target, replacement);
    }
}
