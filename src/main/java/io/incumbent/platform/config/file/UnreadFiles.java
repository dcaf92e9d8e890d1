package io.incumbent.platform.config.file;

import io.incumbent.platform.config.SettingNames;
import io.incumbent.platform.config.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds Incumbent settings in files that are not configuration sources, such as {@code .env.txt}. */
final class UnreadFiles {

    /** Matches the names that users give a configuration file. Backups and templates do not match. */
    private static final Pattern CONFIG_FILE_NAME = Pattern.compile(
            "(?i)((application|incumbent)(-[\\w-]+)?(\\.(properties|ya?ml|conf|ini|toml))+|\\.env)(\\.txt)?");

    record Setting(Path file, int lineNumber, String name) {
        String ignoredBecause(String reason) {
            return "%s, line %d: %s is ignored, because %s".formatted(file, lineNumber, name, reason);
        }
    }

    private UnreadFiles() {}

    /** Lists the files in a directory whose names suggest that they are configuration files. */
    static List<Path> candidates(Path directory) {
        try (var files = Files.list(directory)) {
            return files.filter(file -> CONFIG_FILE_NAME
                            .matcher(file.getFileName().toString())
                            .matches())
                    .sorted()
                    .toList();
        } catch (IOException _) {
            return List.of();
        }
    }

    /** Returns the lines of a file that start with the name of an Incumbent setting. */
    static Stream<Setting> settings(Path file) {
        var lines = readLines(file);
        return IntStream.range(0, lines.size())
                .mapToObj(i -> new Setting(file, i + 1, ConfigFileCheck.intendedName(lines.get(i))))
                .filter(setting -> SettingNames.isKey(setting.name()) || SettingNames.isVariable(setting.name()));
    }

    private static List<String> readLines(Path file) {
        try {
            return Files.isRegularFile(file) ? TextFile.read(file).lines().toList() : List.of();
        } catch (IOException _) {
            return List.of(); // The file may belong to another program.
        }
    }
}
