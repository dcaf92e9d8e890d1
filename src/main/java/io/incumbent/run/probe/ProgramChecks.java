package io.incumbent.run.probe;

import io.incumbent.election.ProgramProbe;
import io.incumbent.election.ProgramProbe.Kind;
import io.incumbent.platform.network.ProbeClient;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Creates the checks for the options of {@code incumbent run}.
 *
 * @param probes Kubernetes probes in JSON
 */
public record ProgramChecks(
        Optional<String> healthCommand, Map<Kind, String> probes, CommandRunner commands, Vertx vertx)
        implements ProgramProbe {

    public interface CommandRunner {

        /** Runs a command in the program's environment, and returns the problem, if any. */
        Optional<String> run(List<String> command, String input, Duration timeout)
                throws IOException, InterruptedException;
    }

    /** A check is logged under the name of its option, because the value may contain a secret. */
    private record Named(String option, Callable<Optional<String>> check) implements Callable<Optional<String>> {

        @Override
        public Optional<String> call() throws Exception {
            return check.call();
        }

        @Override
        public String toString() {
            return option;
        }
    }

    @Override
    public Map<Kind, Callable<Optional<String>>> checks(Duration defaultTimeout) {
        var checks = new EnumMap<Kind, Callable<Optional<String>>>(Kind.class);
        healthCommand.ifPresent(command ->
                checks.put(Kind.LIVENESS, new Named("--health-cmd", () -> runInShell(command, defaultTimeout))));
        probes.forEach((kind, json) -> {
            var probe = ContainerProbe.parse(json);
            var check = check(probe.handler(), probe.timeout().orElse(defaultTimeout));
            checks.put(kind, new Named(ContainerProbe.optionName(kind), check));
        });
        return checks;
    }

    @Override
    public Map<Kind, Duration> initialDelays() {
        var delays = new EnumMap<Kind, Duration>(Kind.class);
        probes.forEach(
                (kind, json) -> delays.put(kind, ContainerProbe.parse(json).initialDelay()));
        return delays;
    }

    private Callable<Optional<String>> check(ContainerProbe.Handler handler, Duration timeout) {
        return switch (handler) {
            case ContainerProbe.Exec(var command) -> () -> commands.run(command, "", timeout);
            case ContainerProbe.HttpGet get -> new HttpGetCheck(new ProbeClient(vertx, timeout), get);
            case ContainerProbe.TcpSocket(var address) -> {
                var client = new ProbeClient(vertx, timeout);
                yield () -> client.await(client.connect(address).map(_ -> Optional.empty()));
            }
        };
    }

    /** As an argument, the command would be encoded in the host's locale, which may be unable to represent it. */
    private Optional<String> runInShell(String command, Duration timeout) throws IOException, InterruptedException {
        return commands.run(List.of("/bin/sh"), "eval '" + command.replace("'", "'\\''") + "' </dev/null\n", timeout);
    }
}
