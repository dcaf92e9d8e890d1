package io.incumbent.webhook.intake.signature;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.webhook.intake.request.RequestValues;
import io.incumbent.webhook.intake.signature.SignedContent.Part;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Verifies request signatures in the format of one provider. A signature made with any of the keys is accepted, which
 * allows secrets to be rotated. This class is thread-safe.
 *
 * <p>The factory methods take the name of the setting to report in an error, and the secrets exactly as the
 * provider displays them. They throw {@link ConfigurationException} if there are no secrets or one is malformed.
 */
public final class SignatureVerifier {

    /** Matches epoch seconds, epoch milliseconds, or a time such as {@code 2026-11-30T05:00:00.123Z}. */
    private static final Pattern VALID_TIMESTAMP = Pattern.compile("[0-9]{1,13}|[-0-9]{10}T[:.0-9]{1,30}Z");

    private static final Pattern VALID_ID = Pattern.compile("[!-~]{1,255}");

    /** Epoch seconds fit in this many digits for the next 3,000 years, so longer timestamps are in milliseconds. */
    private static final int MAX_EPOCH_SECOND_DIGITS = 11;

    /** Kept low, because an unauthenticated client can send many signatures, each verified once per public key. */
    private static final int MAX_PUBLIC_KEY_SIGNATURES = 5;

    /** An HMAC is computed once per key, so an additional signature costs only a comparison. */
    private static final int MAX_HMAC_SIGNATURES = 32;

    private final SignatureFormat format;
    private final List<VerificationKey> keys;
    private final boolean needsParsedBody;
    private final boolean signsForm;
    private final boolean allowsAnyPort;
    private final boolean usesPublicKey;
    private final int maxSignatures;

    SignatureVerifier(SignatureFormat format, List<VerificationKey> keys) {
        this.format = format;
        this.keys = keys;
        this.needsParsedBody = format.needsParsedBody();
        this.signsForm = format.content().contains(new Part.Form());
        this.allowsAnyPort = format.content().parts().stream().anyMatch(Part.UrlWithAnyPort.class::isInstance);
        this.usesPublicKey = keys.stream().anyMatch(VerificationKey::isPublic);
        this.maxSignatures = usesPublicKey ? MAX_PUBLIC_KEY_SIGNATURES : MAX_HMAC_SIGNATURES;
    }

    /** Creates a verifier whose secrets are used verbatim. */
    public static SignatureVerifier of(SignatureFormat format, String setting, List<String> secrets) {
        return new SignatureVerifier(
                format,
                Secrets.validate(setting, secrets).stream()
                        .map(secret -> Secrets.toKey(format, setting, secret))
                        .toList());
    }

    /** Creates a verifier that follows the Standard Webhooks specification strictly. */
    public static SignatureVerifier ofStandardWebhooks(String setting, List<String> secrets) {
        var format = SignatureFormat.standardWebhooks();
        return new SignatureVerifier(
                format,
                StandardWebhooks.parseAll(
                        setting, secrets, (name, secret) -> Secrets.toStandardKey(format, name, secret)));
    }

    /** Creates a verifier for providers that implement Standard Webhooks with their own headers or secret formats. */
    public static SignatureVerifier ofStandardWebhooksVariant(
            SignatureFormat format, String setting, List<String> secrets) {
        var keys = StandardWebhooks.parseAll(
                setting, secrets, (name, secret) -> Secrets.toStandardOrTextKeys(format, name, secret));
        return new SignatureVerifier(format, keys.stream().flatMap(List::stream).toList());
    }

    public SignatureFormat format() {
        return format;
    }

    public boolean needsParsedBody() {
        return needsParsedBody;
    }

    /** Returns whether any key is a public key, which makes verification too slow for an event loop. */
    public boolean usesPublicKey() {
        return usesPublicKey;
    }

    /**
     * Verifies that a request was signed with one of the secrets.
     *
     * @param tolerance the maximum difference between the signature's timestamp and {@code now}, in either direction
     * @return the reason for rejecting the request, or empty if it is valid
     */
    public Optional<AuthenticationError> findError(
            RequestValues request, byte[] body, Instant now, Duration tolerance) {
        var envelope = readEnvelope(request);
        var error = findEnvelopeError(envelope, now, tolerance);
        if (error.isEmpty() && !hasValidSignature(envelope, request, body)) {
            return Optional.of(SignatureErrors.invalidSignature(format));
        }
        return error;
    }

    /**
     * Performs the checks of {@link #findError} that do not need the raw body: the required values must be present, the
     * number of signatures must be within the limit, and the timestamp must be within the tolerance.
     */
    public Optional<AuthenticationError> findPreconditionError(RequestValues request, Instant now, Duration tolerance) {
        return findEnvelopeError(readEnvelope(request), now, tolerance);
    }

    /** The signatures of a request and the values that accompany them. A malformed value is empty. */
    private record Envelope(Optional<String> id, Optional<String> timestamp, List<String> signatures) {}

    private Envelope readEnvelope(RequestValues request) {
        return new Envelope(
                singleMatch(request.atFirstPresent(format.idLocations()), VALID_ID),
                format.timestamp().flatMap(timestamp -> findTimestamp(request, timestamp)),
                split(request.atFirstPresent(format.locations())));
    }

    private Optional<AuthenticationError> findEnvelopeError(Envelope envelope, Instant now, Duration tolerance) {
        if (envelope.signatures().size() > maxSignatures) {
            return Optional.of(SignatureErrors.tooManySignatures(format, maxSignatures));
        }
        if (!format.idLocations().isEmpty() && envelope.id().isEmpty()) {
            return Optional.of(SignatureErrors.invalidId(format));
        }
        if (format.timestamp().isPresent() && envelope.timestamp().isEmpty()) {
            return Optional.of(SignatureErrors.invalidTimestamp(format));
        }
        if (envelope.signatures().isEmpty()) {
            return Optional.of(SignatureErrors.missingSignature(format));
        }
        return envelope.timestamp().flatMap(timestamp -> {
            var skew = Duration.between(parseTimestamp(timestamp), now).abs();
            return skew.compareTo(tolerance) > 0
                    ? Optional.of(SignatureErrors.outsideTolerance(format, timestamp, skew, tolerance))
                    : Optional.empty();
        });
    }

    private boolean hasValidSignature(Envelope envelope, RequestValues request, byte[] body) {
        if (signsForm && request.form().fields().isEmpty()) {
            return false; // Without form fields, the signature would not cover the body at all.
        }
        // The provider may have signed the webhook URL with or without its port.
        return isSigned(envelope, request, body, /* withPort= */ false)
                || (allowsAnyPort && isSigned(envelope, request, body, /* withPort= */ true));
    }

    private boolean isSigned(Envelope envelope, RequestValues request, byte[] body, boolean withPort) {
        var content = format.content().parts().stream()
                .map(part -> resolve(part, envelope, request, body, withPort))
                .toList();
        return keys.stream().anyMatch(key -> key.verifies(content, envelope.signatures()));
    }

    private static byte[] resolve(Part part, Envelope envelope, RequestValues request, byte[] body, boolean withPort) {
        return switch (part) {
            case Part.UrlWithAnyPort url -> (withPort ? url.withPort() : url.withoutPort()).getBytes(UTF_8);
            case Part.Body _ -> body;
            case Part.Literal(var text) -> text.getBytes(UTF_8);
            case Part.Form _ -> request.form().sortedPairs();
            case Part.Query _ -> request.queryString().getBytes(UTF_8);
            case Part.Id _ -> envelope.id().orElse("").getBytes(UTF_8);
            case Part.Timestamp _ -> envelope.timestamp().orElse("").getBytes(UTF_8);
            case Part.Value(var location) ->
                String.join("", request.at(location)).getBytes(UTF_8);
        };
    }

    private Optional<String> findTimestamp(RequestValues request, SignatureFormat.Timestamp timestamp) {
        var values = request.atFirstPresent(timestamp.locations());
        var candidates = timestamp
                .prefix()
                .map(prefix -> split(values).stream()
                        .filter(part -> part.startsWith(prefix))
                        .map(part -> part.substring(prefix.length()))
                        .toList())
                .orElse(values);
        return singleMatch(candidates, VALID_TIMESTAMP);
    }

    /** Parses a timestamp. An invalid date is treated as the epoch, so that it falls outside the tolerance. */
    private static Instant parseTimestamp(String text) {
        try {
            if (text.endsWith("Z")) {
                return Instant.parse(text);
            }
            long number = Long.parseLong(text);
            return text.length() > MAX_EPOCH_SECOND_DIGITS
                    ? Instant.ofEpochMilli(number)
                    : Instant.ofEpochSecond(number);
        } catch (DateTimeException _) {
            return Instant.EPOCH;
        }
    }

    /** Splits the values at the separator, and stops as soon as there are more parts than a request may have. */
    private List<String> split(List<String> values) {
        var parts = new ArrayList<String>();
        for (var value : values) {
            int start = 0;
            while (start <= value.length() && parts.size() <= maxSignatures) {
                int separator = value.indexOf(format.separator(), start);
                int end = separator < 0 ? value.length() : separator;
                parts.add(value.substring(start, end).strip());
                start = end + 1;
            }
        }
        return parts;
    }

    private static Optional<String> singleMatch(List<String> values, Pattern pattern) {
        return values.size() == 1 && pattern.matcher(values.getFirst()).matches()
                ? Optional.of(values.getFirst())
                : Optional.empty();
    }
}
