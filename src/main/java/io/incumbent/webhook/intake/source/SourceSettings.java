package io.incumbent.webhook.intake.source;

import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.runtime.configuration.DurationConverter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The intake settings of one source, with its provider's settings as defaults. This class records which settings have
 * been read, so that a configured setting that has no effect can be rejected.
 */
final class SourceSettings {

    private final String prefix;
    private final Map<String, String> defaults;
    private final Map<String, List<String>> configured = new TreeMap<>();
    private final Set<String> readNames = new HashSet<>();

    /** @param prefix the prefix of the source's configuration keys */
    SourceSettings(String prefix, SourcesConfig.Entry config, Map<String, String> defaults) {
        this.prefix = prefix;
        this.defaults = defaults;
        add("secret", config.secret());
        addList("secrets", config.secrets());
        add("secret-pointer", config.secretPointer());
        add("signature-header", config.signatureHeader());
        add("signature-prefix", config.signaturePrefix());
        add("signature-separator", config.signatureSeparator());
        add("signature-encoding", config.signatureEncoding());
        add("signature-algorithm", config.signatureAlgorithm());
        add("signed", config.signed());
        add("allow-unsigned-payload", config.allowUnsignedPayload());
        add("timestamp-header", config.timestampHeader());
        add("tolerance", config.tolerance());
        add("public-url", config.publicUrl());
        add("id", config.id());
        add("retries", config.retries());
        add("retries-may-differ", config.retriesMayDiffer());
        add("body-window", config.bodyWindow());
        add("body", config.body());
        addList("headers", config.headers());
        add("verify-token", config.verifyToken());
        add("handshake-method", config.handshakeMethod());
        addList("handshake-conditions", config.handshakeConditions());
        add("handshake-authenticated", config.handshakeAuthenticated());
        add("handshake-status", config.handshakeStatus());
        add("handshake-body", config.handshakeBody());
        addList("handshake-headers", config.handshakeHeaders());
        add("response-status", config.responseStatus());
        add("response-body", config.responseBody());
        addList("response-headers", config.responseHeaders());
        add("ordering-pointer", config.orderingPointer());
    }

    private void add(String name, Optional<?> value) {
        addList(name, value.map(present -> List.of(present.toString())));
    }

    private void addList(String name, Optional<List<String>> values) {
        values.ifPresent(present -> configured.put(name, present));
    }

    String key(String name) {
        return prefix + name;
    }

    /** Returns whether the user has set a setting, as opposed to the provider. */
    boolean isConfigured(String name) {
        return configured.containsKey(name);
    }

    Optional<String> text(String name) {
        readNames.add(name);
        return Optional.ofNullable(configured.get(name))
                .map(List::getFirst)
                .or(() -> Optional.ofNullable(defaults.get(name)))
                .filter(value -> !value.isEmpty());
    }

    /** Returns a setting that must be set. The description completes the sentence "Set it to ...". */
    String required(String name, String description) {
        return text(name).orElseThrow(() -> invalid(name, "is not set. Set it to " + description + "."));
    }

    /** Returns the configured list, or the provider's list if none is configured. */
    List<String> list(String name) {
        readNames.add(name);
        return configured.getOrDefault(name, providerList(name));
    }

    List<String> providerList(String name) {
        return Optional.ofNullable(defaults.get(name)).stream()
                .flatMap(text -> Stream.of(text.split(",", -1)))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    Optional<Boolean> flag(String name) {
        return text(name).map(Boolean::parseBoolean);
    }

    Optional<Duration> duration(String name) {
        return text(name).map(DurationConverter::parseDuration);
    }

    <E extends Enum<E>> Optional<E> constant(String name, Function<String, E> valueOf) {
        return text(name).map(value -> valueOf.apply(value.toUpperCase(Locale.ROOT)));
    }

    /** Creates the error for a setting. The problem continues the sentence that starts with the key. */
    ConfigurationException invalid(String name, String problem) {
        return new ConfigurationException(key(name) + " " + problem);
    }

    /** Rejects a setting that would have no effect. The reason explains why, and what to do about it. */
    void rejectIfConfigured(String name, String reason) {
        if (isConfigured(name)) {
            throw invalid(name, "has no effect, because " + reason);
        }
    }

    /** Returns the configured settings that no parser has read so far, in alphabetical order. */
    List<String> unread() {
        return configured.keySet().stream()
                .filter(name -> !readNames.contains(name))
                .toList();
    }
}
