package io.incumbent.platform.config.file;

import io.incumbent.platform.config.Utf8Environment;
import io.quarkus.runtime.annotations.StaticInitSafe;
import io.smallrye.config.DotEnvConfigSourceProvider;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.SmallRyeConfigBuilderCustomizer;
import io.smallrye.config.SysPropConfigSource;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Makes Quarkus read the {@code --config} files, and read {@code .env} with {@link DotEnvFile}. SmallRye Config's own
 * reader cannot be disabled separately, so this disables all default sources and adds the others back. Registered in
 * {@code META-INF/services}.
 */
@StaticInitSafe
public final class FileSources implements SmallRyeConfigBuilderCustomizer {

    /** Below environment variables (300), and above {@code .env} (295) and all other files. */
    private static final int CONFIG_OPTION_ORDINAL = 298;

    @Override
    public void configBuilder(SmallRyeConfigBuilder builder) {
        if (builder.isAddDefaultSources()) {
            builder.setAddDefaultSources(false)
                    .addPropertiesSources()
                    .withSources(
                            new SysPropConfigSource(), new EnvConfigSource(System.getenv(), EnvConfigSource.ORDINAL))
                    .withSources(load(Path.of(System.getProperty("user.dir")), Utf8Environment.variables()));
        }
    }

    /** Returns the sources for the {@code --config} files, and for {@code .env} and its profile variants. */
    static List<ConfigSource> load(Path directory, Map<String, String> environment) {
        var sources = new ArrayList<ConfigSource>();
        // Among sources with the same ordinal, the first takes precedence.
        ConfigOption.read(environment).reversed().forEach(file -> sources.add(file.toSource(CONFIG_OPTION_ORDINAL)));
        var dotEnv = directory.resolve(".env");
        if (Files.isRegularFile(dotEnv)) { // A directory named .env is usually a Python virtual environment.
            var provider = new DotEnvConfigSourceProvider(dotEnv.toUri().toString()) {
                @Override
                protected ConfigSource loadConfigSource(URL url, int ordinal) throws IOException {
                    return ConfigFile.readDotEnv(existingFile(url), environment).toSource(ordinal);
                }
            };
            sources.addAll(provider.getConfigSources(FileSources.class.getClassLoader()));
        }
        return sources;
    }

    /** @throws NoSuchFileException which makes SmallRye Config skip an optional file, such as a profile variant */
    static Path existingFile(URL url) throws NoSuchFileException {
        var path = Path.of(URI.create(url.toString()).getPath());
        if (!Files.isRegularFile(path)) {
            throw new NoSuchFileException(path.toString());
        }
        return path;
    }
}
