package io.incumbent.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreCredentialsTest {

    @ParameterizedTest
    @CsvSource({
        "QUARKUS_DATASOURCE_COORDINATION_JDBC_URL, jdbc:postgresql://db/a?password=sesame, true",
        "QUARKUS_DATASOURCE__VERIFY__JDBC_URL, postgresql://a:sesame@db/a, true",
        "_DEV_QUARKUS_DATASOURCE_JDBC_URL, postgresql://a:sesame@db/a, true",
        "QUARKUS_REDIS_HOSTS, 'redis://a,redis://:sesame@b', true",
        "quarkus.redis.password, sesame, true",
        "quarkus_datasource_setup_jdbc_additional_jdbc_properties_password, sesame, true",
        "%prod.incumbent.redis.sentinel-password, sesame, true",
        "QUARKUS_DATASOURCE_JDBC_URL, jdbc:postgresql://db/a, false",
        "QUARKUS_DATASOURCE_ORDERS_JDBC_URL, postgresql://a:sesame@db/a, false",
        "PROGRAM:QUARKUS_REDIS_HOSTS, redis://:sesame@b, false",
        "PGPASSWORD, sesame, false"
    })
    void findsStoreSettingsWithPasswordInAnySpelling(String name, String value, boolean expected) {
        assertThat(find(Map.of(name, value), Map.of(), List.of()).contains(name))
                .isEqualTo(expected);
    }

    @Test
    void findsOnlyReferencedVariablesThatContainStorePassword() {
        var environment = Map.of(
                "INCUMBENT_REDIS_HOSTS", "${REDIS_URL}",
                "REDIS_URL", "rediss://default:p%40ss@cache",
                "DB_HOST", "db",
                "DB_PASSWORD", "sesame",
                "SHARED_SECRET", "signature",
                "PGPASSWORD", "sesame",
                "APP_URL", "postgresql://app:${PGPASSWORD}@db/app");
        var file = Map.of(
                "incumbent.database.url", "postgresql://${DB_HOST}/incumbent",
                "incumbent.database.password", "${UNSET:${indirect}}",
                "indirect", "${db.password}",
                "incumbent.delivery.secrets", "${SHARED_SECRET}");

        assertThat(find(environment, file, List.of())).containsExactlyInAnyOrder("REDIS_URL", "DB_PASSWORD");
    }

    @ParameterizedTest
    @CsvSource({"$DB_PASSWORD", "${DB_PASSWORD-none}"})
    void findsReferenceThatDotEnvFileHasResolved(String reference) {
        var resolved = Map.of("incumbent.database.password", "sesame");

        assertThat(find(Map.of("DB_PASSWORD", "sesame"), resolved, List.of("INCUMBENT_DATABASE_PASSWORD=" + reference)))
                .containsExactly("DB_PASSWORD");
    }

    private static Set<String> find(Map<String, String> environment, Map<String, String> file, List<String> lines) {
        var config = new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .withSources(new EnvConfigSource(environment, 300), new PropertiesConfigSource(file, "file", 298))
                .build();
        return StoreCredentials.find(environment, config, lines);
    }
}
