package io.incumbent.process.examples;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;

/** Reads the code blocks of docs/webhooks/tradingview.md. */
final class TradingViewRecipe {
    static final String SECRET = "YOUR_RANDOM_SECRET";

    private TradingViewRecipe() {}

    /** Returns the settings of an instance as environment variables. */
    static Map<String, String> settings(int enginePort) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(block("properties").replace("localhost:3000", "127.0.0.1:" + enginePort)));
        var settings = new HashMap<String, String>();
        properties.forEach((key, value) ->
                settings.put(key.toString().toUpperCase(Locale.ROOT).replaceAll("\\W", "_"), value.toString()));
        return settings;
    }

    /** Expands the message without escaping, as TradingView does, for a strategy with JSON in its alert_message. */
    static String message(String ticker, String orderId, String action, int contracts, int position)
            throws IOException {
        return block("json")
                .replace("{{timenow}}", "2026-03-02T14:30:00Z")
                .replace("{{ticker}}", ticker)
                .replace("{{strategy.order.id}}", orderId)
                .replace("{{strategy.order.action}}", action)
                .replace("{{strategy.order.contracts}}", String.valueOf(contracts))
                .replace("{{strategy.order.alert_message}}", "{\"side\": \"" + action + "\"}")
                .replace("{{strategy.position_size}}", String.valueOf(position));
    }

    /** Returns the shell command that mentions the given file. */
    static String command(String file) throws IOException {
        return block("sh")
                .lines()
                .filter(line -> line.contains(file))
                .findFirst()
                .orElseThrow()
                .replace(" &", "");
    }

    private static String block(String language) throws IOException {
        return Files.readString(Path.of("docs/webhooks/tradingview.md"))
                .split("```" + language + "\n", 2)[1]
                .split("```", 2)[0];
    }
}
