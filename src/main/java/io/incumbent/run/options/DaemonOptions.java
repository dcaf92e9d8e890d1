package io.incumbent.run.options;

import io.incumbent.platform.probe.Probe;
import io.incumbent.run.lifecycle.ExitZero;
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
}
