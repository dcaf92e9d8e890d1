package io.incumbent.platform.config.file;

import io.incumbent.platform.config.TextFile;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import java.io.IOException;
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

    /** Matches an odd number of backslashes at the end of a line, which continues it on the next line. */
    private static final Pattern CONTINUED = Pattern.compile("(?<!\\\\)(\\\\\\\\)*\\\\$");

    private static final Pattern COMMENT = Pattern.compile("[ \\t\\f]*[#!].*", Pattern.DOTALL);
    private static final Pattern LONE_CARRIAGE_RETURN = Pattern.compile("\\r[^\\r\\n]");

    /**
     * A key and its value, which can span several lines.
     *
     * @param error completes the sentence "the value ..." if the entry is invalid, and therefore sets nothing
     */
    record Entry(int lineNumber, List<String> lines, String key, String value, Optional<String> error) {}

    /** A configuration source that knows the file from which its values came. */
    interface Source extends ConfigSource {
        ConfigFile file();
    }

    /** @throws ConfigurationException if the file is unreadable or malformed */
    static ConfigFile readProperties(Path path) {
        var text = readText(path);
        // Quarkus reads some files with SmallRye Config's parser, which drops the character after a carriage return.
        if (LONE_CARRIAGE_RETURN.matcher(text).find()) {
            throw unreadable(path, "a line ends with CR alone; save the file with LF or CRLF line endings");
        }
        var lines = text.lines().toList();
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

    /** @throws ConfigurationException if the file is unreadable */
    static ConfigFile readDotEnv(Path path, Map<String, String> environment) {
        var lines = readText(path).lines().toList();
        return new ConfigFile(path, /* dotEnv= */ true, DotEnvFile.parse(lines, environment));
    }

    /** Returns the last value of each key. */
    Map<String, String> values() {
        return entries.stream()
                .filter(entry -> entry.error().isEmpty())
                .collect(Collectors.toMap(Entry::key, Entry::value, (_, last) -> last));
    }

    Source toSource(int ordinal) {
        return dotEnv ? new DotEnvSource(this, ordinal) : new PropertiesSource(this, ordinal);
    }

    static String errorMessage(Path path, int lineNumber, String cause) {
        return "Cannot read settings from %s, line %d: %s".formatted(path, lineNumber, cause);
    }

    static ConfigurationException unreadable(Path path, String reason) {
        return new ConfigurationException("Cannot read settings from %s (%s).".formatted(path, reason));
    }

    private static String readText(Path path) {
        try {
            return TextFile.read(path);
        } catch (IOException e) {
            throw unreadable(path, TextFile.describe(e));
        }
    }

    /**
     * Parses the property that starts on the first of the lines. Returns empty for a comment or a blank line.
     *
     * @throws IllegalArgumentException if the property contains a malformed Unicode escape
     */
    private static Optional<Entry> parseProperty(int lineNumber, List<String> rest) {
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
                        Optional.empty()));
    }

    private static final class PropertiesSource extends PropertiesConfigSource implements Source {
        private final transient ConfigFile file;

        PropertiesSource(ConfigFile file, int ordinal) {
            super(file.values(), "file:" + file.path(), ordinal);
            this.file = file;
        }

        @Override
        public ConfigFile file() {
            return file;
        }
    }

    private static final class DotEnvSource extends EnvConfigSource implements Source {
        private final transient ConfigFile file;

        DotEnvSource(ConfigFile file, int ordinal) {
            super(file.values(), ordinal);
            this.file = file;
        }

        @Override
        public ConfigFile file() {
            return file;
        }

        @Override
        public String getName() {
            return super.getName() + "[source=file:" + file.path() + "]"; // The form that SmallRye Config uses.
        }
    }
}
