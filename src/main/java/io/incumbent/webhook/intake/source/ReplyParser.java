package io.incumbent.webhook.intake.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.webhook.intake.json.StrictJsonReader;
import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.intake.source.ReplyTemplate.Escaping;
import io.incumbent.webhook.intake.source.ReplyTemplate.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/**
 * Parses the {@code status}, {@code headers} and {@code body} settings of a response.
 *
 * @param prefix the common prefix of the three settings, such as {@code response-}
 * @param placeholders converts the name of a setting and the content of one of its placeholders to a part
 */
record ReplyParser(SourceSettings settings, String prefix, BiFunction<String, String, Part> placeholders) {

    private static final String CONTENT_TYPE = "Content-Type";

    /** Matches a placeholder such as <code>{/challenge}</code> or <code>{?token}</code>, but not a JSON object. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([A-Za-z?/][^{}\"]*)}");

    /** Matches the start of a JSON object or array, but not a placeholder. */
    private static final Pattern JSON_START = Pattern.compile("\\s*(\\{\\s*[\"}]|\\[\\s*[\"{\\]])");

    private static final Pattern HEADER = Pattern.compile("(" + Location.HEADER_NAME + "): *([ -~]*)");
    private static final Set<String> FRAMING_HEADERS = Set.of("connection", "content-length", "transfer-encoding");

    /** Parses the response to a stored webhook, or returns empty if the source uses the default response. */
    static Optional<Reply> parseSuccessResponse(SourceSettings settings) {
        if (settings.text("response-status").isEmpty()
                && settings.text("response-body").isEmpty()
                && settings.list("response-headers").isEmpty()) {
            return Optional.empty();
        }
        var parser = new ReplyParser(settings, "response-", (setting, placeholder) -> {
            throw settings.invalid(
                    setting,
                    "contains {" + placeholder + "}, but only a handshake can return values from the request.");
        });
        return Optional.of(parser.parse().renderWithoutRequest());
    }

    ReplyTemplate parse() {
        var body = settings.text(prefix + "body").orElse("");
        var headers = parseHeaders();
        if (!body.isEmpty()) {
            headers.putIfAbsent(CONTENT_TYPE, detectContentType(body));
            // The body can repeat a value from an unauthenticated request, so a browser must not treat it as HTML.
            headers.putIfAbsent("X-Content-Type-Options", "nosniff");
        }
        var contentType = headers.getOrDefault(CONTENT_TYPE, "");
        if (PLACEHOLDER.matcher(contentType).find()) {
            throw settings.invalid(prefix + "headers", "must not take the Content-Type from the request.");
        }
        var headerParts = new TreeMap<String, List<Part>>();
        headers.forEach((name, value) -> headerParts.put(name, parseText(prefix + "headers", value)));
        var template = new ReplyTemplate(
                parseStatus(body), headerParts, parseText(prefix + "body", body), escapingFor(contentType));
        if (template.escaping() == Escaping.JSON && !body.isEmpty()) {
            checkJson(template);
        }
        return template;
    }

    private int parseStatus(String body) {
        int status = settings.text(prefix + "status").map(Integer::parseInt).orElse(200);
        if (status < 200 || status > 299) {
            throw settings.invalid(prefix + "status", "is " + status + ", but it must be from 200 to 299.");
        }
        if ((status == 204 || status == 205) && !body.isEmpty()) {
            throw settings.invalid(
                    prefix + "body",
                    "has no effect, because a response with status " + status + " has no body. Set "
                            + settings.key(prefix + "status") + "=200, or remove the setting.");
        }
        return status;
    }

    private Map<String, String> parseHeaders() {
        var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        for (var line : settings.list(prefix + "headers")) {
            var header = HEADER.matcher(line.strip());
            if (!header.matches() || FRAMING_HEADERS.contains(header.group(1).toLowerCase(Locale.ROOT))) {
                throw settings.invalid(
                        prefix + "headers",
                        "contains '" + line + "', which is not allowed. Each entry must have the form 'Name: value'"
                                + " in ASCII. Connection, Content-Length and Transfer-Encoding cannot be set.");
            }
            headers.merge(header.group(1), header.group(2), (first, second) -> first + ", " + second);
        }
        return headers;
    }

    private List<Part> parseText(String setting, String text) {
        var parts = new ArrayList<Part>();
        var placeholder = PLACEHOLDER.matcher(text);
        int position = 0;
        while (placeholder.find()) {
            parts.add(new Part.Literal(text.substring(position, placeholder.start())));
            parts.add(placeholders.apply(setting, placeholder.group(1)));
            position = placeholder.end();
        }
        parts.add(new Part.Literal(text.substring(position)));
        return List.copyOf(parts);
    }

    private void checkJson(ReplyTemplate template) {
        var sample = template.renderWithoutRequest().body();
        if (new StrictJsonReader().tryRead(sample.getBytes(UTF_8)).isEmpty()) {
            throw settings.invalid(
                    prefix + "body",
                    "is not valid JSON. A placeholder becomes a JSON string, so write it without quotation marks, as"
                            + " in {\"challenge\":{/challenge}}.");
        }
    }

    private static String detectContentType(String body) {
        if (JSON_START.matcher(body).lookingAt()) {
            return "application/json";
        }
        return body.startsWith("<") ? "text/xml" : "text/plain";
    }

    private static Escaping escapingFor(String contentType) {
        var type = contentType.toLowerCase(Locale.ROOT);
        if (type.contains("json")) {
            return Escaping.JSON;
        }
        return type.contains("xml") || type.contains("html") ? Escaping.XML : Escaping.NONE;
    }
}
