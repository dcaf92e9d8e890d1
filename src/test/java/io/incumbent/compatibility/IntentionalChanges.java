package io.incumbent.compatibility;

import java.util.Set;

/** The released entries that no longer apply. They stay in the baseline, and are excluded from the comparison. */
final class IntentionalChanges {

    private static final Set<String> ENTRIES = Set.of(
            // The old default prevented a new installation from listing its instances.
            "GET /instances 403",
            "GET /instances 403 Problem",
            "HEAD /instances 403",
            "incumbent.pool.initial-size=2", // With these two values, idle instances kept unused connections open.
            "incumbent.pool.idle-removal-interval=5m",
            "incumbent.shutdown.await-successor=60s", // A single instance waited for a successor at shutdown.
            "incumbent.signals.max-body=1M", // The old value caused ordinary GitHub events to be rejected.
            // With the old value, a migration could cause every leader to lose leadership.
            "incumbent.schema.lock-timeout=10s",
            // With the old value, a lost host could block all instances for longer than a TTL.
            "incumbent.schema.lock-holder-idle-timeout=30s",
            "incumbent.schema.holder-silence=30s",
            "incumbent.sources.*.secret-pointer=/secret", // These three defaults now come from the scheme.
            "incumbent.sources.*.signature-encoding=hex",
            "incumbent.sources.*.signed={body}",
            // The current patterns accept everything that these did.
            "extraEnv[].name pattern=^[A-Za-z_][A-Za-z0-9_]*$",
            "migrate.databaseUrl pattern=^(jdbc:postgresql:.*)?$",
            "stores.databaseUrl pattern=^(jdbc:postgresql:.*)?$",
            "incumbent run --expect-every Duration", // It now accepts a cron expression as well.
            // These now accept every term, including those that do not fit into 32 bits.
            "incumbent step-down --term Integer",
            "incumbent transfer --term Integer",
            "StepDown.term format=int32",
            "StepDown.term maximum=2147483647",
            "Transfer.term format=int32",
            "Transfer.term maximum=2147483647",
            // Request fields may become optional. The "requires" entries of their schemas replace these.
            "Completed.token required",
            "Extended.leaseSeconds required",
            "Extended.token required",
            "Failed.token required",
            "Retry.status required",
            "Transfer.to required");

    private IntentionalChanges() {}

    static boolean includes(String entry) {
        return ENTRIES.contains(entry) || entry.matches("HEAD .* Problem"); // A HEAD response has no body.
    }
}
