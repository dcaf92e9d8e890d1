package io.incumbent.webhook.intake.parse;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;

import io.incumbent.platform.auth.Sha256;
import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.json.JsonPointer;
import io.incumbent.webhook.intake.json.JsonValue;
import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.intake.request.RequestIds;
import io.incumbent.webhook.intake.request.RequestValues;
import io.incumbent.webhook.intake.row.Fingerprint;
import io.incumbent.webhook.intake.row.KeyText;
import io.incumbent.webhook.intake.row.SignalKey;
import io.incumbent.webhook.intake.source.EventId;
import io.incumbent.webhook.intake.source.Ordering;
import io.incumbent.webhook.intake.source.Resends;
import io.incumbent.webhook.intake.source.RetryBehavior;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.signal.SignalIds;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Extracts the idempotency key and the ordering key of a signal from its request.
 *
 * @param bodyWindow how long every request without a key is matched by its body. If it is zero, only resends are.
 * @param keyPointer the location of the idempotency key in the body, if configured. A key header takes precedence.
 * @param orderingPointer the location of the ordering key in the body, if configured
 */
record SignalKeys(
        Duration bodyWindow,
        Optional<JsonPointer> keyPointer,
        Optional<JsonPointer> orderingPointer,
        RequestIds requestIds,
        SignalIds uniqueIds) {

    private static final int MAX_REPORTED_VALUES = 3;
    private static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    /**
     * Matches an RFC 8941 string, which the Idempotency-Key draft requires. The quantifier is possessive because a long
     * value would otherwise overflow the stack.
     */
    private static final Pattern QUOTED_STRING = Pattern.compile("\"((?:[ !#-\\[\\]-~]|\\\\[\"\\\\])*+)\"");

    /** @throws ConfigurationException if a configured JSON pointer is invalid */
    static SignalKeys of(SignalsConfig config) {
        return new SignalKeys(
                config.bodyWindow(),
                config.keyPointer().map(text -> JsonPointer.of("incumbent.signals.key-pointer", text)),
                config.orderingPointer().map(text -> JsonPointer.of("incumbent.signals.ordering-pointer", text)),
                new RequestIds(),
                new SignalIds());
    }

    /**
     * Returns the idempotency key that a request contains. The provider's event ID takes precedence over any other key.
     *
     * @throws InvalidRequestException if a key header is invalid
     */
    Optional<SignalKey> suppliedKey(IntakeRequest request, RequestValues values, ResolvedSource source) {
        return source.settings()
                .flatMap(settings -> eventKey(settings, values))
                .or(() -> explicitKey(request, values.body(), source.retryBehavior()));
    }

    private static Optional<SignalKey> eventKey(Source source, RequestValues values) {
        return source.eventId()
                .flatMap(eventId -> eventId.find(values))
                .map(id -> SignalKey.ofEventId(id, source.retryBehavior().bodyMayDiffer()));
    }

    private Optional<SignalKey> explicitKey(IntakeRequest request, Optional<JsonValue> body, RetryBehavior behavior) {
        var webhookId = findKeyHeader(request, StandardWebhooks.ID_HEADER);
        if (webhookId.isPresent()) {
            return Optional.of(SignalKey.explicit(checkLength(webhookId.get(), StandardWebhooks.ID_HEADER)));
        }
        var header = findKeyHeader(request, IDEMPOTENCY_KEY);
        if (header.isPresent()) {
            return Optional.of(SignalKey.explicit(checkLength(unquote(header.get()), IDEMPOTENCY_KEY)));
        }
        // A provider with a schedule may leave a placeholder such as {{timenow}} unexpanded. Such a key is ignored,
        // because different events would share it.
        boolean hasSchedule = behavior.resends().orElse(null) instanceof Resends.Scheduled;
        return body.flatMap(value -> findInBody(keyPointer, value))
                .filter(key -> !hasSchedule || !EventId.hasPlaceholder(key))
                .map(SignalKey::explicit);
    }

    /**
     * Returns the key for a request that contains none.
     *
     * @param query the query string as it is stored
     */
    SignalKey generatedKey(
            IntakeRequest.Head head, String source, byte[] bodyDigest, String query, RetryBehavior behavior) {
        var window = behavior.bodyWindow().orElse(bodyWindow);
        if (window.isPositive()) {
            return SignalKey.ofBody(bodyDigest, window);
        }
        var digest = query.isEmpty() ? bodyDigest : digestOf(bodyDigest, query);
        var key = behavior.requestIdHeader()
                .flatMap(name -> head.values().firstNonBlank(new Location.Header(name)))
                .or(() -> requestIds.find(head.headers()))
                .map(id -> SignalKey.ofRequestId(id, digest))
                .orElseGet(() -> SignalKey.generated(uniqueIds.next())); // Ascending keys are cheaper to index.
        return behavior.resends()
                .map(resends -> key.withFingerprint(new Fingerprint(source, ByteBuffer.wrap(digest), resends)))
                .orElse(key);
    }

    private static byte[] digestOf(byte[] bodyDigest, String query) {
        var digest = Sha256.newDigest();
        digest.update(bodyDigest);
        return digest.digest(query.getBytes(US_ASCII));
    }

    Optional<String> orderingKey(String sourceName, Optional<Source> source, Optional<JsonValue> body) {
        var ordering = source.map(Source::ordering).orElse(Ordering.DEFAULT);
        return body.flatMap(value -> findInBody(ordering.pointer(orderingPointer), value))
                .or(() -> ordering.fallbackKey(sourceName));
    }

    private static Optional<String> findInBody(Optional<JsonPointer> pointer, JsonValue body) {
        return pointer.flatMap(path -> path.find(body)).map(KeyText::of).filter(text -> !text.isEmpty());
    }

    /**
     * Returns the value of a key header. Repeated identical values are accepted, because a proxy may duplicate a
     * header. Different values are rejected, because a signal can have only one key.
     */
    private static Optional<String> findKeyHeader(IntakeRequest request, String name) {
        var values = request.head().headers().apply(name);
        if (values.isEmpty()) {
            return Optional.empty();
        }
        if (Collections.frequency(values, values.getFirst()) < values.size()) {
            throw InvalidRequestException.malformed("The " + name + " header has conflicting values: "
                    + quoteAll(values) + ". A signal can have only one idempotency key.");
        }
        var value = values.getFirst().strip();
        if (value.chars().anyMatch(c -> c < ' ' || c > '~')) {
            throw InvalidRequestException.malformed("The " + name + " header is " + LogText.quoted(value)
                    + ", but it must contain only printable ASCII characters, because"
                    + " receivers decode other characters inconsistently.");
        }
        return Optional.of(value);
    }

    private static String quoteAll(List<String> values) {
        return values.stream()
                .distinct()
                .limit(MAX_REPORTED_VALUES)
                .map(LogText::quoted)
                .collect(joining(", "));
    }

    private static String unquote(String value) {
        if (!value.startsWith("\"")) {
            return value;
        }
        var matcher = QUOTED_STRING.matcher(value);
        if (!matcher.matches()) {
            throw InvalidRequestException.malformed("The " + IDEMPOTENCY_KEY + " header is " + LogText.quoted(value)
                    + ", but a quoted value must be a valid RFC 8941 string, for example \"8e03978e-40d5\".");
        }
        return matcher.group(1).replaceAll("\\\\(.)", "$1"); // Removes the backslash of each escape sequence.
    }

    private static String checkLength(String key, String header) {
        if (key.isEmpty() || key.length() > KeyText.MAX_LENGTH) {
            throw InvalidRequestException.malformed(
                    "The key in " + header + " is invalid (length " + key.length() + "). A key must be 1 to "
                            + KeyText.MAX_LENGTH + " characters long and must not contain control characters.");
        }
        return key;
    }
}
