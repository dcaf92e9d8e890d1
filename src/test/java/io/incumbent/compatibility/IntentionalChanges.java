package io.incumbent.compatibility;

import java.util.Set;

/**
 * The released entries that no longer apply. They stay in the baseline, and are excluded from the comparison. Each one
 * needs a comment with the reason, and an upgrade step in CHANGELOG.md.
 */
final class IntentionalChanges {

    private static final Set<String> ENTRIES = Set.of(
            // The window dropped the second "on" of "on", "off" and "on". Only retries of failed requests now match.
            "incumbent.signals.body-window=5m");

    private IntentionalChanges() {}

    static boolean includes(String entry) {
        return ENTRIES.contains(entry);
    }
}
