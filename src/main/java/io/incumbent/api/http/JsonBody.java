package io.incumbent.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.incumbent.platform.logging.LogText;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A JSON request body, whose fields a request record validates through {@link JsonField}.
 *
 * <p>Jackson does not bind the records itself, because an error response must state the expected value in the same
 * words whether the type or the range is wrong.
 */
public final class JsonBody implements RequestFields {

    /** Enough for the largest valid request, a claim with 10,000 sources. A token takes about 100 bytes of heap. */
    private static final int MAX_TOKENS = 12_000;

    /** The symbol table and per-thread buffers are disabled, so that requests cannot leave data in memory. */
    private static final JsonFactory FACTORY = new JsonFactoryBuilder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .recyclerPool(JsonRecyclerPools.nonRecyclingPool())
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxTokenCount(MAX_TOKENS).build())
            .build();

    /**
     * Accepts unescaped line breaks in strings, although JSON forbids them. Rejecting a worker's report for that reason
     * would cause the signal to be processed again.
     */
    private static final ObjectReader READER = JsonMapper.builder(FACTORY)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build()
            .reader();

    private final JsonNode object;
    private final List<String> supportedFields;

    private JsonBody(JsonNode object, List<String> supportedFields) {
        this.object = object;
        this.supportedFields = supportedFields;
    }

    /**
     * Parses a request body. Unknown fields are rejected first, so that a misspelled field is not reported as missing.
     *
     * @throws ProblemException if the body is not a JSON object, or has an unknown field
     */
    public static JsonBody parse(byte[] json, String... supportedFields) {
        var body = new JsonBody(parseObject(json), List.of(supportedFields));
        body.object.fieldNames().forEachRemaining(body::requireSupported);
        return body;
    }

    /** Returns one of the supported fields. A null value counts as missing. */
    public JsonField field(String name) {
        if (!supportedFields.contains(name)) {
            throw new IllegalArgumentException(name + " is not among the supported fields " + supportedFields);
        }
        return new JsonField(name, object.optional(name).filter(value -> !value.isNull()));
    }

    @Override
    public <T> Optional<T> one(String name, String expected, Function<String, Optional<T>> parser) {
        return field(name).asParsed(expected, parser);
    }

    @Override
    public <T> List<T> all(String name, String expected, Function<String, Optional<T>> parser) {
        return field(name).asParsedArray(expected, parser).orElse(List.of());
    }

    private void requireSupported(String name) {
        if (!supportedFields.contains(name)) {
            throw new ProblemException(
                    Problem.unknownField(LogText.sanitizeValue(name), String.join(", ", supportedFields)));
        }
    }

    private static JsonNode parseObject(byte[] body) {
        try {
            // Decoding to a string first replaces invalid UTF-8, which the parser would reject.
            var node = READER.readTree(new String(body, UTF_8));
            if (!node.isObject()) {
                throw badBody("");
            }
            return node;
        } catch (StreamConstraintsException _) {
            throw badBody(
                    " It has more than %d names and values, is nested too deeply, or has a very long name or number."
                            .formatted(MAX_TOKENS));
        } catch (JsonProcessingException e) {
            throw badBody(" " + LogText.excerpt(e.getOriginalMessage()) + ".");
        }
    }

    private static ProblemException badBody(String parserError) {
        return new ProblemException(
                Problem.of(400, "bad-body", "The request body must be a JSON object, such as {}." + parserError));
    }
}
