package io.incumbent.platform.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceLinksTest {

    @ParameterizedTest
    @CsvSource({"tcp://192.0.2.1:80,", "8081,8081"})
    void readsProxyPortUnlessKubernetesHasInjectedIt(String variable, Integer expected) {
        var config = new SmallRyeConfigBuilder()
                .addDiscoveredInterceptors()
                .withSources(new EnvConfigSource(Map.of("INCUMBENT_PROXY_PORT", variable), 300))
                .build();

        assertThat(config.getOptionalValue("incumbent.proxy.port", Integer.class))
                .isEqualTo(Optional.ofNullable(expected));
    }
}
