package io.incumbent.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.stores.NeedsServers;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Kubernetes allows names such as {@code 2024}, but rejects a manifest in which YAML reads one as a number. */
@NeedsServers
@Tag("helm")
class ChartQuotingTest {

    private static final String NAME = "2024";

    private static final List<String> NAMES = List.of(
            "nameOverride",
            "fullnameOverride",
            "priorityClassName",
            "image.pullSecrets[0]",
            "ingress.className",
            "topologySpread.keys[0]",
            "bundled.postgresql.image",
            "bundled.persistence.storageClass",
            "stores.secretKeys.databaseUrl",
            "credentials.existingSecret",
            "credentials.secretKeys.deliverySecrets",
            "migrate.existingSecret",
            "migrate.secretKeys.databaseUsername");

    @ParameterizedTest
    @MethodSource("io.incumbent.chart.ChartTemplateTest#values")
    void rendersNumericNamesAsStrings(Path values) throws Exception {
        var names = NAMES.stream().map(path -> path + "=" + NAME).collect(Collectors.joining(","));

        var manifests = HelmChart.renderRelease(
                NAME,
                List.of(
                        "--values",
                        values.toString(),
                        "--set-string",
                        names,
                        "--set",
                        "incumbent.routing=label,tests.failover=true"));

        assertThat(manifests.objects().stream()
                        .flatMap(object -> unquotedNames(object.path("kind").asText(), object)))
                .isEmpty();
        assertThat(Manifests.environment(manifests.all("Deployment").getFirst().at("/spec/template/spec/containers/0")))
                .hasEntrySatisfying(
                        "INCUMBENT_KUBERNETES_POD_SELECTOR",
                        selector -> assertThat(selector)
                                .startsWith("app.kubernetes.io/name=2024,app.kubernetes.io/instance=2024,"));
    }

    private static Stream<String> unquotedNames(String path, JsonNode node) {
        if (node.isObject()) {
            return node.propertyStream().flatMap(field -> unquotedNames(path + "/" + field.getKey(), field.getValue()));
        }
        return node.isNumber() && node.asText().equals(NAME)
                ? Stream.of(path)
                : node.valueStream().flatMap(element -> unquotedNames(path, element));
    }
}
