package io.incumbent.webhook.intake.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.incumbent.platform.auth.Sha256;
import io.incumbent.webhook.intake.json.JsonPointer;
import io.incumbent.webhook.intake.json.JsonPruner;
import io.incumbent.webhook.intake.json.JsonSyntaxException;
import io.incumbent.webhook.intake.json.StrictJsonReader;
import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.signal.SignalBody;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A secret that a provider sends in the body because it cannot set headers. It is replaced with an empty string before
 * the body is stored. If the pointer selects every element of an array, each element must contain a secret. This class
 * is thread-safe.
 */
public final class BodySecret {

    /** A longer string is rejected before it is copied and hashed. */
    private static final int MAX_SECRET_LENGTH = 65_536;

    private final JsonPointer pointer;

    /** The SHA-256 hash of each secret. Equal-length hashes prevent timing leaks. */
    private final List<byte[]> acceptedHashes;

    private final JsonFactory factory = StrictJsonReader.factoryBuilder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    BodySecret(JsonPointer pointer, List<String> secrets) {
        this.pointer = pointer;
        this.acceptedHashes = secrets.stream()
                .map(secret -> Sha256.of(secret.getBytes(UTF_8)))
                .toList();
    }

    public Location location() {
        return new Location.BodyField(pointer);
    }

    /**
     * Verifies the secret and removes it from the body. The rest of the body is kept byte for byte.
     *
     * @return the body without the secret, or empty if the body is not JSON or a secret is missing or incorrect
     */
    public Optional<SignalBody> verifyAndRedact(SignalBody body) {
        try (var parser = parserFor(body)) {
            var redaction = new Redaction(parser, body.bytes());
            boolean verified = parser.nextToken() != null && redaction.visit(0) && parser.nextToken() == null;
            return verified ? Optional.of(redaction.result()) : Optional.empty();
        } catch (IOException | JsonSyntaxException _) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether the body has a correct secret, even if it is not valid JSON. This only identifies the sender of a
     * rejected request. Only the first field with the secret's name is checked, so a request cannot try many guesses.
     */
    public boolean appearsIn(SignalBody body) {
        if (pointer.tokens().isEmpty()) {
            return false;
        }
        var text = new String(body.bytes(), UTF_8);
        var field = Pattern.compile(Pattern.quote('"' + pointer.tokens().getLast() + '"') + "\\s*+:")
                .matcher(text);
        if (!field.find()) {
            return false;
        }
        try (var parser = factory.createParser(text.substring(field.end()))) {
            parser.nextToken();
            return isAtSecret(parser);
        } catch (IOException _) {
            return false;
        }
    }

    /** A byte order mark and very deeply nested content are replaced with spaces, so offsets still match the body. */
    private JsonParser parserFor(SignalBody body) throws IOException, JsonSyntaxException {
        var text = StrictJsonReader.decode(body.bytes());
        JsonPruner.limitDepth(text);
        return factory.createParser(text.array(), 0, text.limit());
    }

    private boolean isAtSecret(JsonParser parser) throws IOException {
        if (parser.currentToken() != JsonToken.VALUE_STRING || parser.getTextLength() > MAX_SECRET_LENGTH) {
            return false;
        }
        var hash = Sha256.of(parser.getText().getBytes(UTF_8));
        return acceptedHashes.stream().anyMatch(accepted -> MessageDigest.isEqual(accepted, hash));
    }

    /** Copies one body in a single pass, leaving out the secrets. */
    private final class Redaction {
        private final JsonParser parser;
        private final byte[] body;
        private final ByteArrayOutputStream redacted;

        /** How far the body has been copied or skipped, in bytes and in the characters that the parser counts. */
        private int bytePosition;

        private int charPosition;

        Redaction(JsonParser parser, byte[] body) {
            this.parser = parser;
            this.body = body;
            this.redacted = new ByteArrayOutputStream(body.length);
        }

        /**
         * Consumes the current value, which the first {@code depth} tokens of the pointer lead to.
         *
         * @return whether the rest of the pointer selects at least one field, and only correct secrets
         */
        boolean visit(int depth) throws IOException {
            if (depth == pointer.tokens().size()) {
                return redactSecret();
            }
            if (!parser.currentToken().isStructStart()) {
                return false;
            }
            var token = pointer.tokens().get(depth);
            boolean array = parser.currentToken() == JsonToken.START_ARRAY;
            boolean everyElement = array && token.equals(JsonPointer.EVERY_ELEMENT);
            boolean found = false;
            for (int index = 0; !parser.nextToken().isStructEnd(); index++) {
                var name = array ? String.valueOf(index) : parser.currentName();
                if (!array) {
                    parser.nextToken();
                }
                if (everyElement || token.equals(name)) {
                    if (!visit(depth + 1)) {
                        return false;
                    }
                    found = true;
                } else {
                    parser.skipChildren();
                }
            }
            return found;
        }

        private boolean redactSecret() throws IOException {
            if (!isAtSecret(parser)) {
                return false;
            }
            // Copy up to and including the opening quote, and then skip to the closing quote.
            int start = bytePosition;
            advanceTo(parser.currentTokenLocation().getCharOffset() + 1);
            redacted.write(body, start, bytePosition - start);
            advanceTo(parser.currentLocation().getCharOffset() - 1);
            return true;
        }

        private void advanceTo(long charOffset) {
            while (charPosition < charOffset) {
                int length = utf8SequenceLength(body[bytePosition]);
                bytePosition += length;
                charPosition += length == 4 ? 2 : 1; // Four bytes are a surrogate pair.
            }
        }

        /** The length of a sequence is the number of leading one bits in its first byte, which has none in ASCII. */
        private static int utf8SequenceLength(byte firstByte) {
            return Math.max(1, Integer.numberOfLeadingZeros(~(firstByte << 24)));
        }

        SignalBody result() {
            redacted.write(body, bytePosition, body.length - bytePosition);
            return new SignalBody(redacted.toByteArray());
        }
    }
}
