package io.incumbent.quarkus;

import io.incumbent.client.testing.RealInstance;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import java.util.Map;

/** Connects the test application to a real instance and its database. */
@QuarkusTestResource(InstanceResource.class)
public class InstanceResource implements QuarkusTestResourceLifecycleManager {

    @Override
    public Map<String, String> start() {
        var instance = RealInstance.shared();
        return Map.of(
                "incumbent.application.socket",
                instance.socket(),
                "quarkus.datasource.jdbc.url",
                instance.jdbcUrl(),
                "quarkus.datasource.second.jdbc.url",
                instance.jdbcUrl());
    }

    @Override
    public void stop() {
        // The instance stops with the JVM.
    }
}
