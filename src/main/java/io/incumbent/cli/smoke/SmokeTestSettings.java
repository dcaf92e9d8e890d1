package io.incumbent.cli.smoke;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.BearerTokens;
import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.runtime.configuration.DurationConverter;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The environment variables that the Helm chart passes to a smoke test. They do not start with {@code INCUMBENT_},
 * because they are not instance settings. If a variable is missing or invalid, the methods throw a
 * {@link ConfigurationException} that names it.
 */
record SmokeTestSettings(Map<String, String> environment) {

    private static final int MAX_PORT = 65_535;
    private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

    /** Matches the name of a Service, namespace, or pod. Such a name never needs escaping in a URL path. */
    private static final Pattern NAME_PATTERN = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?");

    String service() {
        return requireValidName(
                "SMOKE_TEST_SERVICE",
                requiredVariable("SMOKE_TEST_SERVICE", "Set it to the name of the Service, such as incumbent."));
    }

    Optional<String> namespace() {
        return optionalVariable("SMOKE_TEST_NAMESPACE").map(value -> requireValidName("SMOKE_TEST_NAMESPACE", value));
    }

    /** Returns the URL of the Helm release's Service, which is in this pod's namespace unless another one is set. */
    URI serviceUrl() {
        var host = service() + namespace().map("."::concat).orElse("");
        return URI.create("http://" + host + ":" + httpPort() + "/");
    }

    int httpPort() {
        var value = optionalVariable("SMOKE_TEST_PORT").orElse("8080");
        if (!value.matches("[0-9]{1,5}") || Integer.parseInt(value) < 1 || Integer.parseInt(value) > MAX_PORT) {
            throw new ConfigurationException("SMOKE_TEST_PORT is " + LogText.quoted(value)
                    + ". It must be a port number from 1 to " + MAX_PORT + ".");
        }
        return Integer.parseInt(value);
    }

    String selector() {
        return requiredVariable(
                "SMOKE_TEST_SELECTOR", "Set it to the labels of the workload and its pods, such as app=orders.");
    }

    Duration timeout() {
        return duration("SMOKE_TEST_TIMEOUT", "60s");
    }

    Duration stableTime() {
        var stableTime = duration("SMOKE_TEST_STABLE_TIME", "30s");
        if (stableTime.compareTo(timeout()) >= 0) {
            throw new ConfigurationException("SMOKE_TEST_STABLE_TIME is " + DurationText.of(stableTime)
                    + ". It must be shorter than SMOKE_TEST_TIMEOUT, which is " + DurationText.of(timeout()) + ".");
        }
        return stableTime;
    }

    private Duration duration(String variable, String defaultValue) {
        var text = optionalVariable(variable).orElse(defaultValue);
        try {
            var duration = DurationConverter.parseDuration(text);
            if (duration.isPositive() && duration.compareTo(MAX_TIMEOUT) <= 0) {
                return duration;
            }
        } catch (IllegalArgumentException e) {
            // Fall through to report the same error as for a value that is out of range.
        }
        throw new ConfigurationException(variable + " is " + LogText.quoted(text)
                + ". It must be a positive duration of at most 1h, such as 60s.");
    }

    /**
     * Returns a function that creates the authentication headers from a webhook's ID and body.
     *
     * @throws ConfigurationException unless exactly one kind of credentials is set. The message never includes them.
     */
    BiFunction<String, String, Map<String, String>> credentials() {
        var secrets = listVariable("SMOKE_TEST_SECRETS");
        var tokens = listVariable("SMOKE_TEST_BEARER_TOKENS");
        if (secrets.isEmpty() == tokens.isEmpty()) {
            throw new ConfigurationException((secrets.isEmpty()
                            ? "neither SMOKE_TEST_SECRETS nor SMOKE_TEST_BEARER_TOKENS is set"
                            : "both SMOKE_TEST_SECRETS and SMOKE_TEST_BEARER_TOKENS are set")
                    + ". Set exactly one of them, to the release's value of incumbent.signals.secrets or"
                    + " incumbent.signals.bearer-tokens.");
        }
        if (secrets.isEmpty()) {
            var _ = BearerTokens.of("SMOKE_TEST_BEARER_TOKENS", tokens); // Applies the same validation as the release.
            return (_, _) -> Map.of("Authorization", "Bearer " + tokens.getFirst());
        }
        var signer = StandardWebhooks.of("SMOKE_TEST_SECRETS", secrets);
        return (id, body) -> {
            var now = Instant.now();
            return Map.of(
                    StandardWebhooks.TIMESTAMP_HEADER, String.valueOf(now.getEpochSecond()),
                    StandardWebhooks.SIGNATURE_HEADER, signer.sign(id, now, body.getBytes(UTF_8)));
        };
    }

    String requiredVariable(String variable, String hint) {
        return optionalVariable(variable)
                .orElseThrow(() -> new ConfigurationException(variable + " is not set. " + hint));
    }

    private static String requireValidName(String variable, String value) {
        if (!NAME_PATTERN.matcher(value).matches()) {
            throw new ConfigurationException(variable + " is " + LogText.quoted(value)
                    + ". It must be a valid Kubernetes name (lowercase letters, digits, dots and hyphens),"
                    + " such as incumbent.");
        }
        return value;
    }

    /** Parses a comma-separated list, the same format that the release's configuration uses. */
    List<String> listVariable(String variable) {
        return Stream.of(optionalVariable(variable).orElse("").split(",", -1))
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .toList();
    }

    private Optional<String> optionalVariable(String variable) {
        return Optional.ofNullable(environment.get(variable)).map(String::strip).filter(value -> !value.isEmpty());
    }
}
