package io.incumbent.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.cli.http.HttpConnector;
import io.incumbent.cli.http.HttpResult;
import io.incumbent.cli.http.InstanceTls;
import io.incumbent.cli.http.Listener;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.platform.config.file.ConfigFiles;
import io.incumbent.platform.config.file.ConfigOption;
import io.incumbent.platform.database.schema.DatabaseLocation;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the address and the group of the instance on this host, and checks its health.
 *
 * <p>Settings come from the same sources that the instance uses: system properties, environment variables,
 * {@code --config}, {@code .env}, {@code config/application.properties}, {@code quarkus.config.locations}, and
 * profiles. Only the required keys are read, so an invalid value for any other key has no effect.
 */
public final class LocalInstance {

    public static final String GROUP_KEY = "incumbent.election.group";

    private static final int DEFAULT_HTTP_PORT = 8080;
    private static final int DEFAULT_HTTPS_PORT = 8443;
    private static final int DEFAULT_MANAGEMENT_PORT = 9000;

    /** The Quarkus default, which listens on all interfaces. */
    private static final String DEFAULT_HOST = "0.0.0.0";

    private static final Duration HEALTH_CHECK_TIMEOUT = Duration.ofSeconds(3);

    private LocalInstance() {}

    /**
     * @throws IllegalArgumentException if a setting is invalid
     * @throws UnknownHostException if the hostname cannot be resolved
     */
    static URI managementUrl() throws UnknownHostException {
        boolean https = Stream.of("ssl.certificate.files", "ssl.certificate.key-store-file", "tls-configuration-name")
                .anyMatch(key -> setting("quarkus.management." + key).isPresent());
        return configuredUrl(https ? "https" : "http", "quarkus.management", "port", DEFAULT_MANAGEMENT_PORT);
    }

    /** Returns the base URL of the HTTP API. Throws the same exceptions as {@link #managementUrl}. */
    static URI apiUrl() throws UnknownHostException {
        boolean httpsOnly = setting("quarkus.http.insecure-requests")
                .filter(value -> !value.strip().equalsIgnoreCase("enabled"))
                .isPresent();
        return httpsOnly
                ? configuredUrl("https", "quarkus.http", "ssl-port", DEFAULT_HTTPS_PORT)
                : configuredUrl("http", "quarkus.http", "port", DEFAULT_HTTP_PORT);
    }

    private static URI configuredUrl(String scheme, String prefix, String portKey, int defaultPort)
            throws UnknownHostException {
        int port = setting(prefix + "." + portKey).map(Integer::valueOf).orElse(defaultPort);
        var host = connectableHost(setting(prefix + ".host").orElse(DEFAULT_HOST));
        try {
            // URI's multi-argument constructor adds brackets to an IPv6 address, but rejects a host with underscores.
            return host.contains("_")
                    ? new URI(scheme + "://" + host + ":" + port + "/")
                    : new URI(scheme, null, host, port, "/", null, null);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** @throws ConfigurationException if a configuration file cannot be read */
    static Optional<String> setting(String key) {
        return configFiles().setting(key);
    }

    private static ConfigFiles configFiles() {
        return new ConfigFiles(Path.of(""), System.getenv());
    }

    /** Returns the group that the settings name. Without one, a command applies to a local instance of any group. */
    public static Optional<String> group() {
        return group(configFiles());
    }

    private static Optional<String> group(ConfigFiles files) {
        return files.setting(GROUP_KEY).filter(name -> !name.isBlank());
    }

    /** Returns whether an instance is known to use the database that the settings name, if they name one. */
    public static boolean hasSameDatabaseSettings(Listener.Instance instance) {
        return DatabaseLocation.of(configFiles()::setting)
                .matches(
                        instance.id(),
                        instance.leadership().path("databaseFingerprint").asText());
    }

    /**
     * An instance reads the configuration files in its working directory, but {@code incumbent run} ignores them. Fails
     * if such a file selects another group or database, because it is then unclear which election a command is for.
     */
    public static void requireIndependenceOfWorkingDirectory() {
        var withoutDirectory = new ConfigFiles(Path.of(ConfigFiles.NO_DIRECTORY), System.getenv());
        var group = group();
        if (group.isPresent() && !group.equals(group(withoutDirectory))) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    ("A file in the working directory selects group '%s', but 'incumbent run' ignores that file."
                                    + " Specify the group with --group, or the file with --config.")
                            .formatted(group.get()));
        }
        if (!DatabaseLocation.of(LocalInstance::setting).equals(DatabaseLocation.of(withoutDirectory::setting))) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "A file in the working directory selects a database, but 'incumbent run' ignores that file."
                            + " Specify the file with --config, or run the command in another directory.");
        }
    }

    /** Returns whether there is a {@code --config} file, or any setting for the connection to PostgreSQL. */
    public static boolean hasInstanceSettings() {
        return System.getProperty(ConfigOption.PROPERTY) != null
                || Stream.of("incumbent.database.url", "incumbent.database.username", "incumbent.database.password")
                        .anyMatch(key -> setting(key).isPresent());
    }

    /** What listens on the management port. */
    public enum ProbeResult {
        HEALTHY,
        UNHEALTHY,
        OBSERVER,
        NOTHING_OF_THIS_GROUP
    }

    public static ProbeResult probeHealth() throws IOException {
        var url = managementUrl().resolve("/q/health/group/instance");
        var http = new HttpConnector(HEALTH_CHECK_TIMEOUT, InstanceTls.forLocalInstance(url));
        HttpResult response;
        try {
            response = http.get(url);
            if (response.status() == HttpURLConnection.HTTP_NOT_FOUND) { // An observer has no such health group.
                return observerHealth(http.get(url.resolve("/q/health/live")));
            }
        } catch (IOException e) {
            // After NOTHING_OF_THIS_GROUP, the caller checks the heartbeat in PostgreSQL. An instance that has just
            // frozen would pass that check, so a timeout is reported as unhealthy.
            return HttpConnector.isTimeout(e) ? ProbeResult.UNHEALTHY : ProbeResult.NOTHING_OF_THIS_GROUP;
        }
        var health = Listener.healthData(response);
        if (health.isEmpty()) {
            return response.isAccessDenied() || response.isIncumbentProblem()
                    ? ProbeResult.UNHEALTHY
                    : ProbeResult.NOTHING_OF_THIS_GROUP;
        }
        if (isOfOtherGroup(health.get())) {
            return ProbeResult.NOTHING_OF_THIS_GROUP;
        }
        return response.status() == HttpURLConnection.HTTP_OK ? ProbeResult.HEALTHY : ProbeResult.UNHEALTHY;
    }

    private static ProbeResult observerHealth(HttpResult liveness) {
        var data = liveness.json().at("/checks/0/data");
        if (!data.has("observer")) {
            return ProbeResult.NOTHING_OF_THIS_GROUP;
        }
        // If the settings select another group than the observer's, they describe an instance on the same host.
        var otherGroup =
                group().filter(group -> !group.equals(data.path("group").asText()));
        return otherGroup.isPresent() ? ProbeResult.NOTHING_OF_THIS_GROUP : ProbeResult.OBSERVER;
    }

    /** Returns false if no group is set, because a container's health check lacks the instance's --group option. */
    private static boolean isOfOtherGroup(JsonNode health) {
        return group().filter(group -> !group.equals(health.path("group").asText()))
                .isPresent();
    }

    /** Replaces the wildcard address, which a client cannot connect to, with the loopback address. */
    private static String connectableHost(String host) throws UnknownHostException {
        var address = InetAddress.getByName(host);
        if (!address.isAnyLocalAddress()) {
            return host;
        }
        return address instanceof Inet6Address ? "::1" : "127.0.0.1";
    }
}
