package io.incumbent.webhook.intake.signature;

import static java.util.stream.Collectors.joining;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.intake.signature.SignatureFormat.Encoding;
import java.time.Duration;
import java.util.List;

/** Error details for webhooks that fail authentication. They never include a secret or the expected signature. */
public final class SignatureErrors {

    private SignatureErrors() {}

    /** Returns the error for a secret that is missing or incorrect in all locations where it is accepted. */
    public static String invalidSecret(List<Location> locations) {
        var description = locations.stream().map(Location::describe).collect(joining(" or "));
        return "Missing or invalid secret for this source. Send it in " + description + ".";
    }

    static String invalidId(SignatureFormat format) {
        return "Expected exactly one ID of 1 to 255 printable ASCII characters in %s. %s"
                .formatted(describeFirst(format.idLocations()), describeScheme(format));
    }

    static String invalidTimestamp(SignatureFormat format) {
        return "Expected exactly one Unix timestamp (in seconds) in %s. %s"
                .formatted(describeTimestamp(format), describeScheme(format));
    }

    static String missingSignature(SignatureFormat format) {
        return "Missing signature: expected it in %s. %s"
                .formatted(describeFirst(format.locations()), describeScheme(format));
    }

    static String tooManySignatures(SignatureFormat format, int limit) {
        return "Too many signatures: expected at most %d values in %s."
                .formatted(limit, describeFirst(format.locations()));
    }

    static String outsideTolerance(SignatureFormat format, String timestamp, Duration offset, Duration tolerance) {
        return "The timestamp %s in %s differs from the server's clock by %s, but the tolerance is %s."
                .formatted(timestamp, describeTimestamp(format), DurationText.of(offset), DurationText.of(tolerance));
    }

    static String invalidSignature(SignatureFormat format) {
        var prefix = format.prefix().isEmpty() ? "" : "'" + format.prefix() + "' followed by ";
        var encoding = format.encoding() == Encoding.HEX ? "hex" : "base64";
        var algorithm = switch (format.algorithm()) {
            case SHA1, SHA256, SHA512 -> "HMAC-" + format.algorithm();
            case ED25519 -> "Ed25519 signature";
            case ECDSA -> "ECDSA signature";
        };
        return "Invalid signature in %s. Expected %sthe %s-encoded %s of %s."
                .formatted(
                        describeFirst(format.locations()),
                        prefix,
                        encoding,
                        algorithm,
                        describeSignedContent(format.content().template()));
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
