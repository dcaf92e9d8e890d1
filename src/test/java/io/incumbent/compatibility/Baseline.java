package io.incumbent.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A sorted file with the entries of one interface in the latest release. An entry is a line that states one fact on
 * which users can rely, so a build is compatible if it still has every entry.
 *
 * <p>An entry such as {@code Delete requires [status]} lists everything that a user must provide. That list may shrink,
 * but it must not grow.
 */
record Baseline(Path file) {

    private static final Pattern REQUIREMENTS = Pattern.compile("(.* requires) \\[(.*)]");

    /** Returns the recorded entries that the current ones no longer satisfy. */
    List<String> brokenBy(Set<String> current) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(released -> !current.contains(released))
                .filter(released -> current.stream().noneMatch(entry -> requiresLess(entry, released)))
                .toList();
    }

    /** Replaces the recorded entries. */
    void write(Set<String> current) throws IOException {
        Files.write(file, new TreeSet<>(current));
    }

    private static boolean requiresLess(String currentEntry, String releasedEntry) {
        var current = REQUIREMENTS.matcher(currentEntry);
        var released = REQUIREMENTS.matcher(releasedEntry);
        return released.matches()
                && current.matches()
                && released.group(1).equals(current.group(1))
                && items(released.group(2)).containsAll(items(current.group(2)));
    }

    private static List<String> items(String list) {
        return list.isEmpty() ? List.of() : List.of(list.split(", ", -1));
    }
}
