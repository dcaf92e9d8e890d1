package io.incumbent.election.wiring;

import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.stores.PostgresResource;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.test.junit.QuarkusTestProfile;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the production leadership store on a dedicated PostgreSQL server, without taking part in the election. */
public final class LeadershipStoreProfile implements QuarkusTestProfile {

    @Override
    public List<TestResourceEntry> testResources() {
        return List.of(new TestResourceEntry(PostgresResource.class));
    }

    @Override
    public Set<Class<?>> getEnabledAlternatives() {
        return Set.of(FixedIdentity.class, DatabaseOnlyLifecycle.class);
    }

    @Override
    public boolean disableGlobalTestResources() {
        return true;
    }

    @Override
    public Map<String, String> getConfigOverrides() {
        return Map.of(
                "incumbent.sources.shop.body", "any",
                "incumbent.sources.shop.headers", "X-Shop-*",
                // The coordinator would otherwise write rows that interfere with the tests.
                "quarkus.arc.exclude-types", "io.incumbent.app.ServiceLifecycle",
                // Without a leader, signals would otherwise be neither accepted nor processed.
                "incumbent.dispatch.workers", "all",
                "incumbent.signals.standby-policy", "store",
                "quarkus.redis.hosts", "redis://127.0.0.1:1");
    }

    /** Replaces the service lifecycle with one that sets up the database but does not start the election. */
    @Alternative
    @Singleton
    public static class DatabaseOnlyLifecycle {

        private final DatabaseSetup database;

        DatabaseOnlyLifecycle(DatabaseSetup database) {
            this.database = database;
        }

        void start(@Observes StartupEvent event) {
            database.start(() -> {});
        }

        void stop(@Observes ShutdownEvent event) {
            database.stop();
        }
    }

    /** Produces a fixed instance identity. */
    @Alternative
    @ApplicationScoped
    public static class FixedIdentity {
        @Produces
        @Alternative
        @Singleton
        InstanceIdentity identity() {
            return Identities.registered("orders", "a", "host-of-a", "1.2.3");
        }
    }
}
