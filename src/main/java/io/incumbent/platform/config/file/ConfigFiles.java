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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Loads and checks the configuration before Quarkus starts. It uses the same SmallRye Config loaders as Quarkus, so it
 * finds the same files: {@code .env}, {@code config/application.properties}, {@code quarkus.config.locations}, the
 * profile files of each, and the {@code --config} file.
 */
public final class ConfigFiles {

    /** The directory to pass for a command that must not read the files in its working directory. */
    public static final String NO_DIRECTORY = "/dev/null";

    private static final String LOCATIONS = "quarkus.config.locations";
    private static final int CONFIG_DIRECTORY_ORDINAL = 260;
    private static final int CLASS_PATH_ORDINAL = 250;
    private static final Pattern EXPRESSION = Pattern.compile("\\$\\{([^{}$:]+)");
    private static final Pattern DOT_ENV_EXPRESSION = Pattern.compile("\\$\\{?(\\w+)");
    private static final Pattern PROFILE_FILE = Pattern.compile("application-(.+)\\.properties");

    private final Path directory;
    private final Map<String, String> environment;

    /** The files that have been read. The loaders add them while the constructor builds {@link #config}. */
    private final Map<Path, ConfigFile> loaded = new LinkedHashMap<>();

    private final SmallRyeConfig config;

    /**
     * Loads the configuration of an instance that is started in the given directory.
     *
     * @throws ConfigurationException if a file is unreadable or malformed
     */
    public ConfigFiles(Path directory, Map<String, String> environment) {
        this.directory = directory.toAbsolutePath();
        this.environment = environment;
        var classLoader = ConfigFiles.class.getClassLoader();
        // Skip ServiceLoader discovery of sources and converters, which is slow.
        this.config = new SmallRyeConfigBuilder()
                .forClassLoader(classLoader)
                .withCustomizers(new QuarkusConfigBuilderCustomizer())
                .addDefaultInterceptors()
                .withInterceptorFactories(new EditorArtifacts(), new LiteralSecrets())
                .withSources(new SysPropConfigSource(), new EnvConfigSource(environment, EnvConfigSource.ORDINAL))
                .withSources(loadConfigOption())
                .withSources(DotEnvSources.load(
                        this.directory,
                        path -> loaded.computeIfAbsent(path, _ -> ConfigFile.readDotEnv(path, environment))))
                .withSources(new PropertiesLoader().load(this.directory.resolve("config/application.properties")))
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
        requireNoneFatal(problemsInLoadedFiles()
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
        var problems = new ArrayList<>(problemsInLoadedFiles().toList());
        for (var location : locations()) {
            if (!Files.exists(location)) {
                problems.add(
                        new Problem(LOCATIONS, /* fatal= */ false, location + " in " + LOCATIONS + " does not exist."));
            }
        }
        problems.addAll(problemsInUnreadFiles(_ -> true));
        requireNoneFatal(problems);
        return problems.stream().map(Problem::message).toList();
    }

    /** Throws a {@link ConfigurationException} if one of the keys is set only in a file that is not read. */
    public void requireNotIgnored(List<String> keys) {
        var variables = keys.stream().map(SettingNames::toVariable).toList();
        requireNoneFatal(problemsInUnreadFiles(name -> variables.contains(SettingNames.toBaseVariable(name))));
    }

    private List<Problem> problemsInUnreadFiles(Predicate<String> isRelevant) {
        var unread = new ArrayList<>(UnreadFiles.candidates(directory));
        unread.addAll(UnreadFiles.candidates(directory.resolve("config")));
        for (var location : locations()) {
            unread.addAll(Files.isDirectory(location) ? UnreadFiles.candidates(location) : List.of(location));
        }
        return unread.stream()
                .distinct()
                .filter(this::isUnread)
                .flatMap(file -> checkUnreadFile(file, isRelevant).stream())
                .toList();
    }

    /** Returns a warning for each file with Incumbent settings in a working directory that is ignored on purpose. */
    public List<String> checkIgnoredDirectory(Path ignored) {
        return Stream.of(ignored, ignored.resolve("config"))
                .flatMap(path -> UnreadFiles.candidates(path).stream())
                .filter(this::isUnread)
                .flatMap(file -> UnreadFiles.settings(file)
                        .filter(setting -> !environment.containsKey(setting.name()))
                        .limit(1))
                .map(setting -> setting.ignoredBecause("this command does not read files in the working directory."
                        + " Use environment variables, or specify the file with --config."
                        + SettingNames.caution(setting.name())))
                .toList();
    }

    private List<ConfigSource> loadConfigOption() {
        var file = ConfigOption.read(environment);
        file.ifPresent(parsed -> loaded.put(parsed.path(), parsed));
        return file.map(ConfigOption::load).stream().toList();
    }

    /**
     * Reports settings in a file that Incumbent does not read. Another tool may read that file and pass its settings
     * on, so the problem is fatal only if one of them is not set anywhere else.
     */
    private Optional<Problem> checkUnreadFile(Path file, Predicate<String> isRelevant) {
        var settings = UnreadFiles.settings(file)
                .filter(setting -> isRelevant.test(setting.name()))
                .filter(setting -> !environment.containsKey(setting.name()))
                .toList();
        if (settings.isEmpty()) {
            return Optional.empty();
        }
        var missing =
                settings.stream().filter(candidate -> !isSet(candidate.name())).findFirst();
        var setting = missing.orElse(settings.getFirst());
        var message = setting.ignoredBecause("Incumbent does not read this file. Write the settings as key=value lines"
                + " in config/application.properties, or in a .properties file that is specified with --config or"
                + " listed in " + LOCATIONS + ".");
        return Optional.of(new Problem(setting.name(), /* fatal= */ missing.isPresent(), message));
    }

    private boolean isSet(String name) {
        var variable = SettingNames.toBaseVariable(name);
        var keys = loaded.values().stream()
                .flatMap(file -> file.entries().stream())
                .map(ConfigFile.Entry::key);
        return Stream.of(keys, environment.keySet().stream(), System.getProperties().stringPropertyNames().stream())
                .flatMap(names -> names)
                .anyMatch(key -> SettingNames.toBaseVariable(key).equals(variable));
    }

    /** The file of an inactive profile does not count as unread, because it is skipped on purpose. */
    private boolean isUnread(Path file) {
        return loaded.keySet().stream().noneMatch(path -> isSameFile(path, file)) && !isForInactiveProfile(file);
    }

    private static boolean isSameFile(Path first, Path second) {
        try {
            return Files.isSameFile(first, second);
        } catch (IOException _) {
            return false;
        }
    }

    private boolean isForInactiveProfile(Path file) {
        var matcher = PROFILE_FILE.matcher(String.valueOf(file.getFileName()));
        return matcher.matches() && !config.getProfiles().contains(matcher.group(1));
    }

    private List<Path> locations() {
        return config.getOptionalValues(LOCATIONS, URI.class).orElse(List.of()).stream()
                .filter(uri -> uri.getPath() != null
                        && (uri.getScheme() == null || uri.getScheme().equals("file")))
                .map(uri -> Path.of(uri.getPath()).toAbsolutePath())
                .toList();
    }

    private Stream<Problem> problemsInLoadedFiles() {
        var referenced = referencedVariables();
        return loaded.values().stream()
                .flatMap(file ->
                        new ConfigFileCheck(file, referenced, environment, this::isSet).findProblems().stream());
    }

    /** Returns the names that the files and the environment use in expressions, in environment variable form. */
    private Set<String> referencedVariables() {
        var references = new ArrayList<MatchResult>();
        for (var file : loaded.values()) {
            var syntax = file.dotEnv() ? DOT_ENV_EXPRESSION : EXPRESSION; // Only a .env file can omit the braces.
            for (var entry : file.entries()) {
                // A .env file may also hold other tools' variables, whose expressions are skipped.
                if (!file.dotEnv() || SettingNames.hasKnownPrefix(entry.key())) {
                    entry.lines().forEach(line -> syntax.matcher(line).results().forEach(references::add));
                }
            }
        }
        environment
                .values()
                .forEach(value -> EXPRESSION.matcher(value).results().forEach(references::add));
        return references.stream()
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

    /** Adds each local file that it reads to {@link #loaded}. When used as a source, it reads {@link #LOCATIONS}. */
    private final class PropertiesLoader extends PropertiesLocationConfigSourceFactory {

        List<ConfigSource> load(Path file) {
            return Files.isRegularFile(file)
                    ? loadConfigSources(file.toUri().toString(), CONFIG_DIRECTORY_ORDINAL)
                    : List.of();
        }

        @Override
        protected ConfigSource loadConfigSource(URL url, int ordinal) throws IOException {
            var file = readIfLocal(url);
            var source = super.loadConfigSource(url, ordinal);
            file.ifPresent(parsed -> parsed.requireSettingsIn(source));
            return source;
        }

        private Optional<ConfigFile> readIfLocal(URL url) {
            if (!url.getProtocol().equals("file")) {
                return Optional.empty();
            }
            var path = Path.of(URI.create(url.toString()).getPath());
            return Files.isRegularFile(path)
                    ? Optional.of(loaded.computeIfAbsent(path, ConfigFile::readProperties))
                    : Optional.empty();
        }
    }
}
