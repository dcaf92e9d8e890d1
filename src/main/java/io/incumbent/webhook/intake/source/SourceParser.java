package io.incumbent.webhook.intake.source;

import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.intake.signature.SignedContent;
import io.incumbent.webhook.signal.StoredHeaders;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the settings of one source. A setting that would have no effect is an error. */
final class SourceParser {

    private static final Pattern HEADER_PATTERN = Pattern.compile("[A-Za-z0-9-]+\\*?");
    private static final Duration MAX_BODY_WINDOW = Duration.ofDays(3650);

    private final Optional<Provider> provider;
    private final SourcesConfig.Entry config;
    private final SourceSettings settings;

    /** @throws ConfigurationException if the scheme is unknown */
    SourceParser(String name, SourcesConfig.Entry config, Map<String, Provider> providers) {
        var prefix = "incumbent.sources." + name + ".";
        this.provider = config.scheme()
                .map(scheme -> Optional.ofNullable(providers.get(scheme))
                        .orElseThrow(() -> new ConfigurationException(prefix + "scheme is '" + scheme
                                + "', but it must be one of " + String.join(", ", providers.keySet()))));
        this.config = config;
        this.settings = new SourceSettings(
                prefix, config, provider.map(Provider::settings).orElse(Map.of()));
    }

    /** @throws ConfigurationException if a setting is missing, invalid or without effect */
    Source parse() {
        var authentication = provider.map(selected -> new AuthMethodParser(settings, selected).parse());
        var eventId = settings.text("id").map(text -> EventId.parse(settings.key("id"), text));
        var source = new Source(
                authentication,
                credentials(authentication),
                eventId,
                settings.text("event-type")
                        .map(text -> Location.parseAlternatives(settings.key("event-type"), text))
                        .orElse(List.of()),
                parseRetryBehavior(eventId.isPresent()),
                parseHeaders(authentication),
                parseAcceptsAnyBody(authentication),
                ReplyParser.parseSuccessResponse(settings),
                Stream.of("handshake-", "extra-handshake-")
                        .flatMap(prefix -> new HandshakeParser(settings, prefix, authentication).parse().stream())
                        .toList(),
                Ordering.parse(settings));
        rejectUnusedSettings();
        return source;
    }

    private Credentials credentials(Optional<AuthMethod> authentication) {
        var secrets = Stream.concat(config.secret().stream(), config.secrets().orElse(List.of()).stream());
        List<Location> locations = switch (authentication.orElseGet(AuthMethod.None::new)) {
            case AuthMethod.Signature signature -> signature.verifier().format().locations();
            case AuthMethod.Token token -> token.locations();
            case AuthMethod.InBody _, AuthMethod.None _ -> List.of();
        };
        return new Credentials(secrets.toList(), locations);
    }

    /** Rejects settings that have no effect. Call this last, because it treats every unread setting as unused. */
    private void rejectUnusedSettings() {
        // Only a handshake condition reads verify-token. Any other unread setting belongs to another scheme.
        var unread = settings.unread();
        if (unread.contains("verify-token")) {
            settings.rejectIfConfigured(
                    "verify-token", "no handshake condition contains {verify-token}. Remove the setting.");
        }
        unread.forEach(name -> settings.rejectIfConfigured(name, whyAuthenticationSettingsAreUnused()));
        if (config.url().isEmpty()) {
            rejectTargetSetting("authorization", config.authorization().isPresent());
            rejectTargetSetting("delivery-secrets", config.deliverySecrets().isPresent());
            rejectTargetSetting("max-in-flight", config.maxInFlight().isPresent());
            rejectTargetSetting("rate", config.rate().isPresent());
        }
    }

    private void rejectTargetSetting(String name, boolean isSet) {
        if (isSet) {
            throw settings.invalid(
                    name,
                    "has no effect, because it applies only to a dedicated delivery target. Set " + settings.key("url")
                            + ", or remove the setting.");
        }
    }

    private String whyAuthenticationSettingsAreUnused() {
        if (provider.isEmpty()) {
            return settings.key("scheme") + " is not set. Set it to the webhook provider, or to hmac or token.";
        }
        var behavior = switch (provider.get().kind()) {
            case HMAC -> "verifies a signature, not a token";
            case TOKEN -> "checks a token, not a signature";
            case NONE -> "does not authenticate requests";
        };
        return "the scheme '" + provider.get().scheme() + "' " + behavior
                + ". Remove the setting, or choose another scheme.";
    }

    private RetryBehavior parseRetryBehavior(boolean hasEventId) {
        if (!hasEventId) {
            settings.rejectIfConfigured(
                    "retries-may-differ", "the source has no event ID. Set id, or remove the setting.");
        }
        // A provider's default for retries-may-differ describes its own event ID, so it is ignored if the user sets id.
        boolean flagApplies = settings.isConfigured("retries-may-differ") || !settings.isConfigured("id");
        boolean bodyMayDiffer =
                hasEventId && flagApplies && settings.flag("retries-may-differ").orElse(false);

        var window = settings.duration("body-window");
        if (window.isPresent() && (window.get().isNegative() || window.get().compareTo(MAX_BODY_WINDOW) > 0)) {
            throw settings.invalid("body-window", "must be from 0 to 3650d, for example 5m.");
        }
        boolean retries = settings.flag("retries").orElse(false);
        return new RetryBehavior(
                retries,
                bodyMayDiffer,
                settings.flag("retry-changes-body").orElse(false) && !bodyMayDiffer,
                window,
                parseResends(retries),
                settings.text("request-id"));
    }

    /** Only a provider's defaults contain these settings. */
    private Optional<Resends> parseResends(boolean retries) {
        int count = settings.text("resends").map(Integer::parseInt).orElse(-1);
        if (count > 0) {
            return Optional.of(new Resends.Scheduled(
                    count, settings.duration("resend-interval").orElseThrow()));
        }
        if (count == 0 && !retries) {
            return Optional.empty();
        }
        return Optional.of(settings.duration("retry-period")
                .<Resends>map(Resends.Unscheduled::new)
                .orElse(Resends.UNKNOWN));
    }

    private boolean parseAcceptsAnyBody(Optional<AuthMethod> authentication) {
        boolean any = settings.constant("body", SourcesConfig.Body::valueOf).orElse(null) == SourcesConfig.Body.ANY;
        var method = authentication.orElse(null);
        if (any && method instanceof AuthMethod.InBody) {
            settings.rejectIfConfigured("body", "the secret is read from a JSON body. Remove the setting.");
            return false; // The value was only the provider's default, which a secret in the body overrides.
        }
        if (!any
                && method instanceof AuthMethod.Signature(var verifier, var _)
                && verifier.format().content().contains(new SignedContent.Part.Form())) {
            throw settings.invalid("body", "must be 'any', because the signature covers form fields.");
        }
        return any;
    }

    private List<String> parseHeaders(Optional<AuthMethod> authentication) {
        return Stream.concat(settings.providerList("headers").stream(), settings.list("headers").stream())
                .map(header -> validateHeader(header, authentication))
                .distinct()
                .toList();
    }

    private String validateHeader(String header, Optional<AuthMethod> authentication) {
        boolean containsSecret =
                authentication.orElse(null) instanceof AuthMethod.Token token && token.usesHeader(header);
        if (!HEADER_PATTERN.matcher(header).matches() || !StoredHeaders.isAllowed(header) || containsSecret) {
            throw settings.invalid(
                    "headers",
                    "contains '" + header + "', which is not allowed. Each entry must be a header name, optionally"
                            + " ending in the wildcard *. Credential and connection headers cannot be stored.");
        }
        return header.toLowerCase(Locale.ROOT);
    }
}
