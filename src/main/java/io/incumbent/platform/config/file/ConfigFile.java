package io.incumbent.platform.config.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.config.TextFile;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.EnvConfigSource;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * A parsed configuration file, with duplicates and line numbers preserved.
 *
 * @param dotEnv whether the keys are environment variable names
 */
record ConfigFile(Path path, boolean dotEnv, List<Entry> entries) {

    private static final Pattern PREFIX = Pattern.compile("(?i)incumbent|quarkus");
    /** Matches an odd number of backslashes at the end of a line, which continues it on the next line. */
    private static final Pattern CONTINUED = Pattern.compile("(?<!\\\\)(\\\\\\\\)*\\\\$");

    private static final Pattern COMMENT = Pattern.compile("[ \\t\\f]*[#!].*", Pattern.DOTALL);

    /** What {@link ConfigFileCheck} needs to report about an entry of a {@code .env} file, if it is a setting. */
    enum Remark {
        NONE,
        /** The value is read as in a properties file, as earlier versions did; see {@link DotEnvFile}. */
        EARLIER_MEANING,
        UNSET_VARIABLE,
        INVALID
    }

    /** A key and its value, which can span several lines. */
    record Entry(int lineNumber, List<String> lines, String key, String value, Remark remark) {

        Entry withRemark(Remark newRemark) {
            return new Entry(lineNumber, lines, key, value, newRemark);
        }
    }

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
                throw new ConfigurationException(errorMessage(
                        path,
                        start + 1,
                        "a backslash starts a malformed Unicode escape. Write each backslash as \\\\."));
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
                .filter(entry -> entry.remark() != Remark.INVALID)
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
            if (PREFIX.matcher(entry.key()).find() && !found.contains(entry.key())) {
                throw new ConfigurationException(errorMessage(
                        path,
                        entry.lineNumber(),
                        "the line cannot be parsed. Save the file with LF or CRLF line endings, not CR."));
            }
        }
    }

    static String errorMessage(Path path, int lineNumber, String cause) {
        return "Cannot read settings from %s, line %d: %s".formatted(path, lineNumber, cause);
    }

    private static List<String> readLines(Path path) {
        try {
            var text = TextFile.withoutByteOrderMark(new String(Files.readAllBytes(path), UTF_8));
            if (text.contains("\0") && PREFIX.matcher(text.replace("\0", "")).find()) {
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
        int end = 1;
        while (end < rest.size()
                && !COMMENT.matcher(rest.getFirst()).matches()
                && CONTINUED.matcher(rest.get(end - 1)).find()) {
            end++;
        }
        var lines = rest.subList(0, end);
        var properties = new Properties();
        try {
            properties.load(new StringReader(String.join("\n", lines)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties.stringPropertyNames().stream()
                .findFirst()
                .map(key -> new Entry(
                        lineNumber,
                        lines,
                        TextFile.withoutByteOrderMark(key),
                        properties.getProperty(key),
                        Remark.NONE));
    }
}
