package io.incumbent.webhook.intake.source;

import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.logging.Log;
import io.incumbent.webhook.intake.json.JsonPointer;
import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.intake.signature.Secrets;
import io.incumbent.webhook.intake.signature.SignatureFormat;
import io.incumbent.webhook.intake.signature.SignatureFormat.Algorithm;
import io.incumbent.webhook.intake.signature.SignatureFormat.Encoding;
import io.incumbent.webhook.intake.signature.SignatureVerifier;
import io.incumbent.webhook.intake.signature.SignedContent;
import io.incumbent.webhook.intake.signature.SignedContent.Part;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Parses the authentication settings of a source, and rejects those that would not protect it. */
record AuthMethodParser(SourceSettings settings, Provider provider) {

    private static final Log LOG = Log.of(AuthMethodParser.class);

    AuthMethod parse() {
        if (provider.kind() != Provider.Kind.NONE) {
            settings.text("secret").ifPresent(this::checkSingleSecret);
        }
        return switch (provider.kind()) {
            case HMAC -> parseSignature();
            case TOKEN -> parseToken();
            case NONE -> new AuthMethod.None();
        };
    }

    /** A secret that the user has chosen may contain a comma, so only an unmistakable list is an error. */
    private void checkSingleSecret(String secret) {
        var advice = " To accept several secrets, list them in " + settings.key("secrets") + " instead.";
        if (secret.matches(".*whsec_.*,.*whsec_.*")) {
            throw settings.invalid("secret", "contains a list, but takes only one secret." + advice);
        }
        if (secret.contains(",") && !secret.startsWith("v1,whsec_")) { // Supabase displays its secrets in this form.
            LOG.warn(settings.key("secret") + " contains a comma, which is read as a part of the secret." + advice);
        }
    }

    /** Returns the values of the {@code secret} and {@code secrets} settings. */
    static List<String> secrets(SourceSettings settings) {
        return Stream.concat(settings.text("secret").stream(), settings.list("secrets").stream())
                .toList();
    }

    private AuthMethod parseToken() {
        var pointer = settings.text("secret-pointer");
        if (pointer.isPresent()) {
            settings.rejectIfConfigured(
                    "signature-header",
                    "the secret is read from the body field " + pointer.get() + ". Remove the setting, or use"
                            + " scheme=token without secret-pointer.");
            return new AuthMethod.InBody(
                    new BodySecret(JsonPointer.of(settings.key("secret-pointer"), pointer.get()), verbatimSecrets()));
        }
        var locations = signatureLocations();
        if (locations.stream().anyMatch(Location.BodyField.class::isInstance)) {
            throw settings.invalid(
                    "signature-header", "is a JSON pointer. For a secret in the body, set secret-pointer instead.");
        }
        return new AuthMethod.Token(locations, verbatimSecrets());
    }

    private List<String> verbatimSecrets() {
        return Secrets.validate(settings.key("secret"), secrets(settings));
    }

    private List<Location> signatureLocations() {
        var text = settings.required("signature-header", "the name of the header that contains the signature or token");
        return Location.parseAlternatives(settings.key("signature-header"), text);
    }

    private AuthMethod parseSignature() {
        var format = new SignatureFormat(
                provider.name(),
                signatureLocations(),
                separator(),
                settings.text("signature-prefix").orElse(""),
                settings.constant("signature-algorithm", Algorithm::valueOf).orElse(Algorithm.SHA256),
                settings.constant("signature-encoding", Encoding::valueOf).orElse(Encoding.HEX),
                SignedContent.parse(
                        settings.key("signed"), settings.text("signed").orElse("{body}"), this::publicUrl),
                settings.text("signed-id")
                        .map(text -> Location.parseAlternatives(settings.key("signed-id"), text))
                        .orElse(List.of()),
                settings.text("timestamp-header").map(this::parseTimestamp));
        checkVerifiable(format);
        checkBodyIsSigned(format.content());
        format.timestamp().ifPresent(timestamp -> checkTimestampIsSigned(timestamp, format.content()));
        var tolerance = format.timestamp().flatMap(_ -> tolerance());

        // Reject the settings that would have no effect with this format.
        if (format.timestamp().isEmpty()) {
            settings.rejectIfConfigured(
                    "tolerance", "the signature has no timestamp. Set timestamp-header, or remove it.");
        }
        if (!format.content().coversUrl()) {
            settings.rejectIfConfigured("public-url", "the signature does not cover the URL. Remove the setting.");
        }
        if (format.content().coversBody()) {
            settings.rejectIfConfigured("allow-unsigned-payload", "the signature covers the body. Remove the setting.");
        }
        return new AuthMethod.Signature(createVerifier(format), tolerance);
    }

    private SignatureVerifier createVerifier(SignatureFormat format) {
        if (!settings.text("secret-format").equals(Optional.of("standard-webhooks"))) {
            return SignatureVerifier.of(format, settings.key("secret"), secrets(settings));
        }
        if (format.algorithm() != Algorithm.SHA256) {
            throw settings.invalid(
                    "signature-algorithm",
                    "has no effect, because the prefix of a Standard Webhooks secret selects the algorithm. Remove"
                            + " the setting.");
        }
        return SignatureVerifier.ofStandardWebhooksVariant(format, settings.key("secret"), secrets(settings));
    }

    private char separator() {
        var text = settings.text("signature-separator").orElse(",");
        if (text.length() != 1) {
            throw settings.invalid("signature-separator", "is '" + text + "', but it must be a single character.");
        }
        return text.charAt(0);
    }

    private String publicUrl() {
        var url = settings.required("public-url", "the value that you configured at the webhook provider");
        ConfigRules.requireSingleUrl(settings.key("public-url"), url);
        if (url.contains("?")) {
            throw settings.invalid(
                    "public-url", "contains a query string. Remove it, because it is taken from each request.");
        }
        return url;
    }

    /** Parses a location that is optionally followed by a space and the prefix of the timestamp. */
    private SignatureFormat.Timestamp parseTimestamp(String text) {
        var parts = text.split(" ", 2);
        return new SignatureFormat.Timestamp(
                Location.parseAlternatives(settings.key("timestamp-header"), parts[0]),
                parts.length == 1 ? Optional.empty() : Optional.of(parts[1]));
    }

    private Optional<Duration> tolerance() {
        var tolerance = settings.duration("tolerance");
        if (tolerance.isPresent() && !tolerance.get().isPositive()) {
            throw settings.invalid("tolerance", "must be greater than zero, for example 5m.");
        }
        return tolerance;
    }

    /** Rejects a format that no request could satisfy. */
    private void checkVerifiable(SignatureFormat format) {
        var content = format.content();
        if (content.contains(new Part.Timestamp()) && format.timestamp().isEmpty()) {
            throw invalidTemplate(
                    content, "contains {timestamp}, so " + settings.key("timestamp-header") + " must also be set");
        }
        if (content.contains(new Part.Id()) && format.idLocations().isEmpty()) {
            throw invalidTemplate(
                    content, "contains {id}. Name the header that contains the ID instead, as in {X-Message-Id}.");
        }
        if (content.coversBody() && format.locations().stream().anyMatch(Location.BodyField.class::isInstance)) {
            throw invalidTemplate(
                    content,
                    "covers the body, but the signature itself is in the body. List the signed fields instead, as in"
                            + " {/timestamp}{/token}.");
        }
        if (format.prefix().indexOf(format.separator()) >= 0) {
            throw settings.invalid(
                    "signature-prefix",
                    "contains '" + format.separator() + "', which separates signatures. Set signature-separator to"
                            + " another character.");
        }
    }

    private void checkBodyIsSigned(SignedContent content) {
        if (!content.coversBody() && !settings.flag("allow-unsigned-payload").orElse(false)) {
            throw invalidTemplate(
                    content,
                    "does not contain {body}, so anyone who has seen one request could send any body. Add {body}. If"
                            + " the provider does not sign the body, set " + settings.key("allow-unsigned-payload")
                            + "=true to accept this risk.");
        }
    }

    private void checkTimestampIsSigned(SignatureFormat.Timestamp timestamp, SignedContent content) {
        boolean signed = content.contains(new Part.Timestamp())
                || timestamp.locations().stream().allMatch(location -> isSigned(location, content));
        if (!signed) {
            throw settings.invalid(
                    "timestamp-header",
                    "cannot prevent replay attacks, because the signature does not cover the timestamp. Add"
                            + " {timestamp} to " + settings.key("signed") + ", or remove the setting.");
        }
    }

    private static boolean isSigned(Location location, SignedContent content) {
        return switch (location) {
            case Location.Header(var name) -> content.locations().stream().anyMatch(signed -> signed.isHeader(name));
            case Location.QueryParameter _ ->
                content.contains(new Part.Query()) || content.locations().contains(location);
            case Location.BodyField _ ->
                content.coversBody() || content.locations().contains(location);
        };
    }

    private RuntimeException invalidTemplate(SignedContent content, String problem) {
        return settings.invalid("signed", "is '" + content.template() + "', which " + problem);
    }
}
