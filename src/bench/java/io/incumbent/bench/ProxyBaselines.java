package io.incumbent.bench;

import static org.awaitility.Awaitility.await;

import io.incumbent.stores.Ports;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/** The servers that {@link ProxyBench} compares with. Neither logs requests or closes a connection during a run. */
final class ProxyBaselines {

    /** The response is the one that {@link SignalLoad} counts as a success. */
    private static final String NGINX = """
            daemon off;
            master_process off;
            pid nginx.pid;
            events {}
            http {
                access_log off;
                keepalive_requests 1000000000;
                keepalive_timeout 1h;
                client_body_temp_path temp;
                proxy_temp_path temp;
                fastcgi_temp_path temp;
                uwsgi_temp_path temp;
                scgi_temp_path temp;
                server {
                    listen 127.0.0.1:%d;
                    return 200 '{"status":"accepted"}';
                }
            }
            """;

    /** HAProxy adds headers too, so that both proxies do comparable work. */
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

    record Server(Process process, int port) {}

    private ProxyBaselines() {}

    /** Starts nginx with a fixed response. */
    static Server startBackend(ProcessGroup processes) throws IOException {
        int port = Ports.free();
        var directory = processes.directory();
        var file = Files.writeString(directory.resolve("nginx.conf"), NGINX.formatted(port));
        var command = List.of(Program.NGINX.path(), "-e", "stderr", "-p", directory.toString(), "-c", file.toString());
        return start(processes, command, port);
    }

    static Server startHaproxy(ProcessGroup processes, Server backend) throws IOException {
        int port = Ports.free();
        var file = Files.writeString(
                processes.directory().resolve("haproxy.cfg"), HAPROXY.formatted(port, backend.port()));
        return start(processes, List.of(Program.HAPROXY.path(), "-db", "-f", file.toString()), port);
    }

    private static Server start(ProcessGroup processes, List<String> command, int port) throws IOException {
        var log = processes.directory().resolve(port + ".log");
        var process = processes.start(command, Map.of(), log);
        await(command.getFirst() + " listens").until(() -> Ports.isInUse(port) || !process.isAlive());
        if (!process.isAlive()) {
            throw new IllegalStateException(command.getFirst() + " exited:\n" + Files.readString(log));
        }
        return new Server(process, port);
    }
}
