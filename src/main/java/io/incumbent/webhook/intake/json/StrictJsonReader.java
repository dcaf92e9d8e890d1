package io.incumbent.webhook.intake.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.intake.json.JsonDocument.Portability;
import io.incumbent.webhook.intake.json.PackedValues.Kind;
import io.incumbent.webhook.intake.json.PackedValues.Member;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Parses a body according to the grammar of RFC 8259. No valid JSON is rejected: {@link JsonDocument} reports the
 * constructs that other parsers may not handle, and {@link JsonPruner} keeps memory use bounded. The bytes are decoded
 * before parsing, because Jackson would otherwise auto-detect UTF-16 and accept incomplete characters.
 */
public final class StrictJsonReader {

    /**
     * The deepest level that is parsed. It is more than real bodies need, and far less than would overflow the stack of
     * this process or a consumer.
     */
    public static final int MAX_DEPTH = 500;

    /** The longest number that is converted to its canonical form. Longer ones can take quadratic time to parse. */
    static final int MAX_NUMBER_LENGTH = 1000;

    /** Matches a location in a Jackson message, such as {@code [Source: REDACTED; line: 1, column: 2]}. */
    private static final Pattern JACKSON_LOCATION = Pattern.compile("\\[Source: [^;\\]]*; ([^\\]]*)]");

    /** Matches Jackson's error for NaN and Infinity, which many programs write for a missing number. */
    private static final Pattern NON_FINITE_NUMBER = Pattern.compile("Non-standard token '([-+]?\\w+)'.*");

    /**
     * The heap to allow per token. A token takes at most 28 bytes in {@link PackedValues}, so the values of one body
     * fill less than a fifth of the heap.
     */
    private static final int HEAP_BYTES_PER_TOKEN = 160;

    /**
     * Limits the number of field names and values. Each has a fixed overhead however short it is, so a few megabytes of
     * short numbers could otherwise exhaust the heap.
     */
    private final LongSupplier maxTokens;

    private final JsonFactory factory = factoryBuilder()
            // BodyReader limits the body size. This class checks number length and depth itself, because exceeding
            // them is not an error.
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH + 1)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    public StrictJsonReader() {
        // Read the heap size on each call. In a native image, a static reader is created at build time and would
        // capture the heap size of the build.
        this(() -> Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_TOKEN);
    }

    StrictJsonReader(LongSupplier maxTokens) {
        this.maxTokens = maxTokens;
    }

    /** Disables the symbol table and the per-thread buffers, so that requests cannot leave data in memory. */
    public static JsonFactoryBuilder factoryBuilder() {
        return new JsonFactoryBuilder()
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .recyclerPool(JsonRecyclerPools.nonRecyclingPool());
    }

    /** Returns the value of a body, or empty if it is not valid JSON. */
    public Optional<JsonValue> tryRead(byte[] body) {
        try {
            return Optional.of(readDocument(body).value());
        } catch (JsonSyntaxException _) {
            return Optional.empty();
        }
    }

    /**
     * Parses a body, and determines whether other JSON parsers would read it the same way (its portability).
     *
     * @throws JsonSyntaxException if the body is not exactly one valid JSON value
     */
    public JsonDocument readDocument(byte[] body) throws JsonSyntaxException {
        var text = decode(body);
        boolean hasByteOrderMark = text.get(0) == ' ' && body[0] != ' '; // Decoding replaces it with a space.
        var portability = hasByteOrderMark ? Portability.UNSUPPORTED : Portability.PORTABLE;
        try {
            return parse(text, maxTokens.getAsLong(), portability);
        } catch (LimitExceededException _) {
            decodeInto(text.clear(), body); // The first attempt has overwritten the text with packed values.
            JsonPruner.prune(text, maxTokens.getAsLong());
            return parse(text, Long.MAX_VALUE, Portability.UNSUPPORTED);
        }
    }

    private JsonDocument parse(CharBuffer text, long tokenLimit, Portability portability) throws JsonSyntaxException {
        try (var parser = factory.createParser(text.array(), text.arrayOffset(), text.remaining())) {
            var values = new PackedValues(text.array());
            var builder = new TreeBuilder(parser, values, tokenLimit, portability);
            var value = builder.readValue(builder.nextToken(), 0);
            if (parser.nextToken() != null) {
                throw syntaxError(
                        parser.currentTokenLocation(),
                        "found a second value, but the body must be a single JSON value");
            }
            return new JsonDocument(values.value(value), builder.portability);
        } catch (JsonProcessingException e) {
            throw toSyntaxException(e);
        } catch (IOException e) {
            throw new JsonSyntaxException(
                    "The body is not valid JSON: " + simplifyMessage(String.valueOf(e.getMessage())) + ".",
                    "The body is not valid JSON.");
        }
    }

    private static JsonSyntaxException toSyntaxException(JsonProcessingException e) {
        var message = String.valueOf(e.getOriginalMessage());
        var nonFinite = NON_FINITE_NUMBER.matcher(message);
        if (nonFinite.matches()) {
            return syntaxError(e.getLocation(), nonFinite.group(1) + " is not a valid JSON value. Send null instead");
        }
        var summary = syntaxError(e.getLocation(), "invalid JSON").detail();
        return new JsonSyntaxException(summary + " " + simplifyMessage(message) + ".", summary);
    }

    /** Removes the description of the input source from a Jackson message, and truncates the message. */
    private static String simplifyMessage(String message) {
        return LogText.excerpt(JACKSON_LOCATION.matcher(message).replaceAll("$1"));
    }

    /** Decodes a body for Jackson. A byte order mark becomes a space, as RFC 8259, section 8.1, allows ignoring it. */
    public static CharBuffer decode(byte[] body) throws JsonSyntaxException {
        var text = CharBuffer.allocate(body.length);
        decodeInto(text, body);
        return text;
    }

    private static void decodeInto(CharBuffer out, byte[] bytes) throws JsonSyntaxException {
        if (bytes.length == 0) {
            throw new JsonSyntaxException("The body is empty. It must be a UTF-8 encoded JSON value.");
        }
        var in = ByteBuffer.wrap(bytes);
        var result = StandardCharsets.UTF_8.newDecoder().decode(in, out, true);
        if (result.isError()) {
            throw new JsonSyntaxException("The body contains invalid UTF-8 at byte " + (in.position() + 1)
                    + ". JSON must be encoded in UTF-8 (RFC 8259, section 8.1).");
        }
        out.flip();
        FieldNameEscapes.unescapeSurrogates(out.array(), out.limit());
        if (out.get(0) == '\uFEFF') {
            out.put(0, ' ');
        }
    }

    /** Aborts parsing of a body that has to be pruned first. */
    private static final class LimitExceededException extends RuntimeException {
        LimitExceededException() {
            super(null, null, false, false);
        }
    }

    /** Builds the value of one body in a single pass. */
    private static final class TreeBuilder {
        private final JsonParser parser;
        private final PackedValues values;
        private final long maxTokens;
        private long tokenCount;
        private Portability portability;

        TreeBuilder(JsonParser parser, PackedValues values, long maxTokens, Portability portability) {
            this.parser = parser;
            this.values = values;
            this.maxTokens = maxTokens;
            this.portability = portability;
        }

        private JsonToken nextToken() throws IOException, JsonSyntaxException {
            var token = parser.nextToken();
            if (token == null) { // Jackson itself reports input that ends in the middle of a value.
                throw new JsonSyntaxException("The body contains only whitespace. It must be a JSON value.");
            }
            if (++tokenCount > maxTokens) {
                throw new LimitExceededException();
            }
            return token;
        }

        /** Returns the handle of the value. */
        private long readValue(JsonToken token, int depth) throws IOException, JsonSyntaxException {
            if (token.isStructStart() && depth == MAX_DEPTH) {
                throw new LimitExceededException();
            }
            return switch (token) {
                case START_OBJECT -> {
                    var members = new ArrayList<Member>();
                    while (nextToken() == JsonToken.FIELD_NAME) {
                        members.add(new Member(readString(), readValue(nextToken(), depth + 1)));
                    }
                    yield addObject(members);
                }
                case START_ARRAY -> {
                    var items = LongStream.builder();
                    while (nextToken() != JsonToken.END_ARRAY) {
                        items.add(readValue(parser.currentToken(), depth + 1));
                    }
                    yield values.addArray(items.build().toArray());
                }
                case VALUE_STRING -> readString();
                case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> readNumber();
                case VALUE_TRUE -> PackedValues.literal(Kind.TRUE);
                case VALUE_FALSE -> PackedValues.literal(Kind.FALSE);
                case VALUE_NULL -> PackedValues.literal(Kind.NULL);
                case FIELD_NAME, END_OBJECT, END_ARRAY, NOT_AVAILABLE, VALUE_EMBEDDED_OBJECT ->
                    throw syntaxError(parser.currentTokenLocation(), "unexpected JSON token " + token);
            };
        }

        private long addObject(List<Member> members) {
            members.sort(values::compareNames);
            for (int i = 1; i < members.size(); i++) {
                if (values.compareNames(members.get(i), members.get(i - 1)) == 0) {
                    markAmbiguous();
                }
            }
            return values.addObject(members);
        }

        private long readNumber() throws IOException {
            if (parser.getTextLength() > MAX_NUMBER_LENGTH) {
                portability = Portability.UNSUPPORTED;
            }
            return values.addText(Kind.NUMBER, parser);
        }

        /** Reads a string or field name. */
        private long readString() throws IOException {
            long handle = values.addText(Kind.STRING, parser);
            var text = values.characters(handle);
            for (int i = 0; i < text.length(); ) {
                int codePoint = Character.codePointAt(text, i);
                boolean isUnpaired = codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
                if (codePoint == 0 || isUnpaired) {
                    markAmbiguous();
                }
                i += Character.charCount(codePoint);
            }
            return handle;
        }

        private void markAmbiguous() {
            if (portability == Portability.PORTABLE) {
                portability = Portability.AMBIGUOUS;
            }
        }
    }

    private static JsonSyntaxException syntaxError(@Nullable JsonLocation location, String problem) {
        var position =
                location == null ? "" : " at line " + location.getLineNr() + ", column " + location.getColumnNr();
        return new JsonSyntaxException("Cannot parse the body" + position + ": " + problem + ".");
    }
}
