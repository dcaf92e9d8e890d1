package io.incumbent.spring;

import io.incumbent.client.LeaderGate;
import io.incumbent.client.Session;
import io.incumbent.client.SessionMetrics;
import io.incumbent.client.Transactions;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.function.SingletonSupplier;

/** Provides the application's {@link Session}, and enables {@link LeaderOnly}. */
@AutoConfiguration
public class IncumbentAutoConfiguration {

    static final String SESSION_BEAN = "incumbentApplicationSession";

    @Bean
    static LeaderOnlyPostProcessor incumbentLeaderOnlyPostProcessor(ObjectProvider<GatedMethods> methods) {
        return new LeaderOnlyPostProcessor(SingletonSupplier.of(methods::getObject));
    }

    @Bean
    GatedMethods incumbentGatedMethods(Optional<Transactions> transactions, AbstractApplicationContext context) {
        return new GatedMethods(new LeaderGate(transactions, new TermEvents(context)));
    }

    @Bean
    SessionLifecycle incumbentSessionLifecycle(GatedMethods methods, AbstractApplicationContext context) {
        return new SessionLifecycle(methods, context);
    }

    /** An application that defines its own session, such as one for another group, keeps injecting that one. */
    @Bean(name = SESSION_BEAN, destroyMethod = "")
    @ConditionalOnMissingBean
    Session incumbentApplicationSession(GatedMethods methods) {
        return methods.gate().session();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(
            name = {
                "org.springframework.jdbc.core.JdbcTemplate",
                "org.springframework.transaction.ConfigurableTransactionManager"
            })
    static class Fencing {

        @Bean
        static FailedWorkPostProcessor incumbentFailedWorkPostProcessor() {
            return new FailedWorkPostProcessor();
        }

        @Bean
        SpringTransactions incumbentTransactions(ObjectProvider<PlatformTransactionManager> managers) {
            return new SpringTransactions(managers);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
    static class Metrics {

        @Bean
        SessionMetrics incumbentSessionMetrics(GatedMethods methods) {
            return new SessionMetrics(methods.gate());
        }
    }

    /** The status is always UP, because probes often use the overall health, and a standby is healthy. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    @ConditionalOnMissingBean(name = "incumbentHealthIndicator")
    static class Boot3Health {

        @Bean
        HealthIndicator incumbentHealthIndicator(GatedMethods methods) {
            return () -> Health.up()
                    .withDetails(methods.gate().statistics().details())
                    .build();
        }
    }

    /** Like {@link Boot3Health}. Spring Boot 4 has the same types in another package. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    @ConditionalOnMissingBean(name = "incumbentHealthIndicator")
    static class Boot4Health {

        @Bean
        org.springframework.boot.health.contributor.HealthIndicator incumbentHealthIndicator(GatedMethods methods) {
            return () -> org.springframework.boot.health.contributor.Health.up()
                    .withDetails(methods.gate().statistics().details())
                    .build();
        }
    }
}
