package io.incumbent.platform.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LiteralSecretsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pa$$w0rd",
                "a${b}c",
                "x${",
                "$",
                "a${HOME}b",
                "a${b:c}d",
                "\\$\\\\${b}",
                "${aes::x}",
                "}{:$1",
                "a\\b,c",
                " x "
            })
    void readsPasswordLiterally(String secret) {
        var config = config(
                Map.of(
                        "INCUMBENT_DATABASE_PASSWORD",
                        secret,
                        "QUARKUS_REDIS_PASSWORD",
                        secret + "\n",
                        "INCUMBENT_DATABASE_URL",
                        "jdbc:postgresql://db/x?password=pa$$w0rd${",
                        "DB_PASSWORD",
                        secret + "\r\n",
                        "HOME",
                        "/root"),
                Map.of(
                        "incumbent.redis.password",
                        "${DB_PASSWORD}",
                        "quarkus.datasource.jdbc.url",
                        "${incumbent.database.url}"));

        assertThat(List.of(
                        value(config, "incumbent.database.password"),
                        value(config, "quarkus.redis.password"),
                        value(config, "incumbent.redis.password")))
                .containsOnly(secret);
        assertThat(value(config, "quarkus.datasource.jdbc.url"))
                .isEqualTo("jdbc:postgresql://db/x?password=pa$$w0rd${");
    }

    @Test
    void readsTokenListLiterally() {
        var config = config(Map.of("INCUMBENT_SIGNALS_BEARER_TOKENS", "a$$b\\c${d},x\\,y$\n"), Map.of());

        assertThat(config.getValues("incumbent.signals.bearer-tokens", String.class))
                .containsExactly("a$$b\\c${d}", "x,y$");
    }

    @Test
    void expandsOnlyResolvableExpressionsInFiles() {
        var config = config(
                Map.of("NAME", "n"),
                Map.of(
                        "incumbent.database.password", "pa$$w0rd${b}${NAME}${",
                        "incumbent.signals.secrets", "${MISSING:${NAME}}",
                        "incumbent.redis.hosts", "redis://:a$b@${NAME}:1"));

        assertThat(value(config, "incumbent.database.password")).isEqualTo("pa$$w0rd${b}n${");
        assertThat(value(config, "incumbent.signals.secrets")).isEqualTo("n");
        assertThat(value(config, "incumbent.redis.hosts")).isEqualTo("redis://:a$b@n:1");
    }

    @Test
    void expandsExpressionsInNonSecretValues() {
        var config = config(
                Map.of("INCUMBENT_INSTANCE_NAME", "${POD}", "INCUMBENT_DATABASE_URL", "jdbc:${POD}", "POD", "p"),
                Map.of());

        assertThat(value(config, "incumbent.instance.name")).isEqualTo("p");
        assertThat(value(config, "incumbent.database.url")).isEqualTo("jdbc:p");
    }

    @Test
    void expandsFreeTextOnlyInPropertiesFile() {
        var text = "$$ $5 ${POD} \\${POD} $";
        var config = config(
                Map.of("INCUMBENT_SCHEDULES_A_BODY", text, "POD", "p"), Map.of("incumbent.schedules.b.body", text));

        assertThat(value(config, "incumbent.schedules.a.body")).isEqualTo(text);
        assertThat(value(config, "incumbent.schedules.b.body")).isEqualTo("$$ $5 p ${POD} $");
    }

    @Test
    void rereadsSecretFileOnEachUse(@TempDir Path directory) throws IOException {
        var path = Files.writeString(directory.resolve("password"), "pa$$w0rd\n");
        var file = new SecretFile("key", path.toString());
        assertThat(file.read()).isEqualTo("pa$$w0rd");

        Files.writeString(path, "next\n\n");
        assertThat(file.read()).isEqualTo("next\n");

        Files.writeString(path, "");
        assertThat(file.read())
                .as("an empty file is assumed to be in the middle of an update")
                .isEqualTo("next\n");
        assertThatThrownBy(() -> new SecretFile("key", path.toString()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("key is '" + path + "': the file must exist");
    }

    private static String value(SmallRyeConfig config, String key) {
        return config.getValue(key, String.class);
    }

    private static SmallRyeConfig config(Map<String, String> variables, Map<String, String> file) {
        return new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .withInterceptors(new LiteralSecrets())
                .withSources(new EnvConfigSource(variables, 300), new PropertiesConfigSource(file, "file", 250))
                .build();
    }
}
