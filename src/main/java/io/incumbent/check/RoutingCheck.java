package io.incumbent.check;

import io.incumbent.check.Result.Status;
import io.incumbent.election.routing.KubernetesConfig;
import io.incumbent.election.routing.RoutingConfig;
import io.incumbent.election.routing.RoutingConfig.Mode;
import io.incumbent.election.routing.RoutingSettings;
import io.quarkus.runtime.configuration.ConfigurationException;
import jakarta.inject.Singleton;
import java.util.function.Consumer;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Checks the settings and the service account token that Kubernetes routing needs at startup. */
@Singleton
class RoutingCheck implements Check {

    private final RoutingSettings settings;

    RoutingCheck(
            RoutingConfig routing,
            KubernetesConfig kubernetes,
            @ConfigProperty(name = "quarkus.http.port", defaultValue = "8080") int httpPort) {
        this.settings = new RoutingSettings(routing.mode(), kubernetes, httpPort, System::getenv);
    }

    @Override
    public String name() {
        return "routing";
    }

    @Override
    public void run(Consumer<Result> results) {
        if (settings.mode() == Mode.READINESS) {
            results.accept(Result.skipped(name(), "The instance does not use the Kubernetes API."));
            return;
        }
        try {
            settings.validate();
            results.accept(Result.ok(
                    name(),
                    "The settings are complete. Access to the Kubernetes API and its permissions are not tested."));
        } catch (ConfigurationException e) {
            results.accept(Result.ofText(
                    name(), Status.FAILED, String.valueOf(e.getMessage()), "See docs/kubernetes.md#routing-modes."));
        }
    }
}
