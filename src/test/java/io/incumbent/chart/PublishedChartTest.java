package io.incumbent.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.incumbent.stores.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the steps of the release workflow that pin digests, without a registry, and renders the resulting chart. */
@NeedsServers
@Tag("helm")
class PublishedChartTest {

    private static final String IMAGE = "registry.example/team/incumbent";
    private static final Map<String, String> DIGESTS = Map.of(
            "jvm", "sha256:" + "1".repeat(64),
            "native", "sha256:" + "2".repeat(64),
            "own", "sha256:" + "3".repeat(64));

    /** Behaves like the older versions of Buildx, which ignore a format without "json". */
    private static final String DOCKER_STUB = """
            #!/bin/sh
            case "$*" in
                *inspect*-jvm*json*) printf '"%s"' "$JVM" ;;
                *inspect*json*) printf '"%s"' "$NATIVE" ;;
                *inspect*) printf 'Name: %s\\nDigest: %s\\n' "$4" "$NATIVE" ;;
            esac
            """;

    /** Skips the Helm commands that contact a registry. */
    private static final String HELM_STUB = """
            helm() { case $1 in registry | push) ;; *) command "${HELM:-helm}" "$@" ;; esac; }
            """;

    @TempDir
    private static Path workspace;

    @BeforeAll
    static void publish() throws Exception {
        run("mkdir -p release src/main; cp -R \"$PROJECT\"/{helm,scripts} .");
        run("cp -R \"$PROJECT/src/main/docker\" src/main");
        var tools = Files.createDirectory(workspace.resolve("tools"));
        Files.setPosixFilePermissions(
                Files.writeString(tools.resolve("docker"), DOCKER_STUB), PosixFilePermissions.fromString("rwx------"));
        runStep("Create the multi-architecture manifests");
        runStep("Publish the chart");
    }

    @ParameterizedTest
    @CsvSource({
        "image.pullPolicy=Always,         registry.example/team/incumbent, jvm",
        "image.runtime=native,            registry.example/team/incumbent, native",
        "image.repository=mirror/replica, mirror/replica,                  jvm"
    })
    void pinsImageOfSelectedRuntime(String value, String repository, String runtime) throws Exception {
        assertThat(images(value)).containsOnly(repository + "@" + DIGESTS.get(runtime));
    }

    @Test
    void tagOrDigestReplacesPinnedImage() throws Exception {
        assertThat(images("image.tag=v2")).containsOnly(IMAGE + ":v2");
        assertThat(images("image.digest=" + DIGESTS.get("own"))).containsOnly(IMAGE + "@" + DIGESTS.get("own"));
    }

    @Test
    void pinsDefaultBaseImages() throws Exception {
        assertThat(runStep("Resolve the base image digests").lines())
                .hasSize(3)
                .allMatch(line -> line.matches("(jvm|builder|maven)=\\w+\\.io/[\\w/-]+@sha256:\\d{64}"));
    }

    private static List<String> images(String value) throws Exception {
        var manifests = HelmChart.render(
                workspace.resolve("release/incumbent-1.2.3.tgz"),
                List.of("--values", "helm/incumbent/ci/migrate-values.yaml", "--set", value));
        return manifests.pods().stream()
                .map(pod -> pod.container().path("image").asText())
                .toList();
    }

    private static String runStep(String name) throws Exception {
        var workflow = new YAMLMapper()
                .readTree(Path.of(".github/workflows/release.yml").toFile());
        var step = workflow.findParents("run").stream()
                .filter(candidate -> candidate.path("name").asText().startsWith(name))
                .findAny()
                .orElseThrow();
        return run(HELM_STUB + step.path("run").asText());
    }

    private static String run(String script) throws IOException, InterruptedException {
        var builder = new ProcessBuilder("bash", "-e", "-c", script)
                .directory(workspace.toFile())
                .redirectErrorStream(true);
        var environment = builder.environment();
        environment.put("PROJECT", Path.of("").toAbsolutePath().toString());
        environment.put("PATH", workspace.resolve("tools") + ":" + System.getenv("PATH"));
        environment.put("IMAGE", IMAGE);
        environment.put("VERSION", "1.2.3");
        environment.put("JVM", DIGESTS.get("jvm"));
        environment.put("NATIVE", DIGESTS.get("native"));
        environment.put("GITHUB_OUTPUT", workspace.resolve("output").toString());
        var process = builder.start();
        var output = process.inputReader().readAllAsString();
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
