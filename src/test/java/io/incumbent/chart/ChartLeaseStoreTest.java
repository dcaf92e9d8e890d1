package io.incumbent.chart;

import static io.incumbent.chart.Manifests.environment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.stores.NeedsServers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the chart values {@code leaseStore} and {@code keepRedis}. */
@NeedsServers
@Tag("helm")
class ChartLeaseStoreTest {

    private static final String VARIABLE = "INCUMBENT_ELECTION_LEASE_STORE";
    private static final String BUNDLED = "bundled.enabled=true,bundled.password=secret,networkPolicy.enabled=true";
    private static final String SWITCHING = BUNDLED + ",leaseStore=postgresql,keepRedis=true";

    private static Manifests render(String values) throws Exception {
        return HelmChart.render(List.of("--set", values));
    }

    @Test
    void usesRedisByDefault() throws Exception {
        assertThat(environment(render("stores.existingSecret=stores").instance().container()))
                .containsKey("INCUMBENT_REDIS_HOSTS")
                .doesNotContainKey(VARIABLE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                BUNDLED + ",prometheusRule.enabled=true,dashboard.enabled=true",
                "stores.databaseUrl=jdbc:postgresql://a/b,stores.databaseUsername=c",
                "stores.existingSecret=stores,stores.redisHosts=redis://a,stores.redisPassword=b,"
                        + "incumbent.redis.password-file=/a,incumbent.election.redis-outage=ride-through",
                "stores.existingSecret=stores,stores.tls.redis.secret=ca,migrate.enabled=true,migrate.existingSecret=a",
                "stores.existingSecret=stores,stores.tls.redis.secret=client,"
                        + "stores.tls.redis.certificateKey=tls.crt,stores.tls.redis.keyKey=tls.key"
            })
    void rendersNothingForRedisWithPostgresql(String values) throws Exception {
        var manifests = render("leaseStore=postgresql," + values);

        assertThat(environment(manifests.instance().container())).containsEntry(VARIABLE, "postgresql");
        assertThat(manifests.objects())
                .allSatisfy(object -> assertThat(object.toString()).doesNotContainIgnoringCase("redis"));
    }

    @Test
    void passesOutageSettingsOnlyToInstances() throws Exception {
        var manifests = render("stores.existingSecret=stores,migrate.enabled=true,migrate.existingSecret=a,"
                + "incumbent.election.database-outage=ride-through,incumbent.election.database-outage-limit=10m");

        assertThat(environment(manifests.instance().container()))
                .containsEntry("INCUMBENT_ELECTION_DATABASE_OUTAGE", "ride-through")
                .containsEntry("INCUMBENT_ELECTION_DATABASE_OUTAGE_LIMIT", "10m");
        assertThat(manifests.job("migrate").toString()).doesNotContain("OUTAGE");
    }

    @Test
    void rejectsDatabaseRideThroughWithPostgresql() {
        assertThatThrownBy(() -> render(SWITCHING + ",incumbent.election.database-outage=ride-through"))
                .hasMessageContaining("database-outage=ride-through requires leaseStore=redis");
    }

    @Test
    void keepRedisChangesOnlyTheDeployment() throws Exception {
        var switching = render(SWITCHING);

        assertThat(withoutDeployment(switching)).isEqualTo(withoutDeployment(render(BUNDLED)));
        assertThat(switching.instance().spec())
                .isEqualTo(render(BUNDLED + ",leaseStore=postgresql").instance().spec());
    }

    @Test
    void notesDescribeTheRemainingSteps(@TempDir Path chartCopy) throws Exception {
        assertThat(HelmChart.notes(chartCopy, List.of("--set", SWITCHING)))
                .contains("Use synchronous replication", "upgrade again with keepRedis=false");
    }

    private static List<JsonNode> withoutDeployment(Manifests manifests) {
        // The image check is a copy of the Deployment's pod.
        var excluded = List.of(manifests.deployment(), manifests.job("image-check"));
        return manifests.objects().stream()
                .filter(object -> !excluded.contains(object))
                .toList();
    }
}
