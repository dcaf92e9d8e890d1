package io.incumbent.platform.probe;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.platform.network.ServerAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads a {@link ContainerProbe}. Errors never repeat a value, because a probe may contain a secret. */
final class ProbeParser {

    private static final String EXAMPLE = "Example: {\"httpGet\": {\"path\": \"/health\", \"port\": 3000}}";
    private static final int MAX_PORT = 65_535;
    private static final int MAX_SECONDS = 86_400;

    /** The fixes for the fields that Kubernetes has, but Incumbent does not. */
    private static final Map<String, String> ALTERNATIVES = Map.of(
            "grpc", "Use tcpSocket, or exec with a gRPC client.",
            "periodSeconds", "Set incumbent.application.health-interval instead.",
            "failureThreshold", "Set incumbent.application.health-failure-threshold instead.",
            "successThreshold", "Remove it, because one success is enough.",
            "terminationGracePeriodSeconds", "Use --stop-timeout instead.");

    private ProbeParser() {}

    static ContainerProbe parse(String json) {
        var probe = readJson(json);
        requireOnly(probe, "httpGet", "tcpSocket", "exec", "timeoutSeconds", "initialDelaySeconds");
        return new ContainerProbe(
                handler(probe),
                seconds(probe, "timeoutSeconds", 1),
                seconds(probe, "initialDelaySeconds", 0).orElse(Duration.ZERO));
    }

    private static Optional<Duration> seconds(JsonNode probe, String field, int min) {
        return probe.has(field)
                ? Optional.of(Duration.ofSeconds(number(probe, field, min, MAX_SECONDS)))
                : Optional.empty();
    }

    private static JsonNode readJson(String json) {
        try {
            return new ObjectMapper()
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(json);
        } catch (JsonProcessingException _) {
            throw new IllegalArgumentException("it must be JSON. " + EXAMPLE);
        }
    }

    private static ContainerProbe.Handler handler(JsonNode probe) {
        require(
                Stream.of("httpGet", "tcpSocket", "exec").filter(probe::has).count() == 1,
                "it must have exactly one of httpGet, tcpSocket and exec. " + EXAMPLE);
        if (probe.has("httpGet")) {
            return httpGet(probe.path("httpGet"));
        }
        if (probe.has("exec")) {
            return exec(probe.path("exec"));
        }
        requireOnly(probe.path("tcpSocket"), "host", "port");
        return new ContainerProbe.TcpSocket(address(probe.path("tcpSocket")));
    }

    private static ContainerProbe.HttpGet httpGet(JsonNode get) {
        requireOnly(get, "scheme", "host", "port", "path", "httpHeaders");
        var scheme = text(get, "scheme", "HTTP").toLowerCase(Locale.ROOT);
        require(scheme.matches("https?"), "scheme must be HTTP or HTTPS.");
        var path = text(get, "path", "/").replace("[", "%5B").replace("]", "%5D");
        var url = HttpGetProbe.parseUrl(scheme + "://" + address(get) + (path.startsWith("/") ? "" : "/") + path)
                .orElseThrow(() -> new IllegalArgumentException("path must be valid in a URL. " + EXAMPLE));
        require(
                !get.hasNonNull("httpHeaders") || get.path("httpHeaders").isArray(),
                "httpHeaders must be a list of names and values.");
        return new ContainerProbe.HttpGet(
                url,
                get.path("httpHeaders").valueStream().map(ProbeParser::header).toList());
    }

    private static Map.Entry<String, String> header(JsonNode header) {
        requireOnly(header, "name", "value");
        var name = text(header, "name", "");
        var value = text(header, "value", "").strip();
        require(
                name.matches("[\\w-]+") && value.matches("\\P{Cntrl}*"),
                "each of the httpHeaders must have a valid name, and a value without control characters.");
        return Map.entry(name, value);
    }

    private static ContainerProbe.Exec exec(JsonNode exec) {
        requireOnly(exec, "command");
        var command = exec.path("command");
        require(
                command.isArray()
                        && !command.path(0).asText().isBlank()
                        && command.valueStream().allMatch(JsonNode::isTextual),
                "command must be a list of strings, such as [\"redis-cli\", \"-e\", \"ping\"].");
        return new ContainerProbe.Exec(
                command.valueStream().map(JsonNode::asText).toList());
    }

    private static ServerAddress address(JsonNode handler) {
        var address = new ServerAddress(text(handler, "host", "localhost"), number(handler, "port", 1, MAX_PORT));
        // A valid address survives a round trip through a URL.
        var parsed = HttpGetProbe.parseUrl("http://" + address).flatMap(ServerAddress::of);
        require(parsed.equals(Optional.of(address)), "host must be a host name or an IP address.");
        return address;
    }

    private static String text(JsonNode object, String field, String fallback) {
        require(!object.hasNonNull(field) || object.path(field).isTextual(), field + " must be a string.");
        var text = object.path(field).asText("");
        return text.isEmpty() ? fallback : text;
    }

    private static int number(JsonNode object, String field, int min, int max) {
        var value = object.path(field);
        require(
                value.isInt() && value.asInt() >= min && value.asInt() <= max,
                field + " must be a number from " + min + " to " + max + ".");
        return value.asInt();
    }

    private static void requireOnly(JsonNode object, String... fields) {
        var otherwise = "The fields here are " + String.join(", ", fields) + ".";
        object.fieldNames()
                .forEachRemaining(name -> require(
                        List.of(fields).contains(name),
                        name + " is not supported. " + ALTERNATIVES.getOrDefault(name, otherwise)));
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
