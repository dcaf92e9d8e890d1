package io.incumbent.webhook.intake.parse;

import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.SignalsConfig.Authentication;
import io.incumbent.webhook.intake.source.Credentials;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.quarkus.runtime.configuration.ConfigUtils;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Determines the source of a webhook request. This class is thread-safe. */
@Singleton
public class SourceResolver {

    private static final String DEFAULT_SOURCE = "default";

    private final Map<String, Source> settingsByName;
    private final Map<String, ResolvedSource> configured = new HashMap<>();
    private final ResolvedSource unconfigured;

    @Inject
    SourceResolver(SignalsConfig config, SourcesConfig sources) {
        this(config, Source.all(sources), ConfigUtils.isProfileActive("prod"), InstantSource.system());
    }

    SourceResolver(SignalsConfig config, Map<String, Source> sources, boolean production, InstantSource clock) {
        var defaultAuthentication = SenderAuthentication.of(config, production, clock);
        // A Standard Webhooks signature does not cover the source name. If it is the default authentication, a request
        // may therefore name only a source that has its own authentication, unless the operator allows unsigned names.
        boolean signatureOmitsName = config.authentication().equals(Optional.of(Authentication.STANDARD_WEBHOOKS));
        boolean anyNameAllowed = !signatureOmitsName || config.unsignedSource();
        var policy = config.standbyPolicy();
        var shared = new Credentials(
                Stream.of(config.secrets(), config.bearerTokens())
                        .flatMap(Optional::stream)
                        .flatMap(List::stream)
                        .toList(),
                List.of());
        this.settingsByName = sources;
        this.unconfigured = new ResolvedSource(Optional.empty(), defaultAuthentication, shared, anyNameAllowed, policy);
        sources.forEach((name, source) -> {
            var authentication = source.authentication()
                    .map(method -> SenderAuthentication.of(method, config.tolerance(), clock))
                    .orElse(defaultAuthentication);
            boolean nameAllowed = anyNameAllowed || source.authentication().isPresent();
            configured.put(
                    name,
                    new ResolvedSource(
                            Optional.of(source),
                            authentication,
                            source.credentials().plus(shared),
                            nameAllowed,
                            policy));
        });
    }

    public Map<String, Source> settingsByName() {
        return settingsByName;
    }

    /** Returns the source name of a request if the operator has chosen it, as opposed to the sender. */
    public Optional<String> knownName(List<String> names) {
        return Optional.of(firstName(names))
                .filter(name -> name.equals(DEFAULT_SOURCE) || configured.containsKey(name));
    }

    /** Returns the first of the source names that a request specifies, or the default name if there is none. */
    public static String firstName(List<String> names) {
        return names.isEmpty() ? DEFAULT_SOURCE : names.getFirst();
    }

    /**
     * Returns the rules for a request with these source names. Invalid names get the rules of an unconfigured source.
     * {@link #nameToStore} rejects them later, because an authentication error takes precedence.
     */
    public ResolvedSource resolve(List<String> names) {
        return names.size() > 1 ? unconfigured : configured.getOrDefault(firstName(names), unconfigured);
    }

    /**
     * Returns the source name under which to store the signal.
     *
     * @throws InvalidRequestException if the request specifies a source that it may not use
     */
    String nameToStore(List<String> names, ResolvedSource source) {
        if (names.isEmpty()) {
            return DEFAULT_SOURCE;
        }
        if (!source.nameAllowed()) {
            throw InvalidRequestException.malformed(
                    "The query parameter 'source' is not covered by the signature. Omit it, or"
                            + " allow it by setting incumbent.signals.unsigned-source=true.");
        }
        if (names.size() > 1) {
            throw InvalidRequestException.malformed(
                    "The source was specified " + names.size() + " times, but a signal can have only one source.");
        }
        var name = names.getFirst();
        validateName(name);
        boolean mustBeConfigured = !configured.isEmpty() && !name.equals(DEFAULT_SOURCE);
        if (mustBeConfigured && source.settings().isEmpty()) {
            throw InvalidRequestException.malformed("The source " + LogText.quoted(name)
                    + " is not configured. Check the name, or add the source to incumbent.sources.");
        }
        return name;
    }

    static void validateName(String source) {
        if (!Source.VALID_NAME.matcher(source).matches()) {
            throw InvalidRequestException.malformed("Invalid source name " + LogText.quoted(source)
                    + ". A source name must consist of 1 to 100 letters, digits, dots, hyphens or underscores.");
        }
    }
}
