package io.incumbent.webhook.intake.signature;

import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.webhook.intake.request.Location;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes how a provider signs its requests. In each list of locations, the first with a value is used.
 *
 * @param provider the name of the provider, for error messages
 * @param locations the locations of the signatures
 * @param separator the character that separates multiple signatures
 * @param prefix the prefix of each signature
 * @param idLocations the locations of the signed message ID, or an empty list if the provider signs no ID
 */
public record SignatureFormat(
        String provider,
        List<Location> locations,
        char separator,
        String prefix,
        Algorithm algorithm,
        Encoding encoding,
        SignedContent content,
        List<Location> idLocations,
        Optional<Timestamp> timestamp) {

    /** The signature algorithm. The SHA constants stand for an HMAC with that hash function. */
    public enum Algorithm {
        SHA1,
        SHA256,
        SHA512,
        ED25519,
        ECDSA
    }

    public enum Encoding {
        HEX,
        BASE64;

        String encode(byte[] bytes) {
            return this == HEX
                    ? HexFormat.of().formatHex(bytes)
                    : Base64.getEncoder().encodeToString(bytes);
        }

        /** @throws IllegalArgumentException if the text is not valid in this encoding */
        byte[] decode(String text) {
            return this == HEX
                    ? HexFormat.of().parseHex(text)
                    : Base64.getDecoder().decode(text);
        }
    }

    /** Where to find the signed timestamp. In a value such as {@code t=1,v1=a}, the prefix selects its part. */
    public record Timestamp(List<Location> locations, Optional<String> prefix) {}

    static SignatureFormat standardWebhooks() {
        return new SignatureFormat(
                "Standard Webhooks 1.0.0",
                List.of(new Location.Header(StandardWebhooks.SIGNATURE_HEADER)),
                ' ',
                StandardWebhooks.VERSION_PREFIX,
                Algorithm.SHA256,
                Encoding.BASE64,
                SignedContent.parse("signed", "{id}.{timestamp}.{body}", () -> ""),
                List.of(new Location.Header(StandardWebhooks.ID_HEADER)),
                Optional.of(new Timestamp(
                        List.of(new Location.Header(StandardWebhooks.TIMESTAMP_HEADER)), Optional.empty())));
    }

    /** Returns whether verification needs the parsed body rather than only its raw bytes. */
    boolean needsParsedBody() {
        var timestampLocations = timestamp.map(Timestamp::locations).orElse(List.of());
        return content.contains(new SignedContent.Part.Form())
                || Stream.of(locations, idLocations, timestampLocations, content.locations())
                        .flatMap(List::stream)
                        .anyMatch(Location.BodyField.class::isInstance);
    }
}
