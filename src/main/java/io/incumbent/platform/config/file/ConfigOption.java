package io.incumbent.platform.config.file;

import io.incumbent.platform.config.TextFile;
import io.incumbent.platform.config.Utf8Environment;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.PropertiesConfigSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Loads the file that {@code --config} specifies. Registered in {@code META-INF/services}.
 *
 * <p>It does not use {@code quarkus.config.locations}. A location that is set as a system property takes precedence
 * over environment variables, hides the user's own locations, and is ignored unless its name ends in .properties.
 */
public final class ConfigOption implements ConfigSourceFactory {

    /** The system property that holds the absolute path of the file. */
    public static final String PROPERTY = "io.incumbent.config-file";

    /** Below environment variables (300), and above {@code .env} (295) and all other files. */
    private static final int ORDINAL = 298;

    /**
     * Makes the file a configuration source of this process.
     *
     * @throws ConfigurationException if the file does not exist or has an unsupported format
     */
    public static void set(Path file) {
        setUnchecked(requireUsable(file));
    }

    /** Like {@link #set}, but a problem with the file is reported only when the configuration is loaded. */
    public static void setUnchecked(Path file) {
        System.setProperty(PROPERTY, file.toAbsolutePath().toString());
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

    /** Returns the keys and values in the file, or an empty map if there is no {@code --config} option. */
    public static Map<String, String> entries() {
        return read(Utf8Environment.variables()).map(ConfigFile::values).orElse(Map.of());
    }

    /** Returns the lines of the file's entries as they are written, or an empty list if there is no such file. */
    public static List<String> lines() {
        return read(Utf8Environment.variables()).stream()
                .flatMap(file -> file.entries().stream())
                .flatMap(entry -> entry.lines().stream())
                .toList();
    }

    @Override
    public Iterable<ConfigSource> getConfigSources(ConfigSourceContext context) {
        return read(Utf8Environment.variables()).map(ConfigOption::load).stream()
                .toList();
    }

    static Optional<ConfigFile> read(Map<String, String> environment) {
        return Optional.ofNullable(System.getProperty(PROPERTY))
                .map(path -> requireUsable(Path.of(path)))
                .map(path -> path.toString().endsWith(".env")
                        ? ConfigFile.readDotEnv(path, environment)
                        : ConfigFile.readProperties(path));
    }

    static ConfigSource load(ConfigFile file) {
        if (file.dotEnv()) {
            return file.toEnvSource(ORDINAL);
        }
        try {
            var source = new PropertiesConfigSource(file.path().toUri().toURL(), ORDINAL);
            file.requireSettingsIn(source);
            return source;
        } catch (IOException e) {
            throw new ConfigurationException(
                    "Cannot read settings from %s (%s).".formatted(file.path(), TextFile.describe(e)), e);
        }
    }
}
