package io.incumbent.check;

import static io.quarkus.vertx.http.runtime.options.HttpServerOptionsUtils.applyCommonOptions;
import static io.quarkus.vertx.http.runtime.options.HttpServerOptionsUtils.applyCommonOptionsForManagementInterface;

import io.incumbent.cli.http.HttpConnector;
import io.incumbent.cli.http.HttpResult;
import io.incumbent.cli.http.InstanceTls;
import io.incumbent.cli.http.Listener;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.tls.ServerTls;
import io.incumbent.proxy.ProxyBeans;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.vertx.http.runtime.VertxHttpBuildTimeConfig;
import io.quarkus.vertx.http.runtime.VertxHttpConfig;
import io.quarkus.vertx.http.runtime.management.ManagementConfig;
import io.quarkus.vertx.http.runtime.management.ManagementInterfaceBuildTimeConfig;
import io.smallrye.config.SmallRyeConfig;
import io.vertx.core.http.HttpServerOptions;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * Checks whether an instance could listen on its ports. A port that is in use is only a warning, because
 * {@code incumbent run} needs no port without {@code --http}.
 */
@Singleton
public class PortChecks {

    private static final String HTTP = "quarkus.http";
    private static final String MANAGEMENT = "quarkus.management";
    private static final String PROXY = "incumbent.proxy";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final SmallRyeConfig config;
    private final InstanceIdentity identity;
    private final ServerTls tls;
    private final ProxyBeans proxy;

    /** A port that an instance listens on. {@code server} is the prefix of the server's settings. */
    private record Endpoint(String name, String server, String key, int defaultPort, boolean tls) {}

    PortChecks(SmallRyeConfig config, InstanceIdentity identity, ServerTls tls, ProxyBeans proxy) {
        this.proxy = proxy;
        this.tls = tls;
        this.config = config;
        this.identity = identity;
    }

    /** Returns the servers that an instance would start. Call this before they are disabled for this process. */
    public static List<String> enabledServers(Config config) {
        return Stream.of(HTTP, MANAGEMENT)
                .filter(server -> config.getOptionalValue(server + ".host-enabled", Boolean.class)
                        .orElse(true))
                .toList();
    }

    List<Check> checks(List<String> enabledServers) {
        var checks = new ArrayList<Check>();
        if (enabledServers.contains(HTTP)) {
            var plainHttp = setting(HTTP + ".insecure-requests").orElse("enabled");
            if (!plainHttp.equalsIgnoreCase("disabled")) {
                checks.add(checkOf(new Endpoint("port.http", HTTP, HTTP + ".port", 8080, /* tls= */ false)));
            }
            try {
                if (tls.loadForApi()) {
                    checks.add(checkOf(new Endpoint("port.https", HTTP, HTTP + ".ssl-port", 8443, /* tls= */ true)));
                }
            } catch (ConfigurationException e) {
                checks.add(invalid("port.https", e));
            }
        }
        if (enabledServers.contains(MANAGEMENT)) {
            try {
                boolean usesTls = tls.loadForManagement();
                checks.add(checkOf(new Endpoint("port.management", MANAGEMENT, MANAGEMENT + ".port", 9000, usesTls)));
            } catch (ConfigurationException e) {
                checks.add(invalid("port.management", e));
            }
        }
        if (setting(PROXY + ".port").isPresent()) {
            try {
                proxy.validateFor(enabledServers);
                checks.add(checkOf(new Endpoint("port.proxy", PROXY, PROXY + ".port", 0, /* tls= */ false)));
            } catch (ConfigurationException e) {
                checks.add(invalid("port.proxy", e));
            }
        }
        return checks;
    }

    private Check checkOf(Endpoint endpoint) {
        return new SingleCheck(endpoint.name(), () -> tryBind(endpoint));
    }

    private static Check invalid(String name, ConfigurationException error) {
        return new SingleCheck(
                name, () -> Result.ofError(name, error, "Correct the setting; see docs/reference/configuration.md."));
    }

    private Result tryBind(Endpoint endpoint) {
        var host = setting(endpoint.server() + ".host").orElse("0.0.0.0");
        try {
            applyServerOptions(endpoint.server());
            bind(host, 0);
        } catch (IllegalArgumentException | ArithmeticException e) {
            return Result.ofError(
                    endpoint.name(), e, "Correct the limits and timeouts in " + endpoint.server() + ".*.");
        } catch (IOException e) {
            return Result.failed(
                    endpoint.name(),
                    "An instance cannot listen on %s (%s).".formatted(host, e.getMessage()),
                    "Set " + endpoint.server() + ".host to an address of this host, or to 0.0.0.0.");
        }
        int port = config.getOptionalValue(endpoint.key(), Integer.class).orElse(endpoint.defaultPort());
        if (port <= 0) {
            return Result.ok(endpoint.name(), "Any free port will be used.");
        }
        try {
            bind(host, port);
            return Result.ok(endpoint.name(), "Port " + port + " is free.");
        } catch (IOException | IllegalArgumentException e) {
            if (endpoint.server().equals(PROXY)) { // Do not probe it, because the request would reach the application.
                return Result.warning(
                        endpoint.name(),
                        "The proxy cannot listen on %s:%d (%s).".formatted(host, port, e.getMessage()),
                        "Unless this instance is already running, set incumbent.proxy.port to a free port.");
            }
            return describeInstance(endpoint, host, port)
                    .orElseGet(() -> Result.warning(
                            endpoint.name(),
                            "An instance cannot listen on %s:%d (%s), and no Incumbent instance responded there."
                                    .formatted(host, port, e.getMessage()),
                            "Set %s to a free port, and check %s.host. `incumbent run` without --http needs no port."
                                    .formatted(endpoint.key(), endpoint.server())));
        }
    }

    /** Converts the settings of a server as Quarkus does when it starts to listen, which validates them. */
    private void applyServerOptions(String server) {
        var options = new HttpServerOptions();
        if (server.equals(HTTP)) {
            var buildTime = config.getConfigMapping(VertxHttpBuildTimeConfig.class);
            applyCommonOptions(options, buildTime, config.getConfigMapping(VertxHttpConfig.class), List.of());
        } else if (server.equals(MANAGEMENT)) {
            var buildTime = config.getConfigMapping(ManagementInterfaceBuildTimeConfig.class);
            var management = config.getConfigMapping(ManagementConfig.class);
            applyCommonOptionsForManagementInterface(options, buildTime, management, List.of());
        }
    }

    /** The socket never listens, so it does not keep an instance that starts at this moment from binding the port. */
    private static void bind(String host, int port) throws IOException {
        try (var socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(host, port));
        }
    }

    /** Reports on the instance that is listening on a port, if there is one. */
    private Optional<Result> describeInstance(Endpoint endpoint, String host, int port) {
        var inUse = Result.ok(
                endpoint.name(),
                "Port " + port + " is in use by a running instance. A second one would need another port.");
        if (endpoint.server().equals(MANAGEMENT)) {
            return get(endpoint, host, port, "/q/health/group/instance")
                    .flatMap(Listener::healthData)
                    .map(_ -> inUse);
        }
        return get(endpoint, host, port, "/leadership")
                .flatMap(Listener::instance)
                .map(instance -> isOfOtherGroup(instance) ? usedByOtherGroup(endpoint, port, instance) : inUse);
    }

    private boolean isOfOtherGroup(Listener.Instance instance) {
        return identity.hasGroup() && !instance.group().equals(identity.group());
    }

    private static Result usedByOtherGroup(Endpoint endpoint, int port, Listener.Instance instance) {
        return Result.warning(
                endpoint.name(),
                "Port %d is in use by an instance of group %s.".formatted(port, LogText.oneLine(instance.group())),
                "To run both groups on this host, set " + endpoint.key() + " to a free port.");
    }

    /** Sends a request without credentials. Returns empty if the address is not local or does not respond. */
    private static Optional<HttpResult> get(Endpoint endpoint, String host, int port, String path) {
        try {
            var configured = InetAddress.getByName(host);
            var address = configured.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : configured;
            var url =
                    new URI(endpoint.tls() ? "https" : "http", null, address.getHostAddress(), port, path, null, null);
            return InstanceTls.isOnThisHost(url)
                    ? Optional.of(new HttpConnector(TIMEOUT, InstanceTls.forLocalInstance(url)).get(url))
                    : Optional.empty();
        } catch (IOException | URISyntaxException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private Optional<String> setting(String key) {
        return config.getOptionalValue(key, String.class);
    }
}
