package io.incumbent.chart;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that the Ingress and the HTTPRoute send a path to all instances only if a standby stores its webhooks. */
@NeedsServers
@Tag("helm")
class ChartIntakeRoutingTest {

    private static final String LEADER = "demo-incumbent";
    private static final String INTAKE = "demo-incumbent-intake";
    private static final String EXPOSED = """
            stores: {existingSecret: stores}
            ingress: {enabled: true, hosts: [hooks.example.com]}
            httpRoute: {enabled: true, parentRefs: [{name: gateway}]}
            """;

    private final Path directory;

    ChartIntakeRoutingTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void routesOnlySourcesThatDoNotRetryToAllInstances() throws Exception {
        assertIntakePaths(
                """
                incumbent:
                  sources:
                    code: {scheme: github}
                    custom: {scheme: hmac}
                    github: {scheme: stripe}
                    overridden: {scheme: github, retries: true}
                    payments: {scheme: stripe, retries: false}
                    plain: {url: "http://orders"}
                    quoted: {retries: "false"}
                """, "/signals/code", "/signals/custom", "/signals/payments", "/signals/plain", "/signals/quoted");
    }

    @Test
    void findsSourcesInExtraEnv() throws Exception {
        assertIntakePaths("""
                incumbent: {sources: {my-shop: {scheme: stripe}, mirror: {retries: true}}}
                extraEnv:
                  - {name: INCUMBENT_SOURCES_GITHUB_SCHEME, value: github}
                  - {name: INCUMBENT_SOURCES_GITHUB_SECRET, valueFrom: {secretKeyRef: {name: a, key: b}}}
                  - {name: INCUMBENT_SOURCES_STRIPE_SCHEME, value: stripe}
                  - {name: INCUMBENT_SOURCES_MY_SHOP_RETRIES, value: "false"}
                  - {name: INCUMBENT_SOURCES_MIRROR_SCHEME, value: github}
                """, "/signals/github", "/signals/my-shop");
    }

    @Test
    void createsIntakeServiceIfAllSourcesAreInExtraEnv() throws Exception {
        assertIntakePaths("extraEnv: [{name: INCUMBENT_SOURCES_CODE_SCHEME, value: github}]", "/signals/code");
    }

    @Test
    void routesEverythingToLeaderWithoutSources() throws Exception {
        assertIntakePaths("");
    }

    @Test
    void routesPlainPathIfDefaultSourceDoesNotRetry() throws Exception {
        assertIntakePaths("incumbent: {sources: {default: {scheme: github}}}", "/signals", "/signals/default");
    }

    @Test
    void routesAllSourcesUnderStorePolicy() throws Exception {
        assertIntakePaths(
                "incumbent: {signals: {standby-policy: store}, sources: {stripe: {scheme: stripe}}}",
                "/signals",
                "/signals/stripe");
    }

    /** With this policy, a standby would respond with 200 and discard the webhook. */
    @Test
    void routesNothingToStandbysUnderRejectPolicy() throws Exception {
        assertIntakePaths("incumbent: {signals: {standby-policy: reject}, sources: {github: {scheme: github}}}");
    }

    @Test
    void splitsManySourcesIntoSeveralHttpRouteRules() throws Exception {
        var names = IntStream.range(10, 30).mapToObj(number -> "repo" + number).toList();

        assertIntakePaths(
                names.stream()
                        .map(name -> name + ": {scheme: github}")
                        .collect(joining(", ", "incumbent: {sources: {", "}}")),
                names.stream().map(name -> "/signals/" + name).toArray(String[]::new));
    }

    @Test
    void notesListPathsAndWarnAboutSourcesThatChartCannotClassify() throws Exception {
        var values = """
                incumbent: {sources: {github: {scheme: github}}}
                extraEnv:
                  - {name: INCUMBENT_SOURCES_HIDDEN_SCHEME, valueFrom: {configMapKeyRef: {name: a, key: b}}}
                """;

        assertIntakePaths(values, "/signals/github");
        assertThat(HelmChart.notes(directory.resolve("chart"), arguments(values)))
                .contains(INTAKE, "/signals/github", "incumbent.sources.hidden.retries", "starting or stopping");
    }

    private void assertIntakePaths(String values, String... expected) throws Exception {
        var manifests = HelmChart.renderUncached(arguments(values));

        var ingress = new ArrayList<String>();
        for (var path : manifests.findOne("Ingress", "").at("/spec/rules/0/http/paths")) {
            ingress.add(path.path("pathType").asText() + " " + path.path("path").asText() + " "
                    + path.at("/backend/service/name").asText());
        }
        var httpRoute = new ArrayList<String>();
        for (var rule : manifests.findOne("HTTPRoute", "").at("/spec/rules")) {
            assertThat(rule.path("matches")).hasSizeBetween(1, 8);
            for (var match : rule.path("matches")) {
                httpRoute.add(match.at("/path/type").asText().replace("PathPrefix", "Prefix") + " "
                        + match.at("/path/value").asText() + " "
                        + rule.at("/backendRefs/0/name").asText());
            }
        }

        var routes = new ArrayList<String>();
        for (var path : expected) {
            routes.add("Exact " + path + " " + INTAKE);
            routes.add("Exact " + path + "/ " + INTAKE);
        }
        routes.add("Prefix /signals " + LEADER);
        assertThat(ingress).isEqualTo(routes);
        assertThat(httpRoute).isEqualTo(routes);
        if (expected.length > 0) {
            assertThat(manifests.all("Service")).extracting(Manifests::name).contains(INTAKE);
        }
    }

    private List<String> arguments(String values) throws Exception {
        var file = Files.writeString(directory.resolve("values.yaml"), EXPOSED + values);
        return List.of("--values", file.toString());
    }
}
