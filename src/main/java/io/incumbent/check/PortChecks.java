package io.incumbent.check;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.tls.ServerTls;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * Checks whether an instance could listen on its ports. A port that cannot be used is only a warning, because
 * {@code incumbent run} needs no port without {@code --http}.
 */
@Singleton
public class PortChecks {

    private static final String HTTP = "quarkus.http";
    private static final String MANAGEMENT = "quarkus.management";
    private static final int TIMEOUT_SECONDS = 5;

    private final Config config;
    private final String group;
    private final Vertx vertx;
    private final ServerTls tls;

    /**
     * A port that an instance listens on.
     *
     * @param server the prefix of the server's settings
     */
    private record Listener(String name, String server, String key, int defaultPort, boolean tls) {}

    PortChecks(Config config, InstanceIdentity identity, Vertx vertx, ServerTls tls) {
        this.tls = tls;
        this.config = config;
        this.group = identity.group();
        this.vertx = vertx;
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
            if (setting(HTTP + ".insecure-requests")
                    .filter("disabled"::equalsIgnoreCase)
                    .isEmpty()) {
                checks.add(checkOf(new Listener("port.http", HTTP, HTTP + ".port", 8080, false)));
            }
            try {
                if (tls.loadForApi()) {
                    checks.add(checkOf(new Listener("port.https", HTTP, HTTP + ".ssl-port", 8443, true)));
                }
            } catch (ConfigurationException e) {
                checks.add(invalidTls("port.https", e));
            }
        }
        if (enabledServers.contains(MANAGEMENT)) {
            try {
                checks.add(checkOf(new Listener(
                        "port.management", MANAGEMENT, MANAGEMENT + ".port", 9000, tls.loadForManagement())));
            } catch (ConfigurationException e) {
                checks.add(invalidTls("port.management", e));
            }
        }
        return checks;
    }

    private Check checkOf(Listener listener) {
        return new SingleCheck(listener.name(), () -> check(listener));
    }

    private static Check invalidTls(String name, ConfigurationException error) {
        return new SingleCheck(
                name,
                () -> Result.of(
                        name,
                        Result.Status.FAILED,
                        String.valueOf(error.getMessage()),
                        "Correct the setting; see docs/security.md."));
    }

    private Result check(Listener listener) throws InterruptedException {
        int port = config.getOptionalValue(listener.key(), Integer.class).orElse(listener.defaultPort());
        if (port <= 0) {
            return Result.ok(listener.name(), "Any free port will be used.");
        }
        var host = setting(listener.server() + ".host").orElse("0.0.0.0");
        // The socket never listens, so it does not keep an instance that starts at this moment from binding the port.
        try (var socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(host, port));
            return Result.ok(listener.name(), "Port " + port + " is free.");
        } catch (IOException | IllegalArgumentException e) {
            return describeInstance(listener, host, port)
                    .orElseGet(() -> Result.warning(
                            listener.name(),
                            "An instance cannot listen on %s:%d (%s), and no Incumbent instance responded there."
                                    .formatted(host, port, e.getMessage()),
                            "Set %s to a free port, and check %s.host. `incumbent run` without --http needs no port."
                                    .formatted(listener.key(), listener.server())));
        }
    }

    /** Reports on the instance that is listening on a port, if there is one. */
    private Optional<Result> describeInstance(Listener listener, String host, int port) throws InterruptedException {
        boolean isApi = listener.server().equals(HTTP);
        var response = get(listener.tls(), host, port, isApi ? "/leadership" : "/q/health/group/instance");
        if (response.filter(json -> json.encode().contains("\"trustedForMillis\""))
                .isEmpty()) {
            return Optional.empty();
        }
        var otherGroup = response.map(json -> json.getValue("group")).filter(name -> !group.equals(name));
        return Optional.of(otherGroup
                .map(name -> Result.warning(
                        listener.name(),
                        "Port %d is in use by an instance of group %s."
                                .formatted(port, LogText.oneLine(name.toString())),
                        "To run both groups on this host, set " + listener.key() + " to a free port."))
                .orElse(Result.ok(
                        listener.name(),
                        "Port " + port + " is in use by a running instance. A second one would need another port.")));
    }

    /** Sends a request without credentials, so the certificate does not need to be verified. */
    private Optional<JsonObject> get(boolean tls, String host, int port, String path) throws InterruptedException {
        var client = vertx.createHttpClient(
                new HttpClientOptions().setSsl(tls).setTrustAll(true).setVerifyHost(false));
        try {
            var address = InetAddress.getByName(host);
            var local = address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address;
            if (!isLocal(local)) {
                return Optional.empty();
            }
            return Optional.of(client.request(HttpMethod.GET, port, local.getHostAddress(), path)
                    .compose(request -> request.send().compose(HttpClientResponse::body))
                    .map(Buffer::toJsonObject)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (IOException | ExecutionException | TimeoutException | IllegalArgumentException _) {
            return Optional.empty();
        } finally {
            var _ = client.close();
        }
    }

    private static boolean isLocal(InetAddress address) throws IOException {
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    private Optional<String> setting(String key) {
        return config.getOptionalValue(key, String.class);
    }
}
