package io.incumbent.platform.database.driver;

import io.incumbent.platform.config.DataSourceUrl;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.List;

/** Creates a {@link DatabaseErrorMessage} without Quarkus. */
public final class DatabaseErrorMessages {

    private DatabaseErrorMessages() {}

    /** Returns the messages for data sources that all use {@code incumbent.database.url}. */
    public static DatabaseErrorMessage of(DatabaseConfig config) {
        var settings = new SmallRyeConfigBuilder().withDefaultValue(DataSourceUrl.MAIN_KEY, config.url());
        for (var dataSource : List.of("", "coordination.", "verify.", "setup.")) {
            settings.withDefaultValue("quarkus.datasource." + dataSource + "jdbc.url", config.url());
        }
        return new DatabaseErrorMessage(config, settings.build());
    }
}
