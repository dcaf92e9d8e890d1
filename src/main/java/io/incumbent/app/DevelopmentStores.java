package io.incumbent.app;

import io.incumbent.platform.config.DataSourceUrl;
import io.quarkus.runtime.LaunchMode;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.PropertiesConfigSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Starts embedded stores in development mode, as Quarkus Dev Services would, but without a container engine. It also
 * names the group. A {@code %dev} property would do that in production too, wherever a profile is called "dev".
 *
 * <p>Each store runs in a child process, because the servers are test dependencies. It stops when this JVM exits. Its
 * URL is kept in a system property, so that the store and its data survive a live reload.
 */
public final class DevelopmentStores implements ConfigSourceFactory {

    /** Above the default values, and below every source in which a developer can configure a store. */
    private static final int ORDINAL = 10;

    private static final Map<String, String> STORES_BY_KEY =
            Map.of(DataSourceUrl.MAIN_KEY, "postgresql", "incumbent.redis.hosts", "redis");

    @Override
    public Iterable<ConfigSource> getConfigSources(ConfigSourceContext context) {
        if (LaunchMode.current() != LaunchMode.DEVELOPMENT) {
            return List.of();
        }
        var urls = new HashMap<String, String>();
        STORES_BY_KEY.forEach((key, store) -> {
            var configured = context.getValue(key);
            if (configured == null || configured.getRawValue() == null || configured.getSourceOrdinal() < ORDINAL) {
                urls.put(key, startOnce(key, store));
            }
        });
        return List.of(
                new PropertiesConfigSource(urls, "embedded stores", ORDINAL),
                new PropertiesConfigSource(Map.of("incumbent.election.group", "dev"), "development mode", ORDINAL));
    }

    private static String startOnce(String key, String store) {
        var property = "embedded-stores." + store;
        var url = System.getProperty(property);
        if (url == null) {
            try {
                url = start(store);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            System.setProperty(property, url);
            // Logging is not configured yet.
            System.out.printf("%s is not set, so development mode uses an embedded server: %s%n", key, url);
        }
        return url;
    }

    private static String start(String store) throws IOException {
        var builder = new ProcessBuilder("scripts/dev-store", store).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        var url = builder.start().inputReader().readLine();
        if (url == null) {
            throw new IOException("The embedded " + store + " server did not start. See its error above.");
        }
        return url;
    }
}
