package io.incumbent.bench;

import static org.awaitility.Awaitility.await;

import io.incumbent.stores.Ports;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The servers that {@link ProxyBench} compares with. None logs requests or closes a connection during a run. */
final class ProxyBaselines {

    /**
     * The backend reads the body before it responds, as an application does. A proxy cannot reuse a connection on which
     * the response overtakes the body. The response is the one that {@link SignalLoad} counts as a success.
     */
    private static final String BACKEND = """
            global
                maxconn 1000
                nbthread 1
            frontend application
                mode http
                bind 127.0.0.1:%d
                timeout client 1h
                option http-buffer-request
                http-request return status 200 content-type application/json string '{"status":"accepted"}'
            """;

    /** HAProxy adds headers too, so that all proxies do comparable work. */
    private static final String HAPROXY = """
            global
                maxconn 1000
            listen application
                mode http
                bind 127.0.0.1:%d
                timeout connect 1s
                timeout client 30s
                timeout server 30s
                option forwardfor
                http-request set-header Incumbent-Term 1
                server backend 127.0.0.1:%d
            """;

    /** Caddy adds X-Forwarded-For by default. Its pool has room for more connections than the benchmark uses. */
    private static final String CADDY = """
            {
                admin off
                auto_https off
            }
            http://:%d {
                bind 127.0.0.1
                reverse_proxy 127.0.0.1:%d {
                    header_up Incumbent-Term 1
                    transport http {
                        compression off
                        keepalive 1h
                        keepalive_idle_conns_per_host 1000
                    }
                }
            }
            """;

    record Server(Process process, int port) {}

    private ProxyBaselines() {}

    /** Starts an HAProxy process that returns a fixed response. */
    static Server startBackend(ProcessGroup processes) throws IOException {
        int port = Ports.free();
        return start(processes, port, BACKEND.formatted(port), Program.HAPROXY.path(), "-db", "-f");
    }

    static Server startHaproxy(ProcessGroup processes, Server backend) throws IOException {
        int port = Ports.free();
        return start(processes, port, HAPROXY.formatted(port, backend.port()), Program.HAPROXY.path(), "-db", "-f");
    }

    static Server startCaddy(ProcessGroup processes, Server backend) throws IOException {
        int port = Ports.free();
        var configuration = CADDY.formatted(port, backend.port());
        return start(processes, port, configuration, Program.CADDY.path(), "run", "--adapter=caddyfile", "--config");
    }

    /** Appends the path of the configuration file to the arguments. */
    private static Server start(ProcessGroup processes, int port, String configuration, String... arguments)
            throws IOException {
        var directory = processes.directory();
        var command = new ArrayList<>(List.of(arguments));
        command.add(Files.writeString(directory.resolve(port + ".conf"), configuration)
                .toString());
        var log = directory.resolve(port + ".log");
        // Caddy would otherwise save its state in the user's home directory.
        var environment = Map.of("XDG_CONFIG_HOME", directory.toString(), "XDG_DATA_HOME", directory.toString());
        var process = processes.start(command, environment, log);
        await(command.getFirst() + " listens").until(() -> Ports.isInUse(port) || !process.isAlive());
        if (!process.isAlive()) {
            throw new IllegalStateException(command.getFirst() + " exited:\n" + Files.readString(log));
        }
        return new Server(process, port);
    }
}
