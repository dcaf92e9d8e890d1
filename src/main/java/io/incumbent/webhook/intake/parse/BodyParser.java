package io.incumbent.webhook.intake.parse;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.incumbent.platform.auth.Sha256;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.json.JsonDocument;
import io.incumbent.webhook.intake.json.JsonSyntaxException;
import io.incumbent.webhook.intake.json.JsonValue;
import io.incumbent.webhook.intake.json.StrictJsonReader;
import io.incumbent.webhook.intake.request.FormData;
import io.incumbent.webhook.intake.request.RequestValues;
import io.incumbent.webhook.intake.signature.SignatureErrors;
import io.incumbent.webhook.intake.source.BodySecret;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.signal.SignalBody;
import java.util.List;
import java.util.Optional;

/** Parses the body of a webhook, and verifies a secret that the sender puts in it. This class is thread-safe. */
final class BodyParser {

    /** The content type of form data, which many providers send unless they are configured to send JSON. */
    private static final String FORM_CONTENT_TYPE = "application/x-www-form-urlencoded";

    /** A request body and its parsed value, which is empty if the body is not JSON. */
    record ParsedBody(SignalBody body, Optional<JsonDocument> document) {

        Optional<JsonValue> value() {
            return document.map(JsonDocument::value);
        }

        byte[] digest() {
            return document.map(json -> json.digest(body.bytes())).orElseGet(() -> Sha256.of(body.bytes()));
        }

        boolean isEmbeddableJson() {
            return document.filter(JsonDocument::isEmbeddable).isPresent();
        }
    }

    private final StrictJsonReader jsonReader = new StrictJsonReader();

    /** Parses the body leniently, as JSON or as form data. Some providers send JSON in the form field "payload". */
    RequestValues parseValues(IntakeRequest request) {
        var head = request.head();
        var body = request.body().bytes();
        var form = isForm(head) ? FormData.parse(body) : FormData.EMPTY;
        var json = form.first("payload").orElse(body);
        return new RequestValues(head.headers(), head.query(), jsonReader.tryRead(json), form);
    }

    /** Parses a body that must be JSON and contains no secret. */
    JsonDocument parseJson(SignalBody body) {
        try {
            return jsonReader.readDocument(body.bytes());
        } catch (JsonSyntaxException e) {
            throw InvalidRequestException.malformed(e.detail());
        }
    }

    /** Parses the body. If the source expects a secret in the body, the secret is verified and removed. */
    ParsedBody parseContent(IntakeRequest request, Optional<Source> source) {
        var body = request.body();
        try {
            var secret = source.flatMap(Source::secretInBody);
            var content = secret.isPresent() ? verifyAndRedact(request, secret.get()) : body;
            return new ParsedBody(content, Optional.of(jsonReader.readDocument(content.bytes())));
        } catch (JsonSyntaxException e) {
            // Accepting a non-JSON body skips no verification: a source with a secret in the body accepts only JSON.
            if (source.filter(Source::acceptsAnyBody).isPresent()) {
                return new ParsedBody(body, Optional.empty());
            }
            var hint = isForm(request.head()) && !startsLikeJson(body)
                    ? " The body was sent as form data. If the sender lets you"
                            + " choose a content type, select application/json."
                    : "";
            throw new InvalidRequestException(
                    new InvalidRequest.Malformed(e.detail() + hint, e.redactedDetail() + hint));
        }
    }

    /** Verifies the secret in a body that is not stored, such as that of a verification challenge. */
    static void verifySecret(IntakeRequest request, BodySecret secret) {
        if (secret.verifyAndRedact(request.body()).isEmpty()) {
            throw invalidSecret(secret);
        }
        request.head().authenticated().set(true);
    }

    private SignalBody verifyAndRedact(IntakeRequest request, BodySecret secret) throws JsonSyntaxException {
        var body = request.body();
        var redacted = secret.verifyAndRedact(body);
        // The secret cannot be verified in malformed JSON. If the body contains it anyway, the request counts as
        // authenticated, so that its rejection is reported as a lost webhook.
        request.head().authenticated().set(redacted.isPresent() || secret.appearsIn(body));
        if (redacted.isPresent()) {
            return redacted.get();
        }
        // This throws for malformed JSON. That error takes precedence, because it explains why no secret was found.
        var _ = jsonReader.readDocument(body.bytes());
        throw invalidSecret(secret);
    }

    /** Detects JSON that was sent with the content type of a form, which is the default of {@code curl -d}. */
    private static boolean startsLikeJson(SignalBody body) {
        var text = new String(body.bytes(), ISO_8859_1).stripLeading();
        return text.startsWith("{") || text.startsWith("[");
    }

    private static InvalidRequestException invalidSecret(BodySecret secret) {
        return InvalidRequestException.unauthenticated(
                SignatureErrors.invalidSecret(List.of(secret.location()), /* present= */ true));
    }

    private static boolean isForm(IntakeRequest.Head head) {
        return head.contentType()
                .filter(type -> type.startsWith(FORM_CONTENT_TYPE))
                .isPresent();
    }
}
