package io.incumbent.platform.config.file;

import io.incumbent.platform.config.Utf8Environment;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the files that {@code --config} specifies.
 *
 * <p>It does not use {@code quarkus.config.locations}. A location that is set as a system property takes precedence
 * over environment variables, hides the user's own locations, and is ignored unless its name ends in .properties.
 */
public final class ConfigOption {

    /** The system property that holds the absolute paths of the files. */
    public static final String PROPERTY = "io.incumbent.config-files";

    /** The only character that a path cannot contain. */
    private static final String SEPARATOR = "\0";

    private ConfigOption() {}

    /**
     * Makes the files configuration sources of this process. A later file overrides an earlier one.
     *
     * @throws ConfigurationException if a file does not exist or has an unsupported format
     */
    public static void set(List<Path> files) {
        files.forEach(ConfigOption::requireUsable);
        setUnchecked(files);
    }

    /** Like {@link #set}, but a problem with a file is reported only when the configuration is loaded. */
    public static void setUnchecked(List<Path> files) {
        if (!files.isEmpty()) {
            var paths = files.stream().map(file -> file.toAbsolutePath().toString());
            System.setProperty(PROPERTY, paths.collect(Collectors.joining(SEPARATOR)));
        }
    }

    private static Path requireUsable(Path file) {
        if (!Files.isRegularFile(file)) {
            // The file is read more than once, so a pipe does not work either.
            var problem = Files.exists(file) ? "is not a regular file" : "does not exist";
            throw new ConfigurationException("The --config file %s %s.".formatted(file.toAbsolutePath(), problem));
        }
        if (file.toString().matches("(?is).*\\.(ya?ml|json|toml)")) {
            throw new ConfigurationException(
                    "The --config file %s has an unsupported format. Write key=value lines in a .properties file."
                            .formatted(file));
        }
        return file;
    }

    /** Returns the keys and values in the files. */
    public static Map<String, String> entries() {
        var entries = new HashMap<String, String>();
        read(Utf8Environment.variables()).forEach(file -> entries.putAll(file.values()));
        return entries;
    }

    /** Returns the lines of the files' entries as they are written. */
    public static List<String> lines() {
        return read(Utf8Environment.variables()).stream()
                .flatMap(file -> file.entries().stream())
                .flatMap(entry -> entry.lines().stream())
                .toList();
    }

    /** Returns a warning for each line of a {@code .env} file that a systemd unit would read differently. */
    public static List<String> systemdWarnings() {
        return read(Utf8Environment.variables()).stream()
                .filter(ConfigFile::dotEnv)
                .flatMap(file -> SystemdSyntax.findDifferences(file).stream())
                .toList();
    }

    /** Returns the files in the order of the command line. */
    static List<ConfigFile> read(Map<String, String> environment) {
        return Stream.ofNullable(System.getProperty(PROPERTY))
                .flatMap(paths -> Stream.of(paths.split(SEPARATOR)))
                .map(path -> requireUsable(Path.of(path)))
                .map(path -> path.toString().endsWith(".env")
                        ? ConfigFile.readDotEnv(path, environment)
                        : ConfigFile.readProperties(path))
                .toList();
    }
}
