package io.incumbent.platform.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quarkus.runtime.configuration.ConfigurationException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A set of accepted bearer tokens (RFC 6750). Tokens are stored as hashes, so comparison time does not depend on token
 * length.
 */
public record BearerTokens(List<byte[]> hashes) {

    static final Pattern VALID_TOKEN = Pattern.compile("[!-~]{16,}");
    private static final String SCHEME = "Bearer ";
    private static final int FINGERPRINT_BYTES = 4;

    /**
     * Creates a set from configured tokens, all of which must be valid.
     *
     * @param key the configuration key to report in an error
     * @throws ConfigurationException if there are no tokens or one is too weak. The message does not reveal any token.
     */
    public static BearerTokens of(String key, List<String> tokens) {
        if (tokens.isEmpty()) {
            throw new ConfigurationException(key + " is empty: " + tokenRequirements());
        }
        return new BearerTokens(IntStream.range(0, tokens.size())
                .mapToObj(i -> validateAndEncode(key + ", token " + (i + 1) + " of " + tokens.size(), tokens.get(i)))
                .map(Sha256::of)
                .toList());
    }

    /** Creates a set from the valid tokens in a file and ignores the other lines. The set may be empty. */
    public static BearerTokens ignoringInvalid(List<TokenLine> lines) {
        return new BearerTokens(lines.stream()
                .filter(line -> line.problem().isEmpty())
                .map(line -> Sha256.of(line.token().getBytes(UTF_8)))
                .toList());
    }

    public int count() {
        return hashes.size();
    }

    /** Checks, in constant time, whether the values of the Authorization header present one of the tokens. */
    public boolean accepts(List<String> authorization) {
        if (authorization.size() != 1 || !authorization.getFirst().regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return false;
        }
        var presented = hashPresentedToken(authorization);
        boolean matched = false;
        for (var hash : hashes) {
            matched |= MessageDigest.isEqual(hash, presented);
        }
        return matched;
    }

    /**
     * Returns the first 8 hexadecimal digits of a token's SHA-256 hash, which identify it without revealing it.
     *
     * @param authorization header values for which {@link #accepts} returned true
     */
    public static String fingerprint(List<String> authorization) {
        return HexFormat.of().formatHex(hashPresentedToken(authorization), 0, FINGERPRINT_BYTES);
    }

    private static byte[] hashPresentedToken(List<String> authorization) {
        return Sha256.of(
                authorization.getFirst().substring(SCHEME.length()).strip().getBytes(UTF_8));
    }

    private static byte[] validateAndEncode(String name, String token) {
        if (VALID_TOKEN.matcher(token).matches()) {
            return token.getBytes(UTF_8);
        }
        boolean isPadded = VALID_TOKEN.matcher(token.strip()).matches();
        var advice = isPadded ? "remove the leading or trailing whitespace" : tokenRequirements();
        throw new ConfigurationException(name + ": " + advice);
    }

    public static String tokenRequirements() {
        return "a token must consist of at least 16 printable ASCII characters,"
                + " without spaces. Generate one with: openssl rand -hex 24";
    }
}
