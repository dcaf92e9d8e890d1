package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.tls.TlsFiles;
import io.incumbent.webhook.dispatch.delivery.http.HttpProxy;
import io.incumbent.webhook.dispatch.delivery.http.HttpTarget;
import io.incumbent.webhook.dispatch.delivery.http.Route;
import io.incumbent.webhook.dispatch.delivery.http.TargetClient;
import io.incumbent.webhook.intake.json.JsonPointer;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.random.RandomGenerator;

/** Validates the delivery configuration and creates the objects that are derived from it. */
public final class DeliverySettings {

    private static final Log LOG = Log.of(DeliverySettings.class);

    private static final String PREFIX = "incumbent.delivery.";

    /** An upper bound that exceeds any sensible timeout or delay. */
    private static final Duration MAX_DURATION = Duration.ofDays(24);

    private static final Duration MAX_SIGNAL_AGE = Duration.ofDays(3650);

    private static final String BASIC_AUTHENTICATION_HINT =
            ". For Basic authentication, set incumbent.delivery.authorization (or the"
                    + " source's authorization setting) to 'Basic ' followed by"
                    + " the output of: printf USER:PASSWORD | base64";

    private DeliverySettings() {}

    /** @throws ConfigurationException if a setting is invalid, naming the rule and the value, but no secrets */
    public static void validate(DeliveryConfig config) {
        checkDelay(PREFIX + "connect-timeout", config.connectTimeout());
        checkDelay(PREFIX + "timeout", config.timeout());
        checkDelay(PREFIX + "initial-backoff", config.initialBackoff());
        checkDelay(PREFIX + "max-backoff", config.maxBackoff());
        checkDelay(PREFIX + "breaker-initial-delay", config.breakerInitialDelay());
        checkDelay(PREFIX + "breaker-max-delay", config.breakerMaxDelay());
        checkMaxAge(PREFIX + "max-age", config.maxAge());
        ConfigRules.requireNotAbove(
                PREFIX + "initial-backoff", config.initialBackoff(), PREFIX + "max-backoff", config.maxBackoff());
        ConfigRules.requireNotAbove(
                PREFIX + "breaker-initial-delay", config.breakerInitialDelay(),
                PREFIX + "breaker-max-delay", config.breakerMaxDelay());
        // The last argument of each of these rules is the example value for the error message.
        ConfigRules.requireBetween(PREFIX + "backoff-multiplier", config.backoffMultiplier(), 1.0, 1000.0, 3.0);
        for (int status : config.deadStatuses().orElse(List.of())) {
            ConfigRules.requireBetween(PREFIX + "dead-statuses", status, 400, 599, 422);
        }
        ConfigRules.requireAtLeast(PREFIX + "breaker-failures", config.breakerFailures(), 1, 5);
        config.rate().ifPresent(rate -> ConfigRules.requireBetween(PREFIX + "rate", rate, 0.01, 1_000_000.0, 50.0));

        // Creating these objects validates the settings that they are built from.
        var _ = tenantPointer(config);
        var _ = signer(config);
        try {
            var _ = tls(config).load();
        } catch (IOException e) {
            throw new ConfigurationException(e.getMessage(), e);
        }
    }

    /**
     * Parses the URL of a target.
     *
     * @throws ConfigurationException if it is not a valid target URL
     */
    static HttpTarget httpTarget(Target target) {
        var url = target.url();
        ConfigRules.requireSingleUrl(target.urlKey(), url.toString());
        if (!ConfigRules.isHttpUrl(url)) {
            throw new ConfigurationException(target.urlKey() + " is " + LogText.withoutCredentials(url.toString())
                    + ", but it must be an http or https URL with a host and without a username,"
                    + " password or fragment, for example http://orders:8080/signals"
                    + (url.getRawUserInfo() == null ? "" : BASIC_AUTHENTICATION_HINT));
        }
        return HttpTarget.of(url);
    }

    /**
     * Selects the proxy for a target, if any, and logs the choice.
     *
     * @throws ConfigurationException if the target needs a proxy whose URL is not usable
     */
    static Route route(HttpTarget target, Map<String, String> environment) {
        var proxy = HttpProxy.forTarget(target, environment);
        proxy.ifPresent(via -> LOG.info(LogMessage.of("deliveries use a proxy; to bypass it, add the host to NO_PROXY")
                .with("target", target.name())
                .with("proxy", via.address().toString())
                .with("variable", via.variable())));
        return new Route(target, proxy);
    }

    static TargetLimits createLimits(DeliveryConfig config, OptionalDouble rate, RandomGenerator random, long now) {
        return new TargetLimits(
                () -> new CircuitBreaker(
                        config.breakerFailures(), config.breakerInitialDelay(), config.breakerMaxDelay(), random),
                /* throttleThreshold= */ config.breakerFailures(),
                rate,
                now);
    }

    static Optional<JsonPointer> tenantPointer(DeliveryConfig config) {
        return config.tenantPointer().map(text -> JsonPointer.of(PREFIX + "tenant-pointer", text));
    }

    static TlsFiles tls(DeliveryConfig config) {
        return new TlsFiles(TargetClient.TLS_SETTINGS, config.ca(), config.certificate(), config.key());
    }

    static Optional<StandardWebhooks> signer(DeliveryConfig config) {
        return config.secrets().map(secrets -> StandardWebhooks.of(PREFIX + "secrets", secrets));
    }

    static void checkDelay(String key, Duration value) {
        checkRange(key, value, MAX_DURATION);
    }

    static void checkMaxAge(String key, Duration value) {
        checkRange(key, value, MAX_SIGNAL_AGE);
    }

    public static void checkClaimLease(String key, Duration value) {
        ConfigRules.requireAtLeast(key, value, Duration.ofSeconds(1), /* example= */ Duration.ofSeconds(15));
    }

    private static void checkRange(String key, Duration value, Duration max) {
        ConfigRules.requireBetween(key, value, Duration.ofMillis(1), max, Duration.ofSeconds(10));
    }
}
