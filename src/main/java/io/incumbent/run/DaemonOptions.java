package io.incumbent.run;

import io.incumbent.platform.probe.Probe;
import io.incumbent.run.lifecycle.ExitZero;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The options that apply only to a long-running program.
 *
 * @param healthCommand the shell command that checks the program
 * @param probes Kubernetes probes in JSON
 */
public record DaemonOptions(ExitZero exitZero, Optional<String> healthCommand, Map<Probe.Kind, String> probes) {

    public static final DaemonOptions DEFAULT = new DaemonOptions(ExitZero.UNSPECIFIED, Optional.empty(), Map.of());

    /** No command-line argument can contain this character. */
    private static final String SEPARATOR = "\0";

    String encode() {
        var fields = new ArrayList<>(List.of(exitZero.name(), healthCommand.orElse("")));
        probes.forEach((kind, json) -> fields.addAll(List.of(kind.name(), json)));
        return String.join(SEPARATOR, fields);
    }

    static DaemonOptions decode(String text) {
        var fields = text.split(SEPARATOR, -1);
        var probes = new EnumMap<Probe.Kind, String>(Probe.Kind.class);
        for (int i = 2; i < fields.length; i += 2) {
            probes.put(Probe.Kind.valueOf(fields[i]), fields[i + 1]);
        }
        return new DaemonOptions(
                ExitZero.valueOf(fields[0]), Optional.of(fields[1]).filter(command -> !command.isEmpty()), probes);
    }
}
