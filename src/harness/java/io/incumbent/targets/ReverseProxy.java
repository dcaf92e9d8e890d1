package io.incumbent.targets;

import io.incumbent.stores.LogTail;
import io.incumbent.stores.Ports;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** An HAProxy or nginx process in front of a delivery target or of Incumbent instances. */
public final class ReverseProxy implements AutoCloseable {

    /** The proxy software to run. */
    public enum Kind {
        HAPROXY,
        NGINX
    }

    /** The ports of one replica of an application and of its Incumbent instance. */
    public record Replica(int applicationPort, int instancePort) {}

    private static final Pattern CLIENT_PORT = Pattern.compile("\\bclient=(\\d+)\\b");

    private final int port;
    private final ProcessGroup processes;

    private ReverseProxy(Kind kind, String configuration, int port) throws IOException {
        this.port = port;
        program(kind); // Fail early if it is not installed, before cleanup is needed.
        processes = ProcessGroup.named("incumbent-router").open();
        try {
            var directory = processes.directory();
            Files.writeString(directory.resolve("conf"), configuration.replace("FOLDER", directory.toString()));
            var process = processes.start(command(kind, directory), Map.of(), logFile());
            TargetServer.awaitListening(process, port, logFile());
        } catch (IOException | RuntimeException e) {
            processes.close();
            throw e;
        }
    }

    /**
     * Starts a proxy in front of a target. It closes client connections early: nginx after 5 requests, and HAProxy
     * after 100 ms of inactivity.
     */
    public static ReverseProxy forTarget(Kind kind, int targetPort) throws IOException {
        int port = Ports.free();
        var configuration = switch (kind) {
            case HAPROXY -> ProxyConfiguration.haproxyForTarget(port, targetPort);
            case NGINX -> ProxyConfiguration.nginxForTarget(port, targetPort);
        };
        return new ReverseProxy(kind, configuration, port);
    }

    /** Starts a proxy in front of Incumbent instances, configured as in docs/webhooks/load-balancers.md. */
    public static ReverseProxy forInstances(Kind kind, List<Integer> instances) throws IOException {
        int port = Ports.free();
        var configuration = switch (kind) {
            case HAPROXY -> ProxyConfiguration.haproxyForInstances(port, Ports.free(), instances);
            case NGINX -> ProxyConfiguration.nginxForInstances(port, instances);
        };
        return new ReverseProxy(kind, configuration, port);
    }

    /**
     * Starts HAProxy as documented, but with slow health checks. Otherwise, a stall of one second would make HAProxy
     * close its connections to the leader.
     */
    public static ReverseProxy forStableLeader(int leaderPort) throws IOException {
        int port = Ports.free();
        var configuration = ProxyConfiguration.haproxyForInstances(port, Ports.free(), List.of(leaderPort));
        return new ReverseProxy(Kind.HAPROXY, ProxyConfiguration.withSlowChecks(configuration), port);
    }

    /** Starts HAProxy with the documented configuration that routes webhooks to all instances. */
    public static ReverseProxy forStoringInstances(List<Integer> instances) throws IOException {
        int port = Ports.free();
        return new ReverseProxy(
                Kind.HAPROXY, ProxyConfiguration.haproxyForStoringInstances(port, Ports.free(), instances), port);
    }

    /** Starts a proxy with the documented route to the outage buffers of two instances. */
    public static ReverseProxy forBufferingInstances(Kind kind, List<Integer> instances) throws IOException {
        int port = Ports.free();
        return new ReverseProxy(kind, routeToBuffers(kind, port, instances), port);
    }

    /** Like {@link #forBufferingInstances}, with the timeouts that the recipe requires without an event ID. */
    public static ReverseProxy forAlertsWithoutEventId(Kind kind, List<Integer> instances) throws IOException {
        int port = Ports.free();
        return new ReverseProxy(kind, ProxyConfiguration.withoutEventId(routeToBuffers(kind, port, instances)), port);
    }

    private static String routeToBuffers(Kind kind, int port, List<Integer> instances) throws IOException {
        return switch (kind) {
            case HAPROXY -> ProxyConfiguration.haproxyForBufferingInstances(port, instances);
            case NGINX -> ProxyConfiguration.nginxForBufferingInstances(port, instances);
        };
    }

    /** Starts HAProxy with the documented configuration that routes to the leader's application. */
    public static ReverseProxy forApplication(List<Replica> replicas) throws IOException {
        int port = Ports.free();
        return new ReverseProxy(Kind.HAPROXY, ProxyConfiguration.haproxyForApplication(port, replicas), port);
    }

    public int port() {
        return port;
    }

    /**
     * Returns the client ports of the connections that carried requests. Works only for a proxy in front of a target.
     */
    public Set<Integer> clientPorts() throws IOException {
        return CLIENT_PORT
                .matcher(Files.readString(logFile()))
                .results()
                .map(match -> Integer.valueOf(match.group(1)))
                .collect(Collectors.toSet());
    }

    /** Returns the last lines of the proxy's log. */
    public String logTail() {
        return LogTail.of(logFile(), 20);
    }

    /** Returns a command that runs the proxy as a single process, so that killing it leaves no workers behind. */
    private static List<String> command(Kind kind, Path directory) {
        var file = directory.resolve("conf").toString();
        return switch (kind) {
            case HAPROXY -> List.of(program(kind), "-db", "-f", file);
            case NGINX -> List.of(program(kind), "-e", "stderr", "-p", directory.toString(), "-c", file);
        };
    }

    private static String program(Kind kind) {
        return switch (kind) {
            case HAPROXY -> Program.HAPROXY.path();
            case NGINX -> Program.NGINX.path();
        };
    }

    private Path logFile() {
        return processes.directory().resolve("log");
    }

    @Override
    public void close() {
        try {
            processes.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
