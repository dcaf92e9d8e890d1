package io.incumbent.webhook.intake.signature;

import static java.util.stream.Collectors.joining;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.intake.signature.SignatureFormat.Encoding;
import java.time.Duration;
import java.util.List;

/** The errors for webhooks that fail authentication. They never include a secret or the expected signature. */
public final class SignatureErrors {

    private SignatureErrors() {}

    /**
     * Returns the error for a secret that is missing or incorrect in all locations where it is accepted.
     *
     * @param present whether any of the locations has a value
     */
    public static AuthenticationError invalidSecret(List<Location> locations, boolean present) {
        var description = locations.stream().map(Location::describe).collect(joining(" or "));
        return new AuthenticationError(
                present ? AuthenticationFailure.WRONG_SECRET : AuthenticationFailure.MISSING_CREDENTIALS,
                "Missing or invalid secret for this source. Send it in " + description + ".");
    }

    static AuthenticationError invalidId(SignatureFormat format) {
        return new AuthenticationError(
                AuthenticationFailure.MISSING_CREDENTIALS,
                "Expected exactly one ID of 1 to 255 printable ASCII characters in %s. %s"
                        .formatted(describeFirst(format.idLocations()), describeScheme(format)));
    }

    static AuthenticationError invalidTimestamp(SignatureFormat format) {
        return new AuthenticationError(
                AuthenticationFailure.MISSING_CREDENTIALS,
                "Expected exactly one Unix timestamp (in seconds) in %s. %s"
                        .formatted(describeTimestamp(format), describeScheme(format)));
    }

    static AuthenticationError missingSignature(SignatureFormat format) {
        return new AuthenticationError(
                AuthenticationFailure.MISSING_CREDENTIALS,
                "Missing signature: expected it in %s. %s"
                        .formatted(describeFirst(format.locations()), describeScheme(format)));
    }

    static AuthenticationError tooManySignatures(SignatureFormat format, int limit) {
        return new AuthenticationError(
                AuthenticationFailure.WRONG_SECRET,
                "Too many signatures: expected at most %d values in %s."
                        .formatted(limit, describeFirst(format.locations())));
    }

    static AuthenticationError outsideTolerance(
            SignatureFormat format, String timestamp, Duration offset, Duration tolerance) {
        return new AuthenticationError(
                AuthenticationFailure.STALE_TIMESTAMP,
                "The timestamp %s in %s differs from the server's clock by %s, but the tolerance is %s."
                        .formatted(
                                timestamp,
                                describeTimestamp(format),
                                DurationText.of(offset),
                                DurationText.of(tolerance)));
    }

    static AuthenticationError invalidSignature(SignatureFormat format) {
        var prefix = format.prefix().isEmpty() ? "" : "'" + format.prefix() + "' followed by ";
        var encoding = format.encoding() == Encoding.HEX ? "hex" : "base64";
        var algorithm = switch (format.algorithm()) {
            case SHA1, SHA256, SHA512 -> "HMAC-" + format.algorithm();
            case ED25519 -> "Ed25519 signature";
            case ECDSA -> "ECDSA signature";
        };
        return new AuthenticationError(
                AuthenticationFailure.WRONG_SECRET,
                "Invalid signature in %s. Expected %sthe %s-encoded %s of %s."
                        .formatted(
                                describeFirst(format.locations()),
                                prefix,
                                encoding,
                                algorithm,
                                describeSignedContent(format.content().template())));
    }

    private static String describeSignedContent(String template) {
        if (template.equals("{body}")) {
            return "the raw request body";
        }
        return "'" + template + "'" + (template.contains("{body}") ? ", where {body} is the raw request body" : "");
    }

    private static String describeScheme(SignatureFormat format) {
        return "Signature scheme: " + format.provider() + ".";
    }

    private static String describeTimestamp(SignatureFormat format) {
        return describeFirst(format.timestamp().orElseThrow().locations());
    }

    private static String describeFirst(List<Location> locations) {
        return locations.getFirst().describe();
    }
}
