package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.config.ConfigRules;
import io.incumbent.webhook.dispatch.queue.MaxAge;
import io.incumbent.webhook.intake.source.Provider;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.signal.Expire;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.runtime.configuration.DurationConverter;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Determines the {@link DeliveryPolicy} of one source. If two values conflict, the one with the lower precedence is
 * adjusted, so a scheme's defaults never make a configuration invalid.
 *
 * @param isSetByUser whether the user has set a global key
 */
record DeliveryPolicyParser(
        String sourceName, SourcesConfig.Entry source, Optional<Provider> provider, Predicate<String> isSetByUser) {

    private static final String DELIVERY = "incumbent.delivery.";
    private static final String DISPATCH = "incumbent.dispatch.";

    /** Where a value comes from, in ascending order of precedence. */
    private enum Origin {
        DEFAULT,
        SCHEME,
        GLOBAL,
        SOURCE
    }

    private record Setting<T>(T value, Origin origin) {}

    /**
     * @param global the global settings, including their defaults
     * @param breakerInitialDelay the value of the global key, which sources cannot override
     * @throws ConfigurationException if a setting of the source is invalid
     */
    DeliveryPolicy parse(DeliveryPolicy global, Duration breakerInitialDelay) {
        validate(global);
        var initial = duration(DELIVERY, "initial-backoff", source.initialBackoff(), global.initialBackoff());
        var max = duration(DELIVERY, "max-backoff", source.maxBackoff(), global.maxBackoff());
        var maxBackoff = initial.origin().compareTo(max.origin()) > 0
                ? ComparableUtils.max(initial.value(), max.value())
                : max.value();
        var expire = resolve(DELIVERY, "expire", source.expire(), global.expire(), DeliveryPolicyParser::parseExpire);
        var claimLease = duration(DISPATCH, "claim-lease", source.claimLease(), global.claimLease());
        return new DeliveryPolicy(
                ComparableUtils.min(initial.value(), maxBackoff),
                maxBackoff,
                maxAge(global.maxAge()),
                expire.value(),
                breakerMaxDelay(global.breakerMaxDelay(), breakerInitialDelay),
                claimLease.value());
    }

    private void validate(DeliveryPolicy global) {
        source.initialBackoff().ifPresent(value -> DeliverySettings.checkDelay(key("initial-backoff"), value));
        source.maxBackoff().ifPresent(max -> {
            DeliverySettings.checkDelay(key("max-backoff"), max);
            source.initialBackoff()
                    .ifPresent(initial ->
                            ConfigRules.requireNotAbove(key("initial-backoff"), initial, key("max-backoff"), max));
        });
        source.maxAge().ifPresent(value -> DeliverySettings.checkMaxAge(key("max-age"), value));
        source.breakerMaxDelay().ifPresent(value -> {
            DeliverySettings.checkDelay(key("breaker-max-delay"), value);
            ConfigRules.requireNotAbove(
                    key("breaker-max-delay"), value, DELIVERY + "breaker-max-delay", global.breakerMaxDelay());
        });
        source.claimLease().ifPresent(value -> DeliverySettings.checkClaimLease(key("claim-lease"), value));
    }

    private MaxAge maxAge(MaxAge global) {
        var maxAge = duration(DELIVERY, "max-age", source.maxAge(), global.value());
        return switch (maxAge.origin()) {
            case SOURCE -> new MaxAge(maxAge.value(), key("max-age"));
            case SCHEME -> new MaxAge(maxAge.value(), "the scheme's default for " + key("max-age"));
            case GLOBAL, DEFAULT -> global;
        };
    }

    private Duration breakerMaxDelay(Duration global, Duration initialDelay) {
        var delay = duration(DELIVERY, "breaker-max-delay", source.breakerMaxDelay(), global);
        return delay.origin() == Origin.SCHEME ? ComparableUtils.max(delay.value(), initialDelay) : delay.value();
    }

    private Setting<Duration> duration(String globalPrefix, String name, Optional<Duration> own, Duration global) {
        return resolve(globalPrefix, name, own, global, DurationConverter::parseDuration);
    }

    private <T> Setting<T> resolve(
            String globalPrefix, String name, Optional<T> own, T global, Function<String, T> parser) {
        if (own.isPresent()) {
            return new Setting<>(own.get(), Origin.SOURCE);
        }
        if (isSetByUser.test(globalPrefix + name)) {
            return new Setting<>(global, Origin.GLOBAL);
        }
        return provider.map(scheme -> scheme.settings().get(name))
                .map(text -> new Setting<>(parser.apply(text), Origin.SCHEME))
                .orElse(new Setting<>(global, Origin.DEFAULT));
    }

    private static Expire parseExpire(String text) {
        return Expire.valueOf(text.toUpperCase(Locale.ROOT));
    }

    private String key(String name) {
        return "incumbent.sources." + sourceName + "." + name;
    }
}
