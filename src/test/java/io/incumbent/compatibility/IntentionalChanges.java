package io.incumbent.compatibility;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * The released entries that no longer apply. They stay in the baseline, and are excluded from the comparison. Each one
 * needs a comment with the reason, and an upgrade step in CHANGELOG.md.
 */
final class IntentionalChanges {

    private static final Set<String> ENTRIES = Set.of(
            // Two services without a name shared one election, and received each other's webhooks.
            "incumbent.election.group=default",
            // The window dropped the second "on" of "on", "off" and "on". Only retries of failed requests now match.
            "incumbent.signals.body-window=5m");

    /** The hooks with which the framework modules rolled back failed work alone. It now fails the whole transaction. */
    private static final Pattern PARTIAL_ROLLBACK =
            Pattern.compile("io\\.incumbent\\.client\\.(Checkpoint|SurroundingTransaction)\\b.*");

    /** These fields revealed names, reasons and metrics to anyone. A remote caller now needs a token for them. */
    private static final Pattern FIELDS_FOR_VIEWERS = Pattern.compile("(%s) required"
            .formatted(String.join(
                    "|",
                    "Leadership\\.(instance|revision|waitingFor|stores|application|paused|pause)",
                    "Leadership\\.(worstCaseFailoverMillis|signalsGivenUp|databaseFingerprint)",
                    "Leader\\.(instance|hostname|address|since)",
                    "LeadershipEvent\\.(instance|at)",
                    "PresentTerm\\.instance",
                    "DatabaseStatus\\.(state|progress|message|since|attempts|lastError)",
                    "DatabaseStatus\\.(silentForMillis|postgresql|pools)")));

    private IntentionalChanges() {}

    static boolean includes(String entry) {
        return ENTRIES.contains(entry)
                || PARTIAL_ROLLBACK.matcher(entry).matches()
                || FIELDS_FOR_VIEWERS.matcher(entry).matches();
    }
}
