package io.incumbent.election.routing;

import io.incumbent.election.routing.RoutingConfig.Mode;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.kubernetes.ServiceAccount;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.network.ServerAddress;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.net.URI;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and validates the settings that the configured routing mode and the adoption check require.
 *
 * @param environment looks up environment variables, in which Kubernetes provides the address of its API server
 */
public record RoutingSettings(
        Mode mode, KubernetesConfig config, int httpPort, UnaryOperator<@Nullable String> environment) {

    private static final String KEY_PREFIX = "incumbent.kubernetes.";
    private static final int EXAMPLE_PORT = 8080;

    /**
     * Reads every setting that an instance reads at startup if it uses the Kubernetes API.
     *
     * @throws ConfigurationException if a setting is missing or invalid
     */
    public void validate() {
        var _ = apiUrl();
        var _ = pod();
        if (mode == Mode.READINESS) {
            return; // Only the adoption check uses the API.
        }
        var services = services();
        if (mode == Mode.LABEL) {
            var _ = podSelector();
        } else {
            var _ = slices(services.getFirst());
        }
    }

    PodIdentity pod() {
        return new PodIdentity(
                required("namespace", config.namespace()),
                required("pod-name", config.podName()),
                required("pod-uid", config.podUid()));
    }

    String podSelector() {
        return required("pod-selector", config.podSelector());
    }

    /** Returns the configured Services, starting with Incumbent's own. */
    List<RoutedService> services() {
        return Stream.concat(ownService().stream(), applicationService().stream())
                .toList();
    }

    private Optional<RoutedService> ownService() {
        if (mode == Mode.LABEL) {
            return config.service().map(name -> new RoutedService(name, /* forApplication= */ false, List.of()));
        }
        int port = config.port().orElse(httpPort);
        ConfigRules.requireBetween(KEY_PREFIX + "port", port, 1, SlicePort.MAX_NUMBER, EXAMPLE_PORT);
        return Optional.of(new RoutedService(
                required("service", config.service()), /* forApplication= */ false, SlicePort.http(port)));
    }

    private Optional<RoutedService> applicationService() {
        var nameKey = KEY_PREFIX + "application-service";
        var portsKey = KEY_PREFIX + "application-ports";
        var name = config.applicationService();
        if (name.isPresent() && (!name.get().matches(SlicePort.DNS_LABEL) || name.equals(config.service()))) {
            throw new ConfigurationException(nameKey + " is " + LogText.quoted(name.get())
                    + ": it must be a Service name (up to 63 lowercase letters, digits and hyphens) that differs from "
                    + KEY_PREFIX + "service, for example orders-application");
        }
        if (mode == Mode.LABEL) {
            return name.map(service -> new RoutedService(service, /* forApplication= */ true, List.of()));
        }
        var entries = config.applicationPorts();
        if (name.isPresent() != entries.isPresent()) {
            throw modeRequires("both " + nameKey + " and " + portsKey + " to route your application's traffic. Set "
                    + (name.isPresent() ? portsKey : nameKey) + " too");
        }
        var ports = SlicePort.parseAll(portsKey, entries.orElse(List.of()));
        return name.map(service -> new RoutedService(service, /* forApplication= */ true, ports));
    }

    List<LeaderSlice> slices(RoutedService service) {
        var node = required("node-name", config.nodeName());
        var addresses = required("pod-ips", config.podIps());
        var pod = pod();
        return Arrays.stream(AddressFamily.values())
                .map(family -> new LeaderSlice(
                        service.name(), family, pod, node, family.firstAddress(addresses), service.ports()))
                .toList();
    }

    /** Returns the URL of the API server, after checking that the service account token is readable. */
    URI apiUrl() {
        var token = config.credentials().resolve("token");
        if (!Files.isReadable(token)) {
            throw modeRequires("a service account token, but " + token
                    + " is missing or unreadable. Mount the token (automountServiceAccountToken), or set " + KEY_PREFIX
                    + "credentials");
        }
        var url = config.apiUrl().orElseGet(this::inClusterApiUrl);
        ConfigRules.requireSingleUrl(KEY_PREFIX + "api-url", url.toString());
        if (ServerAddress.of(url).isEmpty()) {
            throw new ConfigurationException(KEY_PREFIX + "api-url is "
                    + LogText.quoted(LogText.withoutCredentials(url.toString()))
                    + ": it must be an http or https URL with a host and no credentials,"
                    + " for example https://10.96.0.1:443");
        }
        return url;
    }

    private URI inClusterApiUrl() {
        var host = environment.apply("KUBERNETES_SERVICE_HOST");
        var port = environment.apply("KUBERNETES_SERVICE_PORT");
        if (host == null || port == null) {
            throw modeRequires("the address of the Kubernetes API, but KUBERNETES_SERVICE_HOST or"
                    + " KUBERNETES_SERVICE_PORT is not set. Run this instance in a pod, where Kubernetes sets"
                    + " both, or set " + KEY_PREFIX + "api-url");
        }
        return ServiceAccount.apiUrl(host, port);
    }

    private <T> T required(String key, Optional<T> value) {
        return value.orElseThrow(() -> modeRequires(KEY_PREFIX + key
                + ", but that setting is missing. The Helm chart sets it automatically; see"
                + " docs/reference/configuration.md"));
    }

    private ConfigurationException modeRequires(String requirement) {
        var cause = mode == Mode.READINESS
                ? KEY_PREFIX + "workload-selector is set"
                : "incumbent.routing is " + mode.name().toLowerCase(Locale.ROOT);
        return new ConfigurationException(cause + ", which requires " + requirement);
    }
}
