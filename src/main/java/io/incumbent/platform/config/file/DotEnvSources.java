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
import java.util.List;
import java.util.function.Function;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Makes Quarkus read {@code .env} with {@link DotEnvFile}. SmallRye Config's own reader cannot be disabled separately,
 * so this disables all default sources and adds the others back. Registered in {@code META-INF/services}.
 */
@StaticInitSafe
public final class DotEnvSources implements SmallRyeConfigBuilderCustomizer {

    @Override
    public void configBuilder(SmallRyeConfigBuilder builder) {
        if (builder.isAddDefaultSources()) {
            var directory = Path.of(System.getProperty("user.dir"));
            builder.setAddDefaultSources(false)
                    .addPropertiesSources()
                    .withSources(
                            new SysPropConfigSource(), new EnvConfigSource(System.getenv(), EnvConfigSource.ORDINAL))
                    .withSources(load(directory, path -> ConfigFile.readDotEnv(path, Utf8Environment.variables())));
        }
    }

    /** Returns the sources for {@code .env} in a directory, and for its variants for the active profiles. */
    static List<ConfigSource> load(Path directory, Function<Path, ConfigFile> reader) {
        var file = directory.resolve(".env");
        var provider = new DotEnvConfigSourceProvider(file.toUri().toString()) {
            @Override
            protected ConfigSource loadConfigSource(URL url, int ordinal) throws IOException {
                var path = Path.of(URI.create(url.toString()).getPath());
                if (!Files.isRegularFile(path)) {
                    throw new NoSuchFileException(path.toString()); // The file of a profile is optional.
                }
                return reader.apply(path).toEnvSource(ordinal);
            }
        };
        // A directory named .env is usually a Python virtual environment.
        return Files.isRegularFile(file) ? provider.getConfigSources(DotEnvSources.class.getClassLoader()) : List.of();
    }
}
