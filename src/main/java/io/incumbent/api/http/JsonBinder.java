package io.incumbent.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.InjectableValues;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.incumbent.platform.logging.LogText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Binds a JSON request body to a request record.
 *
 * <p>A request record has one static {@link JsonCreator} method, which takes a {@link JsonField} for each supported
 * field and validates it. Jackson's own conversions are not used, because an error response must state the expected
 * value in the same words whether the type or the range is wrong. The record must be registered for reflection to work
 * in the native image.
 */
public final class JsonBinder {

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
            .addModule(new SimpleModule().addDeserializer(JsonField.class, new FieldDeserializer("")))
            .build()
            .reader();

    private JsonBinder() {}

    /**
     * Parses and validates a request body.
     *
     * @param pathParams the values for creator parameters that are annotated with {@code @JacksonInject}
     * @throws ProblemException if the body is not a JSON object, or has an unknown or invalid field
     */
    public static <T extends Record> T bind(byte[] body, Class<T> type, Map<String, Object> pathParams) {
        var object = parseObject(body);
        rejectUnknownFields(object, fieldNames(type));
        try {
            return READER.with(new InjectableValues.Std(pathParams)).treeToValue(object, type);
        } catch (JsonProcessingException e) {
            throw e.getCause() instanceof ProblemException invalid ? invalid : new IllegalStateException(e);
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

    /**
     * Rejects unknown fields before binding. Jackson checks them only after it calls the creator, so a misspelled field
     * would be reported as missing.
     */
    private static void rejectUnknownFields(JsonNode object, List<String> supported) {
        object.fieldNames().forEachRemaining(name -> {
            if (!supported.contains(name)) {
                throw new ProblemException(
                        Problem.unknownField(LogText.sanitizeValue(name), String.join(", ", supported)));
            }
        });
    }

    /** Returns the names of the supported fields, in the order of the creator's parameters. */
    private static List<String> fieldNames(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(JsonCreator.class))
                .flatMap(creator -> Stream.of(creator.getParameters()))
                .flatMap(parameter -> Stream.ofNullable(parameter.getAnnotation(JsonProperty.class)))
                .map(JsonProperty::value)
                .toList();
    }

    private static final class FieldDeserializer extends JsonDeserializer<JsonField> implements ContextualDeserializer {

        private final String name;

        FieldDeserializer(String name) {
            this.name = name;
        }

        @Override
        public FieldDeserializer createContextual(DeserializationContext context, BeanProperty property) {
            return new FieldDeserializer(property.getName());
        }

        @Override
        public JsonField deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return new JsonField(name, Optional.of(context.readTree(parser)));
        }

        /** Jackson uses this value both for a null field and for a missing one. */
        @Override
        public JsonField getNullValue(DeserializationContext context) {
            return new JsonField(name, Optional.empty());
        }
    }
}
