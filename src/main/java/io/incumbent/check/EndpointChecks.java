package io.incumbent.check;

import io.incumbent.api.access.AccessConfig;
import io.incumbent.api.access.KeySetProbe;
import io.incumbent.check.Result.Status;
import io.incumbent.platform.auth.TokenLine;
import io.incumbent.platform.probe.Probe;
import io.incumbent.webhook.dispatch.delivery.TargetProbe;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Creates the checks of delivery targets, the application's health URL, and API authentication. */
final class EndpointChecks {

    private EndpointChecks() {}

    /** Checks the target whose URL is in the setting {@code key}. */
    static Check target(String name, String key, TargetProbe probe) {
        return new SingleCheck(name, () -> connect(name, key, probe));
    }

    private static Result connect(String name, String key, TargetProbe probe) {
        var target = probe.route().target();
        var proxy = probe.route().proxy();
        var problem = probe.connect();
        if (problem.isPresent()) {
            var fix = "Check " + key + (proxy.isPresent() ? ", the proxy settings" : "")
                    + " and that the target is running and reachable from this host.";
            return Result.ofText(name, Status.FAILED, target.name() + ": " + problem.get(), fix);
        }
        if (proxy.isPresent() && !target.secure()) {
            var caveat = "Only a request would show whether it can reach " + target.name() + ".";
            return Result.ok(name, "Connected to " + proxy.get() + ". " + caveat);
        }
        var via = proxy.isPresent() ? " via " + proxy.get() : "";
        var verified = target.secure() ? ", and verified its certificate" : "";
        return Result.ok(name, "Connected to " + target.name() + via + verified + ".");
    }

    static Check application(Probe probe) {
        var name = "application";
        return new SingleCheck(name, () -> switch (probe.run()) {
            case Probe.Passed _ -> Result.ok(name, "The application at " + probe + " is healthy.");
            case Probe.Failed failed ->
                Result.failed(
                        name,
                        "The application at " + probe + " is unhealthy: " + failed.problem() + ".",
                        "Start the application, or correct incumbent.application.health-url. The instance is not"
                                + " elected until the URL responds with a 2xx status. Under 'incumbent run', expect"
                                + " this failure wherever the program is not running.");
        });
    }

    static List<Check> access(AccessConfig config) {
        var checks = new ArrayList<Check>();
        config.viewersFile().ifPresent(file -> checks.add(tokenFile("access.viewers-file", file)));
        config.workersFile().ifPresent(file -> checks.add(tokenFile("access.workers-file", file)));
        config.operatorsFile().ifPresent(file -> checks.add(tokenFile("access.operators-file", file)));
        config.keys().ifPresent(location -> checks.add(new SingleCheck("access.keys", () -> keySet(location, config))));
        return checks.isEmpty()
                ? List.of(SingleCheck.skipped("access", "No token file or key set is configured."))
                : checks;
    }

    /** An invalid token file has already been reported, because it prevents startup. */
    private static Check tokenFile(String name, Path file) {
        return new SingleCheck(name, () -> {
            int tokens = TokenLine.readAll(file).size();
            return Result.ok(name, "%s is valid (tokens: %d).".formatted(file, tokens));
        });
    }

    private static Result keySet(String location, AccessConfig config) {
        var name = "access.keys";
        var fix = "Set incumbent.access.keys to the provider's jwks_uri, and check that this host can reach it.";
        try {
            int keys = KeySetProbe.countKeys(location, config);
            return keys > 0
                    ? Result.ok(name, "Loaded the key set (keys: " + keys + ").")
                    : Result.failed(name, "The key set contains no usable keys.", fix);
        } catch (IOException e) {
            return Result.ofError(name, e, fix);
        }
    }
}
