package io.incumbent.targets;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Builds proxy configuration files. {@code FOLDER} is a placeholder for the proxy's working directory. */
final class ProxyConfiguration {

    private static final Path COMPOSE_CONFIG = Path.of("src/main/docker/haproxy.cfg");
    private static final Path DOCUMENTATION_PAGE = Path.of("docs/webhooks/load-balancers.md");
    private static final Path RECIPE_PAGE = Path.of("docs/webhooks/tradingview.md");
    private static final Pattern NGINX_BLOCK = Pattern.compile("```nginx\n(.*?)```", Pattern.DOTALL);
    private static final Pattern HAPROXY_ROUTE_TO_ALL_BLOCK =
            Pattern.compile("```haproxy\n(frontend clients\n.*?)```", Pattern.DOTALL);
    private static final Pattern HAPROXY_APPLICATION_BLOCK =
            Pattern.compile("```haproxy\n([^`]*listen application\n[^`]*)```");
    private static final Pattern FRONTEND = Pattern.compile("(?s)frontend clients\n.*?\n\n");
    private static final Pattern NGINX_SERVER_PAIR =
            Pattern.compile("server instance-1:8080 (.*;)\n *server instance-2:8080 \\1");
    private static final Pattern SERVER_LINE = Pattern.compile("(?m)^( *)server instance-\\d\\S*[: ].*\n");

    private static final String HAPROXY_FOR_TARGET = """
            global
                log stdout format raw local0 info
            defaults
                mode http
                log global
                log-format "client=%%cp status=%%ST"
                retries 1
                timeout connect 1s
                timeout client 30s
                timeout server 30s
                timeout http-keep-alive 100ms
            frontend deliveries
                bind 127.0.0.1:%d
                default_backend target
            backend target
                server one 127.0.0.1:%d
            """;

    private static final String NGINX_FOR_TARGET = """
            log_format client 'client=$remote_port status=$status';
            access_log FOLDER/log client;
            keepalive_requests 5;
            upstream target {
                server 127.0.0.1:%d;
                keepalive 16;
            }
            server {
                listen 127.0.0.1:%d;
                location / {
                    proxy_pass http://target;
                    proxy_http_version 1.1;
                    proxy_set_header Connection "";
                }
            }
            """;

    /** The outer nginx configuration, which keeps all files inside the working directory. */
    private static final String NGINX_TEMPLATE = """
            daemon off;
            master_process off;
            pid pid;
            error_log stderr;
            events {
                worker_connections 256;
            }
            http {
                client_body_temp_path body;
                proxy_temp_path proxy;
                fastcgi_temp_path fastcgi;
                uwsgi_temp_path uwsgi;
                scgi_temp_path scgi;
                        %s
            }
            """;

    private ProxyConfiguration() {}

    static String haproxyForTarget(int port, int target) {
        return HAPROXY_FOR_TARGET.formatted(port, target);
    }

    static String nginxForTarget(int port, int target) {
        return NGINX_TEMPLATE.formatted(NGINX_FOR_TARGET.formatted(target, port));
    }

    /** Returns the HAProxy configuration that compose.yaml uses, pointed at the given instances. */
    static String haproxyForInstances(int port, int healthPort, List<Integer> instances) throws IOException {
        return haproxy(Files.readString(COMPOSE_CONFIG), port, healthPort, instances);
    }

    /** Removes the time pressure from HAProxy's health checks. A check's connect timeout is at most its interval. */
    static String withSlowChecks(String haproxyConfiguration) {
        return haproxyConfiguration.replaceAll("\\b(timeout check|timeout connect|inter) \\d+m?s", "$1 2m");
    }

    /** Like {@link #haproxyForInstances}, but adds the documented backend that routes webhooks to all instances. */
    static String haproxyForStoringInstances(int port, int healthPort, List<Integer> instances) throws IOException {
        var documentedBlock = HAPROXY_ROUTE_TO_ALL_BLOCK.matcher(Files.readString(DOCUMENTATION_PAGE));
        if (!documentedBlock.find()) {
            throw new IllegalStateException("no HAProxy configuration with two backends in " + DOCUMENTATION_PAGE);
        }
        var baseConfig = FRONTEND.matcher(Files.readString(COMPOSE_CONFIG)).replaceFirst("");
        return haproxy(baseConfig, port, healthPort, instances) + "\n"
                + haproxy(documentedBlock.group(1), port, healthPort, instances);
    }

    /** Returns the documented configuration for the user's application. Only its addresses are replaced. */
    static String haproxyForApplication(int port, List<ReverseProxy.Replica> replicas) throws IOException {
        var documentedBlock = HAPROXY_APPLICATION_BLOCK.matcher(Files.readString(DOCUMENTATION_PAGE));
        if (!documentedBlock.find()) {
            throw new IllegalStateException("no HAProxy configuration for an application in " + DOCUMENTATION_PAGE);
        }
        var text = documentedBlock.group(1).replace("bind :80\n", "bind 127.0.0.1:" + port + "\n");
        for (int i = 0; i < replicas.size(); i++) {
            var replica = replicas.get(i);
            text = text.replace(
                    "web-%d:3000 port 8080".formatted(i + 1),
                    "127.0.0.1:%d port %d".formatted(replica.applicationPort(), replica.instancePort()));
        }
        return text;
    }

    private static String haproxy(String configuration, int port, int healthPort, List<Integer> instances) {
        var text = configuration
                .replace("bind :8080", "bind 127.0.0.1:" + port)
                .replace("bind :8404", "bind 127.0.0.1:" + healthPort)
                .replace("abns@instances", "abns@instances-" + port)
                .replace(" resolvers engine init-addr none", "");
        return withServers(
                text, n -> "server instance-%d 127.0.0.1:%d".formatted(n, instances.get(n)), instances.size());
    }

    /** Returns the nginx configuration from docs/webhooks/load-balancers.md, pointed at the given instances. */
    static String nginxForInstances(int port, List<Integer> instances) throws IOException {
        var matcher = NGINX_BLOCK.matcher(Files.readString(DOCUMENTATION_PAGE));
        if (!matcher.find()) {
            throw new IllegalStateException("no nginx configuration in " + DOCUMENTATION_PAGE);
        }
        var text = matcher.group(1).replace("listen 8080", "listen 127.0.0.1:" + port);
        var configuration = NGINX_SERVER_PAIR
                .matcher(text)
                .replaceAll(pair -> instances.stream()
                        .map(instance -> "server 127.0.0.1:%d %s".formatted(instance, pair.group(1)))
                        .collect(joining("\n")));
        return NGINX_TEMPLATE.formatted("access_log off;\n" + configuration);
    }

    static String haproxyForBufferingInstances(int port, List<Integer> instances) throws IOException {
        var baseConfig = Files.readString(COMPOSE_CONFIG);
        var frontend =
                FRONTEND.matcher(baseConfig).results().findFirst().orElseThrow().group();
        return baseConfig.substring(0, baseConfig.indexOf("resolvers engine"))
                + frontend.replace(":8080", "127.0.0.1:" + port).replace("backend leader", "backend buffered")
                + documentedBlock(DOCUMENTATION_PAGE, "backend buffered", instances)
                        .replace(" resolvers engine init-addr none", "");
    }

    static String nginxForBufferingInstances(int port, List<Integer> instances) throws IOException {
        return NGINX_TEMPLATE.formatted("access_log off;\n"
                + documentedBlock(RECIPE_PAGE, "upstream buffered", instances)
                        .replace("listen 8080", "listen 127.0.0.1:" + port));
    }

    /** Applies the directives that the recipe gives for alerts without an event ID. */
    static String withoutEventId(String configuration) throws IOException {
        var directive = Pattern.compile("`((proxy_read_timeout|timeout server) \\d+ms)`")
                .matcher(Files.readString(RECIPE_PAGE));
        var result = configuration;
        while (directive.find()) {
            result = result.replaceAll(directive.group(2) + " \\d+ms", directive.group(1));
        }
        return result;
    }

    /** Returns the code block that starts with the given text, pointed at two instances. */
    private static String documentedBlock(Path file, String start, List<Integer> instances) throws IOException {
        var page = Files.readString(file);
        int index = page.indexOf("\n" + start);
        return page.substring(index, page.indexOf("```", index))
                .replace("instance-1:8080", "127.0.0.1:" + instances.get(0))
                .replace("instance-2:8080", "127.0.0.1:" + instances.get(1));
    }

    private static String withServers(String text, IntFunction<String> server, int count) {
        var servers = IntStream.range(0, count).mapToObj(server).collect(joining("\n")) + "\n";
        var withPlaceholder = SERVER_LINE.matcher(text).replaceFirst("SERVERS\n");
        return SERVER_LINE.matcher(withPlaceholder).replaceAll("").replace("SERVERS\n", servers);
    }
}
