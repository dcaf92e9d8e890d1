package io.incumbent.platform.probe;

import io.incumbent.platform.network.ServerAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * What a Kubernetes probe checks. The settings of {@code incumbent.application} determine how often it runs.
 *
 * @param timeout the probe's own time limit, if it has one
 */
public record ContainerProbe(Handler handler, Optional<Duration> timeout, Duration initialDelay) {

    public sealed interface Handler {}

    public record HttpGet(URI url, List<Map.Entry<String, String>> headers) implements Handler {}

    public record TcpSocket(ServerAddress address) implements Handler {}

    public record Exec(List<String> command) implements Handler {}

    /** @throws IllegalArgumentException with the cause and the fix, if the probe is invalid or not supported */
    public static ContainerProbe parse(String json) {
        return ProbeParser.parse(json);
    }

    /** Returns the command-line option that specifies a probe. */
    public static String optionName(Probe.Kind kind) {
        return "--" + kind.name().toLowerCase(Locale.ROOT) + "-probe";
    }
}
