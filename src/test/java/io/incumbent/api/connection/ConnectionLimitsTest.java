package io.incumbent.api.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.config.TestConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionLimitsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            18080 | 18080 | quarkus.management.port and quarkus.http.port are both 18080
            8080  | 99999 | quarkus.management.port is 99999: it must be from 0 to 65535
            """)
    void rejectsInvalidPorts(int mainPort, int managementPort, String expectedMessage) {
        var config = TestConfig.of(HttpConfig.class, Map.of());

        assertThatThrownBy(() -> new ConnectionLimits(config, mainPort, managementPort, new SimpleMeterRegistry()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(expectedMessage);
    }

    /** The port must be closed even if it has never received a request. */
    @Test
    void closesListeningPort() {
        var limit = new AcceptLimit("main", 1, Duration.ofSeconds(1), new SimpleMeterRegistry());
        var serverChannel = new EmbeddedChannel(limit);

        limit.close();

        assertThat(serverChannel.isOpen()).isFalse();
    }
}
