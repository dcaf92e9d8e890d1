package io.incumbent.platform.config.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.config.TextFile;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.EnvConfigSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * A parsed configuration file, with duplicates and line numbers preserved.
 *
 * @param dotEnv whether the keys are environment variable names
 */
record ConfigFile(Path path, boolean dotEnv, List<Entry> entries) {

    /** Found in the key of every setting that concerns Incumbent. A file may also contain unrelated keys. */
    private static final Pattern RELEVANT_KEY = Pattern.compile("(?i)incumbent|quarkus");
    /** Matches an odd number of backslashes at the end of a line, which continues it on the next line. */
    private static final Pattern CONTINUED = Pattern.compile("(?<!\\\\)(\\\\\\\\)*\\\\$");

    private static final Pattern COMMENT = Pattern.compile("[ \\t\\f]*[#!].*", Pattern.DOTALL);

    /** The syntax in which an entry was read. One {@code .env} file can mix them; see {@link DotEnvFile}. */
    enum Syntax {
        PROPERTIES,
        COMPOSE,
        /** The value refers to a variable that is not set, which Docker Compose replaces with the empty string. */
        COMPOSE_WITH_UNSET_VARIABLE,
        /** Docker Compose would reject the line, so the entry sets nothing. */
        INVALID
    }

    /** A key and its value, which can span several lines. */
    record Entry(int lineNumber, List<String> lines, String key, String value, Syntax syntax) {}

    /**
     * Parses a properties file the way SmallRye Config does.
     *
     * @throws ConfigurationException if the file is unreadable or malformed, or has settings in UTF-16 or UTF-32
     */
    static ConfigFile readProperties(Path path) {
        var lines = readLines(path);
        var entries = new ArrayList<Entry>();
        for (int start = 0; start < lines.size(); ) {
            try {
                var entry = parseProperty(start + 1, lines.subList(start, lines.size()));
                entry.ifPresent(entries::add);
                start += entry.map(found -> found.lines().size()).orElse(1);
            } catch (IllegalArgumentException _) {
                var cause = "a backslash starts a malformed Unicode escape. Write each backslash as \\\\.";
                throw new ConfigurationException(errorMessage(path, start + 1, cause));
            }
        }
        return new ConfigFile(path, /* dotEnv= */ false, entries);
    }

    static ConfigFile readDotEnv(Path path, Map<String, String> environment) {
        return new ConfigFile(path, /* dotEnv= */ true, DotEnvFile.parse(readLines(path), environment));
    }

    /** Returns the last value of each key. */
    Map<String, String> values() {
        return entries.stream()
                .filter(entry -> entry.syntax() != Syntax.INVALID)
                .collect(Collectors.toMap(Entry::key, Entry::value, (_, last) -> last));
    }

    ConfigSource toEnvSource(int ordinal) {
        return new EnvConfigSource(values(), ordinal) {
            @Override
            public String getName() {
                return super.getName() + "[source=file:" + path + "]"; // The form that SmallRye Config uses for files.
            }
        };
    }

    /**
     * Verifies that SmallRye Config found every setting. Its properties parser drops the character after a carriage
     * return, so it misreads a file whose lines end with CR alone.
     */
    void requireSettingsIn(ConfigSource source) {
        var found = source.getPropertyNames().stream()
                .map(TextFile::withoutByteOrderMark)
                .collect(Collectors.toSet());
        for (var entry : entries) {
            if (RELEVANT_KEY.matcher(entry.key()).find() && !found.contains(entry.key())) {
                var cause = "the line cannot be parsed. Save the file with LF or CRLF line endings, not CR.";
                throw new ConfigurationException(errorMessage(path, entry.lineNumber(), cause));
            }
        }
    }

    static String errorMessage(Path path, int lineNumber, String cause) {
        return "Cannot read settings from %s, line %d: %s".formatted(path, lineNumber, cause);
    }

    private static List<String> readLines(Path path) {
        try {
            var text = TextFile.withoutByteOrderMark(new String(Files.readAllBytes(path), UTF_8));
            // Read as UTF-8, text in UTF-16 or UTF-32 has NUL characters between its letters.
            if (text.contains("\0")
                    && RELEVANT_KEY.matcher(text.replace("\0", "")).find()) {
                int lineNumber =
                        (int) text.substring(0, text.indexOf('\0') + 1).lines().count();
                throw new ConfigurationException(
                        errorMessage(path, lineNumber, "the text is encoded as UTF-16 or UTF-32. Save it as UTF-8."));
            }
            return text.lines().toList();
        } catch (IOException e) {
            throw new ConfigurationException(
                    "Cannot read settings from %s (%s). Make the file readable by this process."
                            .formatted(path, TextFile.describe(e)));
        }
    }

    /**
     * Parses the property that starts on the first of the lines. Returns empty for a comment or a blank line.
     *
     * @throws IllegalArgumentException if the property contains a malformed Unicode escape
     */
    static Optional<Entry> parseProperty(int lineNumber, List<String> rest) {
        boolean canContinue = !COMMENT.matcher(rest.getFirst()).matches();
        int end = 1;
        while (canContinue
                && end < rest.size()
                && CONTINUED.matcher(rest.get(end - 1)).find()) {
            end++;
        }
        var lines = rest.subList(0, end);
        var properties = TextFile.parseProperties(String.join("\n", lines));
        return properties.stringPropertyNames().stream()
                .findFirst()
                .map(key -> new Entry(
                        lineNumber,
                        lines,
                        TextFile.withoutByteOrderMark(key),
                        properties.getProperty(key),
                        Syntax.PROPERTIES));
    }
}
