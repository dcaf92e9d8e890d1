package io.incumbent.webhook.intake.parse;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.Hmac;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.signal.SignalBody;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Test helpers that configure a source named {@code s} and build requests for it. */
public final class SourceRequests {

    public static final String SECRET = "a secret of the sender";

    private static final Instant NOW = Instant.ofEpochSecond(1531420618);

    private SourceRequests() {}

    /** @param settings the settings of the source, in the form {@code name=value; name=value} */
    public static TestParser parser(String settings) {
        return parser(parseSettings(settings));
    }

    public static TestParser parser(Map<String, String> settings) {
        return parserOfConfig(withPrefix(settings));
    }

    public static TestParser parserOfConfig(Map<String, String> config) {
        return new TestParser(
                TestConfig.of(SignalsConfig.class, Map.of()),
                Source.all(TestConfig.of(SourcesConfig.class, config)),
                false,
                InstantSource.fixed(NOW));
    }

    /** @param settings the settings of the source, in the form {@code name=value; name=value} */
    public static Source source(String settings) {
        var config = TestConfig.of(SourcesConfig.class, withPrefix(parseSettings(settings)));
        return Objects.requireNonNull(Source.all(config).get("s"));
    }

    private static Map<String, String> parseSettings(String text) {
        var settings = new HashMap<String, String>();
        for (var setting : text.split("; ", -1)) {
            var parts = setting.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        return settings;
    }

    private static Map<String, String> withPrefix(Map<String, String> settings) {
        var config = new HashMap<String, String>();
        settings.forEach((key, value) -> config.put("incumbent.sources.s." + key, value));
        return config;
    }

    /** Returns the hex-encoded HMAC-SHA256 of the text with the key {@link #SECRET}. */
    public static String hmac(String text) {
        return HexFormat.of()
                .formatHex(Hmac.of("SHA256", SECRET.getBytes(UTF_8)).compute(List.of(text.getBytes(UTF_8))));
    }

    /**
     * Builds a request for the given source.
     *
     * @param values alternating names and values. A name is a header, or a query parameter if it starts with '?'.
     */
    public static IntakeRequest request(String source, String body, String... values) {
        var entries = Stream.iterate(0, i -> i < values.length, i -> i + 2)
                .map(i -> Map.entry(values[i], values[i + 1]))
                .toList();
        return SignalRequests.of(
                SignalRequests.head(
                        List.of(source),
                        name -> find(entries, name),
                        name -> find(entries, "?" + name),
                        Optional.empty(),
                        () -> entries),
                new SignalBody(body.getBytes(UTF_8)));
    }

    private static List<String> find(List<Map.Entry<String, String>> entries, String name) {
        return entries.stream()
                .filter(entry -> entry.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue)
                .toList();
    }
}
