package io.incumbent.compatibility;

import io.incumbent.documentation.ConfigurationKeys;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;

/** Lists the configuration keys with their defaults. */
final class SettingEntries {

    private SettingEntries() {}

    static Set<String> collect() throws IOException, ClassNotFoundException {
        var entries = new TreeSet<String>();
        var defaults = ConfigurationKeys.withDefaults();
        defaults.forEach((key, value) -> entries.add(key + "=" + value));
        return entries;
    }
}
