package io.incumbent.platform.config;

import io.quarkus.datasource.common.runtime.DataSourceUtil;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/**
 * The URL of a PostgreSQL data source. Users can override it for each data source, for example to bypass a pooler.
 *
 * @param key the setting in which the user has configured the URL
 */
public record DataSourceUrl(String key, String value) {

    public static final String MAIN_KEY = "incumbent.database.url";

    /** The data sources that an instance keeps using after it has set up the schema. */
    public static final List<String> IN_SERVICE =
            List.of(DataSourceUtil.DEFAULT_DATASOURCE_NAME, "coordination", "verify");

    private static final String DIRECT_KEY = "incumbent.schema.direct-url";

    /** Returns the URL of a data source that application.properties declares. */
    public static DataSourceUrl of(Config config, String dataSource) {
        var ownKey =
                "quarkus.datasource." + (DataSourceUtil.isDefault(dataSource) ? "" : dataSource + ".") + "jdbc.url";
        var url = read(config, ownKey);
        // By default, the data source's own key refers to a shared key. If their values are equal, the user has
        // therefore configured the shared key. Only the data source for the schema setup also refers to the direct URL.
        var sharedKeys = dataSource.equals("setup") ? List.of(MAIN_KEY, DIRECT_KEY) : List.of(MAIN_KEY);
        var key = sharedKeys.stream()
                .filter(shared -> read(config, shared).equals(url))
                .findFirst()
                .orElse(ownKey);
        return new DataSourceUrl(key, url.orElse(""));
    }

    private static Optional<String> read(Config config, String key) {
        return config.getOptionalValue(key, String.class).map(String::strip);
    }
}
