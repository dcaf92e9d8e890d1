package io.incumbent.spring;

import java.nio.file.Path;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/** Enables {@link LeaderOnly}. */
@AutoConfiguration
public class IncumbentAutoConfiguration {

    @Bean
    static LeaderOnlyPostProcessor incumbentLeaderOnlyPostProcessor(ObjectProvider<SessionLifecycle> lifecycle) {
        return new LeaderOnlyPostProcessor(
                SingletonSupplier.of(() -> lifecycle.getObject().gate()));
    }

    @Bean
    SessionLifecycle incumbentSessionLifecycle(Environment environment) {
        return new SessionLifecycle(Optional.ofNullable(environment.getProperty("incumbent.application.socket"))
                .filter(value -> !value.isBlank())
                .map(Path::of));
    }
}
