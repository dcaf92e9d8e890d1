package io.incumbent.webhook.intake.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.Hmac;
import io.incumbent.webhook.intake.json.JsonValue;
import io.incumbent.webhook.intake.request.Location;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * A response whose headers and body can contain values from the request.
 *
 * @param escaping how values are written in the body
 */
record ReplyTemplate(int status, Map<String, List<Part>> headers, List<Part> body, Escaping escaping) {

    private static final Pattern INVALID_IN_HEADER = Pattern.compile("[^ -~]");

    sealed interface Part {

        record Literal(String text) implements Part {}

        record Value(Location location) implements Part {}

        /** The hex-encoded HMAC of a value. */
        record SignedValue(Location location, Hmac hmac) implements Part {}
    }

    enum Escaping {
        NONE,
        /** A value becomes a JSON string, including the quotation marks. */
        JSON,
        XML;

        String apply(String value) {
            return switch (this) {
                case NONE -> value;
                case JSON -> new JsonValue.JsonString(value).canonical();
                case XML ->
                    value.replace("&", "&amp;")
                            .replace("<", "&lt;")
                            .replace(">", "&gt;")
                            .replace("\"", "&quot;")
                            .replace("'", "&#39;");
            };
        }
    }

    /** Renders the response with an empty string for each value. */
    Reply renderWithoutRequest() {
        return render(_ -> "");
    }

    Reply render(Function<Location, String> values) {
        var renderedHeaders = new HashMap<String, String>();
        headers.forEach((name, parts) -> renderedHeaders.put(
                name,
                expand(parts, values, value -> INVALID_IN_HEADER.matcher(value).replaceAll(""))));
        return new Reply(status, Map.copyOf(renderedHeaders), expand(body, values, escaping::apply));
    }

    private static String expand(List<Part> parts, Function<Location, String> values, UnaryOperator<String> escape) {
        var text = new StringBuilder();
        for (var part : parts) {
            text.append(
                    switch (part) {
                        case Part.Literal(var literal) -> literal;
                        case Part.Value(var location) -> escape.apply(values.apply(location));
                        case Part.SignedValue(var location, var hmac) -> {
                            var value = values.apply(location).getBytes(UTF_8);
                            yield escape.apply(HexFormat.of().formatHex(hmac.compute(List.of(value))));
                        }
                    });
        }
        return text.toString();
    }
}
