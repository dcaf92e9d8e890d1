package io.incumbent.documentation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Generates the key list and the tables of the configuration reference. Run it with {@code make generate}. */
final class ConfigDocs {

    static final Path KEY_LIST = Path.of("src/main/resources/config-keys.properties");
    static final Path REFERENCE = Path.of("docs/reference/configuration.md");

    private static final String KEY_LIST_HEADER = """
            # Generated from the @ConfigMapping interfaces by `make generate`. Do not edit.
            # Each line lists a configuration key and whether it is a duration. ConfigKeys reads this file.
            """;

    private static final Pattern ROW = Pattern.compile("\\| *`(incumbent\\.[^`]+)` *\\|.*");

    private ConfigDocs() {}

    public static void main(String... args) throws IOException {
        var settings = Settings.declared();
        Files.writeString(KEY_LIST, generateKeyList(settings));
        Files.writeString(REFERENCE, generateReference(Files.readString(REFERENCE), settings));
    }

    static String generateKeyList(List<Setting> settings) {
        return settings.stream()
                .sorted(Comparator.comparing(Setting::key))
                .map(setting -> setting.key() + "=" + (setting.isDuration() ? "duration" : "") + "\n")
                .collect(Collectors.joining("", KEY_LIST_HEADER, ""));
    }

    /**
     * Returns the page with up-to-date table rows. Existing rows keep their position, because the page groups keys by
     * topic rather than by interface. All other text is preserved.
     */
    static String generateReference(String page, List<Setting> settings) {
        var lines = new ArrayList<>(page.lines().toList());
        for (var setting : settings) {
            findRow(lines, setting)
                    .ifPresentOrElse(
                            index -> lines.set(index, row(setting)), () -> insertRow(lines, setting, settings));
        }

        var keys = settings.stream().map(Setting::key).collect(Collectors.toSet());
        lines.removeIf(line -> keyOf(line).filter(key -> !keys.contains(key)).isPresent());
        return String.join("\n", lines) + "\n";
    }

    /**
     * Inserts the row for a new setting next to the other settings of its interface. If none of them has a row yet,
     * appends a new section.
     */
    private static void insertRow(List<String> lines, Setting setting, List<Setting> settings) {
        var siblings = settings.stream()
                .filter(other -> other.mapping() == setting.mapping())
                .toList();
        int position = siblings.indexOf(setting);
        if (position > 0) {
            lines.add(findRow(lines, siblings.get(position - 1)).orElseThrow() + 1, row(setting));
            return;
        }

        var next = siblings.stream()
                .flatMap(sibling -> findRow(lines, sibling).stream())
                .findFirst();
        if (next.isPresent()) {
            lines.add(next.get(), row(setting));
        } else {
            var heading = "## " + setting.mapping().getSimpleName().replaceFirst("Config$", "");
            lines.addAll(List.of("", heading, "", "| Key | Default | Description |", "|---|---|---|", row(setting)));
        }
    }

    private static Optional<Integer> findRow(List<String> lines, Setting setting) {
        return IntStream.range(0, lines.size())
                .boxed()
                .filter(index -> keyOf(lines.get(index)).equals(Optional.of(setting.key())))
                .findFirst();
    }

    private static Optional<String> keyOf(String line) {
        var row = ROW.matcher(line);
        return row.matches() ? Optional.of(row.group(1)) : Optional.empty();
    }

    private static String row(Setting setting) {
        if (setting.description().isEmpty()) {
            throw new IllegalArgumentException(setting.key() + " has no description. Add Javadoc to its method in "
                    + setting.mapping().getSimpleName());
        }
        var defaultValue = setting.defaultValue().map("`%s`"::formatted).orElse("");
        return "| `" + setting.key() + "` | " + defaultValue + " | "
                + setting.description().replace("|", "\\|") + " |";
    }
}
