package io.incumbent.compatibility;

import java.util.Set;

/**
 * The released entries that no longer apply. They are excluded from the comparison until the next release is recorded.
 * Each one needs a comment with the reason, and an upgrade step in CHANGELOG.md.
 */
final class IntentionalChanges {

    static final Set<String> ENTRIES = Set.of(
            // A run waits for its predecessor, as a job does. The value "allow" still works.
            "incumbent.schedules.*.concurrency=allow",
            // A cursor now identifies a recorded selection. Clients only ever pass it back.
            "Delete.cursor pattern=^[0-9]{1,18}[.][0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$",
            "Replay.cursor pattern=^[0-9]{1,18}[.][0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$");

    private IntentionalChanges() {}
}
