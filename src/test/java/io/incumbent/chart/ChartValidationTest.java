package io.incumbent.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that invalid values are rejected before installation, with a message that explains the fix. */
@NeedsServers
@Tag("helm")
class ChartValidationTest {

    private static final String STORES_SECRET_VALUE = "stores.existingSecret=stores";

    /** Helm reports all schema violations together, so one invocation covers every case. */
    @Test
    void rejectsSchemaViolations() throws Exception {
        var expectedMessages = Map.ofEntries(
                Map.entry("replica=2", "at '': additional properties 'replica' not allowed"),
                Map.entry("incumbent.election.tll=5s", "additional properties 'tll' not allowed"),
                Map.entry("image.registry=example.com", "additional properties 'registry' not allowed"),
                Map.entry("incumbent.routing=dns", "/routing': value must be one of"),
                Map.entry("replicas=-1", "/replicas': minimum: got -1, want 0"),
                Map.entry("incumbent.election.drain-timeout=5", "/drain-timeout': got number, want string"),
                Map.entry("incumbent.dispatch.drain-timeout=5 seconds", "'5 seconds' does not match pattern"),
                Map.entry("image.digest=sha256:12", "'sha256:12' does not match pattern"),
                Map.entry("stores.databaseUrl=mysql://db/incumbent", "/databaseUrl': 'mysql://db/incumbent'"),
                Map.entry("podSecurity.runAsUser=0", "/runAsUser': minimum: got 0, want 1"),
                Map.entry("bundled.password=a b", "'a b' does not match pattern"));

        assertRejected(expectedMessages.keySet().stream(), expectedMessages.values());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            incumbent.shutdown.answer-on=1s | answer-on
            incumbent.ledger.timeout=1s | ledger
            incumbent.election.hostname=a | all pods would share it
            incumbent.kubernetes.service=a | fills in these settings for each pod
            incumbent.election.group=a b | Use only letters, digits, dots, hyphens and underscores
            incumbent.database.password=x | Use a Secret, or stores.databasePassword for evaluation
            incumbent.redis.hosts=x | Use a Secret, or stores.redisHosts for evaluation
            incumbent.signals.secrets=x | Use a Secret, or credentials.signalsSecrets for evaluation
            incumbent.delivery.secrets=x | Use a Secret, or credentials.deliverySecrets for evaluation
            extraEnv[0].name=INCUMBENT_ELECTION_HOSTNAME | all pods would share it
            extraEnv[0].name=INCUMBENT_SHUTDOWN_DRAIN_DELAY | already set. Remove the duplicate
            extraEnv[0].name=INCUMBENT_REDIS_HOSTS | already set. Remove the duplicate
            extraEnv[0].name=JAVA_TOOL_OPTIONS | already set. Remove the duplicate
            extraEnv[0].name=QUARKUS_HTTP_PORT | Set ports.http or ports.management instead
            extraEnv[0].name=A,extraEnv[1].name=A | extraEnv sets A, which is already set
            extraEnv[0].name=incumbent.sources.a-b.scheme | Set it as a chart value
            extraEnv[0].name=incumbent.sources.a-b.id,incumbent.sources.a-b.id=/id | already set. Remove the duplicate
            bundled.enabled=true | bundled.enabled and stores.existingSecret are both set
            image.tag=v1,image.digest=sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef \
            | Leave the tag empty
            rollout.terminationGracePeriodSeconds=30 | can take 88 seconds
            incumbent.dispatch.drain-timeout=2m,rollout.terminationGracePeriodSeconds=100 | can take 203 seconds
            cpu.limit=200m | Use at least 500m or no limit
            cpu.limit=0.4 | Use at least 500m or no limit
            probes.startup.failureThreshold=10 | allows only 20 s for startup
            leaseStore=postgres | leaseStore
            incumbent.election.lease-store=postgresql | Set leaseStore instead
            extraEnv[0].name=INCUMBENT_ELECTION_LEASE_STORE | Set leaseStore instead
            networkPolicy.enabled=true,leaseStore=postgresql | unable to reach PostgreSQL. Add
            networkPolicy.enabled=true | unable to reach PostgreSQL and Redis
            ingress.enabled=true | Specify the hostnames
            httpRoute.enabled=true | Specify the Gateway
            incumbent.signals.authentication=standard-webhooks | credentials.signalsSecrets is missing
            incumbent.signals.authentication=bearer | credentials.signalsBearerTokens is missing
            incumbent.dispatch.authentication=bearer | credentials.dispatchBearerTokens is missing
            migrate.enabled=true | migrate.databaseUsername is missing
            migrate.secretKeys.databaseUrl=url,migrate.enabled=true,migrate.databaseUsername=a,\
            migrate.databasePassword=b | without migrate.existingSecret
            migrate.enabled=true,migrate.existingSecret=owner,incumbent.schema.mode=self \
            | so that it defaults to 'external'
            migrate.enabled=true,migrate.existingSecret=owner,migrate.giveUpAfter=10m | The deadline must be longer
            deliveryTls.secret=a,deliveryTls.certificateKey=tls.crt | must be set together
            stores.tls.redis.secret=a,stores.tls.redis.keyKey=tls.key | must be set together
            deliveryTls.secret=a,deliveryTls.caKey= | none of its keys are used
            deliveryTls.certificateKey=a,deliveryTls.keyKey=b | Specify the Secret
            stores.tls.redis.secret=ca,stores.redisHosts=redis://redis:6379 | TLS addresses must start with rediss://
            """)
    void rejectsInvalidValues(String values, String expectedMessage) throws Exception {
        assertRejected(Stream.of(STORES_SECRET_VALUE, values), List.of(expectedMessage));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas=3 | stores.databaseUrl is required
            stores.databaseUrl=jdbc:postgresql://a/b,stores.databaseUsername=c | stores.redisHosts is required
            stores.databaseUrl=jdbc:postgresql://a/b,stores.databaseUsername=c | set leaseStore=postgresql
            bundled.enabled=true,migrate.enabled=true | the instances migrate the bundled database
            bundled.enabled=true,incumbent.schema.mode=external | would never be migrated
            bundled.enabled=true,stores.redisHosts=redis://a | either the bundled stores or your own
            bundled.enabled=true,stores.tls.redis.secret=ca | the bundled stores do not support TLS
            """)
    void rejectsInvalidValuesWithoutStoresSecret(String values, String expectedMessage) throws Exception {
        assertRejected(Stream.of(values), List.of(expectedMessage));
    }

    private static void assertRejected(Stream<String> values, Collection<String> expectedMessages) throws Exception {
        var arguments = values.flatMap(value -> Stream.of("--set", value)).toList();

        var outcome = HelmChart.template(List.copyOf(arguments));

        assertThat(outcome.output()).contains(expectedMessages);
        assertThat(outcome.exitCode()).isNotZero();
    }
}
