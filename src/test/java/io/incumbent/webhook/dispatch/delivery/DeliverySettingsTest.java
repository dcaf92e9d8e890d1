package io.incumbent.webhook.dispatch.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.webhook.dispatch.delivery.http.HttpTarget;
import io.micrometer.core.instrument.Tags;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that invalid settings are rejected with a message that names the rule and the offending values. */
class DeliverySettingsTest {

    @Test
    void logsProxyWithoutCredentials() {
        try (var log = new LogCapture(DeliverySettings.class)) {
            DeliverySettings.route(
                    HttpTarget.of(URI.create("https://proxied.example/")),
                    Map.of("https_proxy", "http://ann:hunter2@proxy.example:3128"));

            assertThat(log.lines())
                    .filteredOn(line -> line.contains("https://proxied.example"))
                    .singleElement()
                    .asString()
                    .contains("proxy.example:3128", "https_proxy")
                    .doesNotContain("ann", "hunter2");
        }
    }

    @Test
    void acceptsDefaults() {
        var config = config(Map.of());

        DeliverySettings.validate(config);
        var target = DeliverySettings.httpTarget(target("https://orders.example:8443/a?b=c"));
        assertThat(target.name()).isEqualTo("https://orders.example:8443");
        assertThat(target.pathAndQuery()).isEqualTo("/a?b=c");
    }

    @ParameterizedTest
    @CsvSource({
        "connect-timeout, 0s, 0s",
        "timeout, -1s, -1s",
        "timeout, 25d, 25d",
        "initial-backoff, 0s, 0s",
        "max-backoff, 0s, 0s",
        "max-age, 0s, 0s",
        "max-age, 4000d, 4000d",
        "breaker-initial-delay, 0s, 0s",
        "breaker-max-delay, 0s, 0s",
        "backoff-multiplier, 0.9, 0.9",
        "dead-statuses, 399, 399",
        "dead-statuses, 600, 600",
        "backoff-multiplier, NaN, NaN",
        "breaker-failures, 0, 0",
        "rate, 0, 0.0",
        "rate, -3, -3.0",
        "rate, NaN, NaN",
        "rate, Infinity, Infinity",
        "tenant-pointer, tenant, '''tenant'''",
    })
    void rejectsInvalidValues(String key, String value, String displayedValue) {
        assertRejected(Map.of(key, value), "incumbent.delivery." + key + " is " + displayedValue);
    }

    @ParameterizedTest
    @CsvSource({"initial-backoff, max-backoff", "breaker-initial-delay, breaker-max-delay"})
    void rejectsInitialDelayGreaterThanMaximum(String initialKey, String maxKey) {
        assertRejected(
                Map.of(initialKey, "2s", maxKey, "1s"),
                "incumbent.delivery." + initialKey + " (2s)",
                "incumbent.delivery." + maxKey + " (1s)");
    }

    @Test
    void rejectsMalformedSecretWithoutRevealingIt() {
        assertThatThrownBy(() -> DeliverySettings.validate(config(Map.of("secrets", "hunter2hunter2"))))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("incumbent.delivery.secrets")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void certificateErrorIncludesKeyAndPath() {
        assertRejected(Map.of("ca", "/nowhere/ca.crt"), "incumbent.delivery.ca is /nowhere/ca.crt", "NoSuchFile");
        assertRejected(
                Map.of("certificate", "/nowhere/tls.crt"), "incumbent.delivery.certificate", "incumbent.delivery.key");
        assertRejected(
                Map.of("certificate", "/nowhere/tls.crt", "key", "/nowhere/tls.key"),
                "incumbent.delivery.certificate is /nowhere/tls.crt");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ftp://host/",
                "/path",
                "host:80",
                "http:///path",
                "mailto:a@b",
                "http://host/#part",
                "http://host:0/"
            })
    void rejectsInvalidTargetUrl(String url) {
        assertThatThrownBy(() -> DeliverySettings.httpTarget(target(url)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("incumbent.dispatch.url is " + url, "http or https");
    }

    @Test
    void rejectsPasswordInUrlWithoutRevealingIt() {
        assertThatThrownBy(() -> DeliverySettings.httpTarget(target("http://me:hunter2@host/")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageNotContaining("hunter2");
    }

    private static Target target(String url) {
        return Target.of(URI.create(url), 4, config(Map.of()), new DeliveryTimeouts(Map.of(), Map.of()), Tags.empty());
    }

    private static void assertRejected(Map<String, String> settings, String... expectedFragments) {
        assertThatThrownBy(() -> DeliverySettings.validate(config(settings)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(expectedFragments);
    }

    static DeliveryConfig config(Map<String, String> settings) {
        var values = new HashMap<String, String>();
        settings.forEach((key, value) -> values.put("incumbent.delivery." + key, value));
        return TestConfig.of(DeliveryConfig.class, values);
    }

    @Test
    void rejectsListOfUrlsButAllowsUrlsInTheQuery() {
        assertThatThrownBy(() -> DeliverySettings.httpTarget(target("http://a/,http://b/")))
                .hasMessageContaining("contains a list of URLs");
        assertThat(DeliverySettings.httpTarget(target("http://a/?to=http://b/,http://c/"))
                        .host())
                .isEqualTo("a");
    }

    @Test
    void explainsHowToUseBasicAuthentication() {
        assertThatThrownBy(() -> DeliverySettings.httpTarget(target("http://ann:hunter2@a/")))
                .hasMessageContaining("incumbent.delivery.authorization")
                .hasMessageNotContaining("hunter2");
    }
}
