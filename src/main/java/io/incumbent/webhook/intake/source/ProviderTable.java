package io.incumbent.webhook.intake.source;

import static java.util.Objects.requireNonNull;

import io.incumbent.platform.config.Resources;
import io.incumbent.platform.config.TextFile;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Loads the built-in providers from {@code senders.properties}, which documents its own format. */
public final class ProviderTable {

    /** The properties that describe an entry, as opposed to the settings that it passes on to sources. */
    private static final Set<String> METADATA = Set.of("name", "scheme", "status", "reference");

    private ProviderTable() {}

    /** Returns the providers and generic schemes, indexed by scheme name. */
    public static SortedMap<String, Provider> load() {
        var rows = readRows();
        var providers = new TreeMap<String, Provider>();
        rows.keySet().forEach(scheme -> providers.put(scheme, toProvider(scheme, rows)));
        return providers;
    }

    private static Provider toProvider(String scheme, Map<String, Map<String, String>> rows) {
        var row = requireNonNull(rows.get(scheme), scheme);
        // The "scheme" property names the entry to inherit from. An entry without one is named after its Kind.
        var parent = Optional.ofNullable(row.get("scheme")).map(name -> toProvider(name, rows));
        var settings = new HashMap<>(parent.map(Provider::settings).orElse(Map.of()));
        settings.putAll(row);
        settings.keySet().removeAll(METADATA);
        return new Provider(
                scheme,
                requireNonNull(row.get("name"), scheme),
                parent.map(Provider::kind).orElseGet(() -> Provider.Kind.valueOf(scheme.toUpperCase(Locale.ROOT))),
                Map.copyOf(settings));
    }

    /** Returns the properties of each entry as they are written, including the status and the reference. */
    public static Map<String, Map<String, String>> readRows() {
        var properties = TextFile.parseProperties(Resources.readString("/senders.properties"));
        var rows = new HashMap<String, Map<String, String>>();
        for (var key : properties.stringPropertyNames()) {
            int dot = key.indexOf('.');
            var scheme = key.substring(0, dot);
            rows.computeIfAbsent(scheme, _ -> new HashMap<>()).put(key.substring(dot + 1), properties.getProperty(key));
        }
        return rows;
    }
}
