package io.incumbent.platform.config;

import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.os.StartupMemory;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.EnvConfigSource;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Decodes the environment variables as UTF-8 if the JVM could not decode them in the host's locale, as happens under
 * cron. Registered in {@code META-INF/services}.
 */
public final class Utf8Environment implements ConfigSourceFactory {
    @Override
    public Iterable<ConfigSource> getConfigSources(ConfigSourceContext context) {
        return Kernel.hasDecodingErrors(System.getenv())
                ? List.of(new EnvConfigSource(variables(), EnvConfigSource.ORDINAL + 1))
                : List.of();
    }

    public static Map<String, String> variables() {
        if (!Kernel.hasDecodingErrors(System.getenv())) {
            return System.getenv();
        }
        return StartupMemory.variables(StandardCharsets.UTF_8).stream()
                .map(variable -> variable.split("=", 2))
                .filter(pair -> pair.length == 2)
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, _) -> first));
    }
}
