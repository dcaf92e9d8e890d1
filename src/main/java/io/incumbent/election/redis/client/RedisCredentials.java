package io.incumbent.election.redis.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.config.SecretFile;
import io.vertx.redis.client.RedisOptions;
import java.net.URLEncoder;
import java.util.Optional;
import java.util.function.Supplier;

/** The username and password for new connections. An empty string means that there is none. */
record RedisCredentials(String username, String password) {

    /** Matches {@code redis://user@host}, {@code redis://user:password@host} and {@code redis://host?user=name}. */
    private static final String HAS_USERNAME = "\\w+://[^:/?#@]+(:[^/?#]*)?@.*|.*[?&]user=.*";

    private static final String HAS_PASSWORD_PARAMETER = ".*[?&]password=.*";

    /** Matches {@code redis://:password@host}. */
    private static final String HAS_ONLY_PASSWORD = "\\w+://:[^/?#]*@.*";

    /** Returns the current credentials for Redis itself. */
    static Supplier<RedisCredentials> forRedis(RedisConfig config, Optional<String> configuredPassword) {
        var username = fromFile("incumbent.redis.username-file", config.usernameFile(), Optional.empty());
        var password = fromFile(RedisErrorMessage.PASSWORD_FILE, config.passwordFile(), configuredPassword);
        return () -> new RedisCredentials(username.get(), password.get());
    }

    /** Returns the current credentials for the Sentinels, or empty if they use the Redis credentials. */
    static Optional<Supplier<RedisCredentials>> forSentinels(RedisConfig config) {
        if (config.sentinelPassword().isEmpty() && config.sentinelPasswordFile().isEmpty()) {
            return Optional.empty();
        }
        var password = fromFile(
                "incumbent.redis.sentinel-password-file", config.sentinelPasswordFile(), config.sentinelPassword());
        return Optional.of(
                () -> new RedisCredentials(config.sentinelUsername().orElse("").strip(), password.get()));
    }

    private static Supplier<String> fromFile(String key, Optional<String> path, Optional<String> fallback) {
        var file = path.map(name -> new SecretFile(key, name));
        return () -> file.map(SecretFile::read).or(() -> fallback).orElse("");
    }

    /** Returns a copy of the options with these credentials. Credentials in an address take precedence. */
    RedisOptions applyTo(RedisOptions options) {
        var endpoints = options.getEndpoints().stream()
                .map(address -> username.isEmpty() ? address : withUsername(address))
                .toList();
        return new RedisOptions(options)
                .setPassword(password.isEmpty() ? null : password)
                .setEndpoints(endpoints);
    }

    /** The Vert.x client accepts a username only as part of an address. */
    private String withUsername(String address) {
        if (address.matches(HAS_USERNAME)) {
            return address;
        }
        if (address.startsWith("unix:") || address.matches(HAS_PASSWORD_PARAMETER)) {
            return address + (address.contains("?") ? "&" : "?") + "user=" + encode(username);
        }
        // The form user:password@host needs both parts, so add the password too unless the address has its own.
        return address.matches(HAS_ONLY_PASSWORD)
                ? address.replaceFirst("://", "://" + encode(username))
                : address.replaceFirst("://([^/?#]*@)?", "://" + encode(username) + ":" + encode(password) + "@");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    @Override
    public String toString() {
        return "RedisCredentials[username=" + username + "]";
    }
}
