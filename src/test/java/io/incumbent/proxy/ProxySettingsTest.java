package io.incumbent.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.network.ServerAddress;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxySettingsTest {

    @ParameterizedTest
    @CsvSource({
        "host, 0.0.0.0, localhost:8081",
        "host, 127.0.0.2, 127.0.0.2:8081",
        "advertised-address, web_1, web_1:8081",
        "advertised-address, web-1:80, web-1:80",
        "advertised-address, 2001:db8::7, [2001:db8:0:0:0:0:0:7]:8081",
        "advertised-address, [2001:db8::7]:81, [2001:db8::7]:81"
    })
    void advertisesAddress(String key, String value, String expected) {
        assertThat(settings(key, value).advertised()).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "http://10.0.0.5:3000, 10.0.0.5, 3000",
        "http://[10.0.0.5]:3000, 10.0.0.5, 3000",
        "http://[10.0.0.5]/, 10.0.0.5, 80",
        "http://[2001:db8::7]:3000, 2001:db8::7, 3000",
        "http://[::ffff:10.0.0.5]:3000, ::ffff:10.0.0.5, 3000"
    })
    void acceptsTargetWithEitherAddressFamilyInBrackets(String url, String host, int port) {
        assertThat(settings("target", url).target()).isEqualTo(new ServerAddress(host, port));
    }

    @ParameterizedTest
    @CsvSource({
        "target, '', Set both",
        "port, '', Set both",
        "port, 0, from 1 to 65535",
        "port, 8080, two different ports",
        "target, https://localhost:3000, Use plain HTTP",
        "target, http://localhost:3000/api, only a host and a port",
        "target, http://localhost:8080, because quarkus.http.port is 8080",
        "target, http://127.0.0.1:8081, because incumbent.proxy.port is 8081",
        "target, http://[127.0.0.1]:8081, because incumbent.proxy.port is 8081",
        "target, http://[localhost]:3000, not a supported URL",
        "target, http://[10.0.0.256]:3000, not a supported URL",
        "target, http://[10.0.0.5]1:3000, not a supported URL",
        "target, http://[]:3000, not a supported URL",
        "advertised-address, 0.0.0.0, other instances can reach",
        "advertised-address, http://web-1, must be a host"
    })
    void rejectsInvalidSetting(String key, String value, String expected) {
        assertThatThrownBy(() -> settings(key, value)).hasMessageContaining(expected);
    }

    private static ProxySettings settings(String key, String value) {
        var values = new HashMap<>(
                Map.of("incumbent.proxy.port", "8081", "incumbent.proxy.target", "http://localhost:3000"));
        values.put("incumbent.proxy." + key, value);
        return ProxySettings.of(
                        TestConfig.of(ProxyConfig.class, values), Map.of("quarkus.http.port", 8080), "localhost")
                .orElseThrow();
    }
}
