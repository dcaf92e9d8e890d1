package io.incumbent.spring;

import io.incumbent.client.testing.RealInstance;
import io.incumbent.scenarios.Invoice;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;

/** An application with JPA, JMS and Actuator, which attaches to a real instance. */
@EnableAutoConfiguration
@AutoConfigurationPackage(basePackageClasses = Invoice.class)
@EnableScheduling
final class TestApplication {

    private TestApplication() {}

    /** Lazy initialization and virtual threads are on, because the module has more to get right with them. */
    static ConfigurableApplicationContext start(Class<?>... beans) {
        var application = new SpringApplication(TestApplication.class);
        application.addPrimarySources(List.of(beans));
        return application.run(
                "--incumbent.application.socket=" + RealInstance.shared().socket(),
                "--spring.datasource.url=" + RealInstance.shared().jdbcUrl(),
                "--spring.main.lazy-initialization=true",
                "--spring.threads.virtual.enabled=true",
                "--spring.jms.listener.auto-startup=false",
                "--spring.jms.listener.receive-timeout=50ms");
    }
}
