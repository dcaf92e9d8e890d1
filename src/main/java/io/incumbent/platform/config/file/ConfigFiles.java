package io.incumbent.platform.config.file;

import io.incumbent.platform.config.LiteralSecrets;
import io.incumbent.platform.config.SettingNames;
import io.incumbent.platform.config.file.ConfigFileCheck.Problem;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.runtime.configuration.QuarkusConfigBuilderCustomizer;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSourceLoader;
import io.smallrye.config.PropertiesLocationConfigSourceFactory;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.SysPropConfigSource;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Loads and checks the configuration before Quarkus starts. It uses the same SmallRye Config loaders as Quarkus, so it
 * finds the same files: {@code .env}, {@code config/application.properties}, {@code quarkus.config.locations}, the
 * profile files of each, and the {@code --config} files.
 */
public final class ConfigFiles {

    /** The directory to pass for a command that must not read the files in its working directory. */
    public static final String NO_DIRECTORY = "/dev/null";

    private static final String LOCATIONS = "quarkus.config.locations";
    private static final int CONFIG_DIRECTORY_ORDINAL = 260;
    private static final int CLASS_PATH_ORDINAL = 250;
    private static final Pattern EXPRESSION = Pattern.compile("\\$\\{([^{}$:]+)");

    private final Map<String, String> environment;
    private final SmallRyeConfig config;

    /**
     * Loads the configuration of an instance that is started in the given directory.
     *
     * @throws ConfigurationException if a file is unreadable or malformed
     */
    public ConfigFiles(Path directory, Map<String, String> environment) {
        this.environment = environment;
        var classLoader = ConfigFiles.class.getClassLoader();
        // Skip ServiceLoader discovery of sources and converters, which is slow.
        this.config = new SmallRyeConfigBuilder()
                .forClassLoader(classLoader)
                .withCustomizers(new QuarkusConfigBuilderCustomizer())
                .addDefaultInterceptors()
                .withInterceptors(new EditorArtifacts(), new LiteralSecrets())
                .withSources(new SysPropConfigSource(), new EnvConfigSource(environment, EnvConfigSource.ORDINAL))
                .withSources(FileSources.load(directory.toAbsolutePath(), environment))
                .withSources(new PropertiesLoader().load(directory.resolve("config/application.properties")))
                .withSources(PropertiesConfigSourceLoader.inClassPath(
                        "application.properties", CLASS_PATH_ORDINAL, classLoader))
                .withSources(new PropertiesLoader())
                .build();
    }

    /**
     * Returns the value of a setting. Mistakes in other settings are ignored, so that they do not fail a health check.
     *
     * @throws ConfigurationException if a line that may set this key is invalid
     */
    public Optional<String> setting(String key) {
        // The locations and the profile matter too, because they determine which files and lines can set the key.
        var names = Stream.of(key, Problem.ANY_SETTING, LOCATIONS, "quarkus.profile")
                .map(SettingNames::toVariable)
                .toList();
        requireNoneFatal(problems().stream()
                .filter(problem -> names.contains(SettingNames.toBaseVariable(problem.name())))
                .toList());
        return config.getOptionalValue(key, String.class);
    }

    /** Returns the loaded configuration, which lacks the defaults of Incumbent's settings. */
    public Config config() {
        return config;
    }

    /**
     * Checks all files and returns the warnings.
     *
     * @throws ConfigurationException if a setting would be ignored or misread
     */
    public List<String> check() {
        var problems = problems();
        requireNoneFatal(problems);
        return problems.stream().map(Problem::message).toList();
    }

    private List<Problem> problems() {
        var files = loadedFiles();
        var referenced = referencedVariables(files);
        var problems = new ArrayList<Problem>();
        for (var file : files) {
            problems.addAll(
                    new ConfigFileCheck(file, referenced, environment, config::isPropertyPresent).findProblems());
        }
        locations().forEach(location -> checkLocation(location).ifPresent(problems::add));
        return problems;
    }

    private List<ConfigFile> loadedFiles() {
        return StreamSupport.stream(config.getConfigSources().spliterator(), false)
                .flatMap(source -> source instanceof ConfigFile.Source found ? Stream.of(found.file()) : Stream.empty())
                .toList();
    }

    private List<Path> locations() {
        return config.getOptionalValues(LOCATIONS, URI.class).orElse(List.of()).stream()
                .filter(uri -> uri.getPath() != null
                        && (uri.getScheme() == null || uri.getScheme().equals("file")))
                .map(uri -> Path.of(uri.getPath()).toAbsolutePath())
                .toList();
    }

    /** Reports a location that SmallRye Config skips silently. */
    private static Optional<Problem> checkLocation(Path location) {
        var subject = location + " in " + LOCATIONS;
        if (!Files.exists(location)) {
            return Optional.of(new Problem(LOCATIONS, /* fatal= */ false, subject + " does not exist."));
        }
        if (Files.isDirectory(location) || location.toString().endsWith(".properties")) {
            return Optional.empty();
        }
        // A YAML file may be meant for a Quarkus application that shares the environment.
        boolean fatal = !location.toString().matches("(?s).*\\.ya?ml");
        return Optional.of(new Problem(LOCATIONS, fatal, subject + " is ignored. List only .properties files."));
    }

    /** Returns the names that the expressions of SmallRye Config refer to, in environment variable form. */
    private Set<String> referencedVariables(List<ConfigFile> files) {
        var properties = files.stream().filter(file -> !file.dotEnv()).flatMap(file -> file.values().values().stream());
        return Stream.concat(properties, environment.values().stream())
                .flatMap(value -> EXPRESSION.matcher(value).results())
                .map(match -> SettingNames.toVariable(match.group(1)))
                .collect(Collectors.toSet());
    }

    private static void requireNoneFatal(List<Problem> problems) {
        for (var problem : problems) {
            if (problem.fatal()) {
                throw new ConfigurationException(problem.message());
            }
        }
    }

    /** Reads each local file as a {@link ConfigFile}. When used as a source, it reads {@link #LOCATIONS}. */
    private static final class PropertiesLoader extends PropertiesLocationConfigSourceFactory {

        List<ConfigSource> load(Path file) {
            return Files.isRegularFile(file)
                    ? loadConfigSources(file.toUri().toString(), CONFIG_DIRECTORY_ORDINAL)
                    : List.of();
        }

        @Override
        protected ConfigSource loadConfigSource(URL url, int ordinal) throws IOException {
            return url.getProtocol().equals("file")
                    ? ConfigFile.readProperties(FileSources.existingFile(url)).toSource(ordinal)
                    : super.loadConfigSource(url, ordinal);
        }
    }
}
