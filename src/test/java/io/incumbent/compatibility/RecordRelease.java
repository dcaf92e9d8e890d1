package io.incumbent.compatibility;

import java.util.EnumMap;
import java.util.Set;

/** Replaces the baselines with the interfaces of the checkout. Run it with {@code make record-release}. */
final class RecordRelease {

    private RecordRelease() {}

    public static void main(String... args) throws Exception {
        // Collect everything first, so that a missing program does not leave a release partially recorded.
        var collected = new EnumMap<ReleasedInterface, Set<String>>(ReleasedInterface.class);
        for (var released : ReleasedInterface.values()) {
            collected.put(released, released.currentEntries());
        }
        for (var entry : collected.entrySet()) {
            var baseline = entry.getKey().baseline();
            baseline.write(entry.getValue());
            System.out.printf(
                    "%s: %d entries%n", baseline.file(), entry.getValue().size());
        }
    }
}
