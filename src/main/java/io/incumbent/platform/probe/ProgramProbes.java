package io.incumbent.platform.probe;

import io.incumbent.platform.probe.Probe.Kind;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates the probes for the options of {@code incumbent run}.
 *
 * @param definitions Kubernetes probes in JSON
 */
public record ProgramProbes(
        Optional<String> healthCommand, Map<Kind, String> definitions, CommandRunner commands, Vertx vertx) {

    public interface CommandRunner {

        /** Runs a command in the program's environment. */
        Probe.Result run(List<String> command, String input, Duration timeout) throws InterruptedException;
    }

    /** A probe is logged under the name of its option, because the value may contain a secret. */
    private record NamedProbe(String name, Duration initialDelay, Probe probe) implements Probe {

        @Override
        public Result run() throws InterruptedException {
            return probe.run();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    public Map<Kind, Probe> create(Duration defaultTimeout) {
        var probes = new EnumMap<Kind, Probe>(Kind.class);
        healthCommand.ifPresent(command -> probes.put(
                Kind.LIVENESS, new NamedProbe("--health-cmd", Duration.ZERO, inShell(command, defaultTimeout))));
        definitions.forEach((kind, json) -> {
            var definition = ContainerProbe.parse(json);
            var probe = create(definition.handler(), definition.timeout().orElse(defaultTimeout));
            probes.put(kind, new NamedProbe(ContainerProbe.optionName(kind), definition.initialDelay(), probe));
        });
        return probes;
    }

    private Probe create(ContainerProbe.Handler handler, Duration timeout) {
        return switch (handler) {
            case ContainerProbe.Exec(var command) -> () -> commands.run(command, "", timeout);
            case ContainerProbe.HttpGet get -> new HttpGetProbe(new ProbeClient(vertx, timeout), get);
            case ContainerProbe.TcpSocket(var address) -> {
                var client = new ProbeClient(vertx, timeout);
                yield () -> client.checkTcp(address);
            }
        };
    }

    /** Passes the command on standard input, because the host's locale may be unable to encode it as an argument. */
    private Probe inShell(String command, Duration timeout) {
        var script = "eval '" + command.replace("'", "'\\''") + "' </dev/null\n";
        return () -> commands.run(List.of("/bin/sh"), script, timeout);
    }
}
