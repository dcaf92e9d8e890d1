package io.incumbent.webhook.intake.signature;

import io.incumbent.webhook.intake.request.Location;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The parts of a request that a provider concatenates and signs.
 *
 * @param template the text that the parts were parsed from, for error messages
 */
public record SignedContent(String template, List<Part> parts) {

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^{}]+)}");

    public sealed interface Part {

        record Literal(String text) implements Part {}

        /** The webhook URL, which the provider may have signed with or without the port. */
        record UrlWithAnyPort(String withPort, String withoutPort) implements Part {

            /** Matches the start of a URL, such as {@code https://example.com:8443}. */
            private static final Pattern ORIGIN =
                    Pattern.compile("(?i)^(?<base>http(?<tls>s?)://[^/]*?)(?<port>:[0-9]+)?(?=/|$)");

            static UrlWithAnyPort of(String url) {
                var origin = ORIGIN.matcher(url);
                if (!origin.find()) {
                    return new UrlWithAnyPort(url, url);
                }
                var path = url.substring(origin.end());
                var defaultPort = origin.group("tls").isEmpty() ? ":80" : ":443";
                var port = Objects.requireNonNullElse(origin.group("port"), defaultPort);
                return new UrlWithAnyPort(origin.group("base") + port + path, origin.group("base") + path);
            }
        }

        /** The raw request body. */
        record Body() implements Part {}

        /** The names and values of all form fields, sorted. */
        record Form() implements Part {}

        /** The raw query string, including the question mark. */
        record Query() implements Part {}

        /** The value at {@link SignatureFormat#idLocations}. */
        record Id() implements Part {}

        /** The value at {@link SignatureFormat#timestamp}. */
        record Timestamp() implements Part {}

        record Value(Location location) implements Part {}
    }

    /**
     * Parses a template such as <code>{timestamp}.{body}</code>.
     *
     * @param key the configuration key to report in an error
     * @param publicUrl supplies the webhook URL, and is called only if the template refers to it
     * @throws ConfigurationException if a placeholder is invalid
     */
    public static SignedContent parse(String key, String template, Supplier<String> publicUrl) {
        var parts = new ArrayList<Part>();
        var placeholder = PLACEHOLDER.matcher(template);
        int position = 0;
        while (placeholder.find()) {
            parts.add(new Part.Literal(template.substring(position, placeholder.start())));
            switch (placeholder.group(1)) {
                case "body" -> parts.add(new Part.Body());
                case "form" -> parts.add(new Part.Form());
                case "query" -> parts.add(new Part.Query());
                case "id" -> parts.add(new Part.Id());
                case "timestamp" -> parts.add(new Part.Timestamp());
                case "url" -> parts.addAll(List.of(new Part.Literal(publicUrl.get()), new Part.Query()));
                case "url-any-port" -> parts.addAll(List.of(Part.UrlWithAnyPort.of(publicUrl.get()), new Part.Query()));
                case String location -> parts.add(new Part.Value(Location.parse(key, location)));
            }
            position = placeholder.end();
        }
        parts.add(new Part.Literal(template.substring(position)));
        parts.removeIf(new Part.Literal("")::equals);
        return new SignedContent(template, List.copyOf(parts));
    }

    public boolean contains(Part part) {
        return parts.contains(part);
    }

    /** Returns whether the signature protects the body from being changed. */
    public boolean coversBody() {
        return contains(new Part.Body()) || contains(new Part.Form());
    }

    /** Returns whether the template refers to the webhook URL. */
    public boolean coversUrl() {
        return template.contains("{url}") || template.contains("{url-any-port}");
    }

    /** Returns the locations that the template names directly. */
    public List<Location> locations() {
        return parts.stream()
                .filter(Part.Value.class::isInstance)
                .map(part -> ((Part.Value) part).location())
                .toList();
    }
}
