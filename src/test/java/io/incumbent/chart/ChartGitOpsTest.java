package io.incumbent.chart;

import static io.incumbent.chart.Manifests.environment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.stores.NeedsServers;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the output of {@code helm template} is safe to store in Git and to apply in any namespace. */
@NeedsServers
@Tag("helm")
class ChartGitOpsTest {

    private static final String STORES = "stores.existingSecret=stores";
    private static final String ALL_HOOKS = STORES + ",incumbent.routing=label,upgradeCheck.enabled=true,"
            + "tests.failover=true,migrate.enabled=true,migrate.existingSecret=owner";

    private static Manifests renderInDefault(String values) throws Exception {
        return HelmChart.renderRelease("default", List.of("--set", values));
    }

    @Test
    void defaultNamespaceNeedsAGroupUnlessTheStoresAreBundled() throws Exception {
        assertThatThrownBy(() -> renderInDefault(STORES))
                .hasMessageContaining("keep its current name with incumbent.election.group=default.default");

        var bundled = renderInDefault("bundled.enabled=true").named("Deployment", "default-incumbent");
        assertThat(environment(bundled.at("/spec/template/spec/containers/0")))
                .containsEntry("INCUMBENT_ELECTION_GROUP", "default.default");
    }

    @Test
    void nothingDependsOnTheNamespaceOnceTheGroupIsNamed() throws Exception {
        var manifests = HelmChart.render(List.of("--set", ALL_HOOKS + ",incumbent.election.group=orders"));

        assertThat(manifests.all("RoleBinding")).hasSize(4);
        assertThat(manifests.objects().toString()).doesNotContainPattern("[\".]web[\".]");
    }

    /** Kubernetes rejects a change to a Job or a Pod, so each changed one must be a new object. */
    @Test
    void changedHooksGetNewNames() throws Exception {
        var before = HelmChart.render(List.of("--set", ALL_HOOKS));
        var after = HelmChart.render(List.of("--set", ALL_HOOKS + ",image.tag=next"));

        assertThat(HelmChart.renderUncached(List.of("--set", ALL_HOOKS))).isEqualTo(before);
        assertThat(after.pods())
                .extracting(Manifests.Pod::owner)
                .hasSize(6)
                .filteredOn(owner ->
                        before.pods().stream().anyMatch(pod -> pod.owner().equals(owner)))
                .containsExactly("Deployment demo-incumbent");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "incumbent.sources.shop.secret=hunter2",
                "incumbent.sources.shop.secrets=hunter2",
                "incumbent.sources.shop.secrets=$(NEW)\\,hunter2",
                "jvmOptions=-Dincumbent.sources.shop.secret=hunter2",
                "incumbent.sources.shop.verify-token=hunter2",
                "incumbent.sources.shop.delivery-secrets=hunter2",
                "incumbent.sources.shop.authorization=hunter2",
                "incumbent.sources.shop.url=https://user:hunter2@shop.example",
                "incumbent.redis.sentinel-password=hunter2",
                "incumbent.schema.direct-url=postgresql://db/incumbent?password=hunter2",
                "extraEnv[0].name=INCUMBENT_SOURCES_SHOP_SECRET,extraEnv[0].value=hunter2",
                "extraEnv[0].name=incumbent.sources.my-shop.secret,extraEnv[0].value=hunter2"
            })
    void rejectsSecretThatWouldAppearInTheWorkload(String value) throws Exception {
        assertThat(HelmChart.template(List.of("--set", STORES, "--set", value)).output())
                .contains("contains a secret", "secretKeyRef")
                .doesNotContain("hunter2");
    }

    @Test
    void acceptsSettingsThatOnlyReferToASecret() throws Exception {
        var values = "incumbent.sources.shop.secret-pointer=/token,incumbent.redis.password-file=/keys/password,"
                + "incumbent.delivery.authorization=Bearer $(TOKEN),incumbent.dispatch.url=http://app:3000/a@b";

        assertThat(HelmChart.template(List.of("--set", STORES, "--set", values)).exitCode())
                .isZero();
    }
}
