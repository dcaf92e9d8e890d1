package io.incumbent.check;

import io.incumbent.check.Result.Status;
import io.incumbent.election.restart.LockedFile;
import io.incumbent.election.routing.RoutingConfig.Mode;
import io.incumbent.election.routing.RoutingSettings;
import io.incumbent.election.session.SocketFile;
import io.incumbent.election.wiring.InstanceConfig;
import io.incumbent.platform.logging.Causes;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Creates the checks of what an instance needs on its own host. They change nothing there. */
final class LocalChecks {

    private LocalChecks() {}

    /** Checks whether an instance could listen on {@code incumbent.application.socket}. */
    static Check socket(Path path) {
        var name = "socket";
        return new SingleCheck(name, Check.DEFAULT_TIMEOUT, () -> {
            try {
                SocketFile.validate(path);
                return Result.ok(name, "The path is usable. Whether another instance uses it is not checked.");
            } catch (ConfigurationException e) {
                return Result.ofText(name, Status.FAILED, Causes.message(e), "Choose another path.");
            }
        });
    }

    /** Checks the settings and the service account token that Kubernetes routing needs at startup. */
    static Check routing(RoutingSettings settings) {
        var name = "routing";
        return new SingleCheck(name, Check.DEFAULT_TIMEOUT, () -> {
            if (settings.mode() == Mode.READINESS
                    && settings.config().workloadSelector().isEmpty()) {
                return Result.skipped(name, "The instance does not use the Kubernetes API.");
            }
            try {
                settings.validate();
                return Result.ok(
                        name,
                        "The settings are complete. Access to the Kubernetes API and its permissions are not tested.");
            } catch (ConfigurationException e) {
                return Result.ofError(name, e, "See docs/operations/kubernetes.md#routing-modes.");
            }
        });
    }

    /** Checks whether an instance could use its runtime directory, without opening or locking anything in it. */
    static Check runtimeDirectory(InstanceConfig instance) {
        var name = "runtime-directory";
        var directory = instance.runtimeDirectory();
        return new SingleCheck(name, Check.DEFAULT_TIMEOUT, () -> {
            if (directory.isEmpty()) {
                return Result.skipped(name, "No runtime directory is configured.");
            }
            var problem = findDirectoryProblem(Path.of(directory.get()));
            if (problem.isEmpty()) {
                return Result.ok(
                        name, "The directory is local and writable. Whether another instance uses it is not checked.");
            }
            return Result.warning(
                    name,
                    problem.get() + ", so failover after a crash waits until the lease expires.",
                    "Set incumbent.instance.runtime-directory to a writable local directory. Ignore this if"
                            + " your service manager provides the directory when it starts the instance.");
        });
    }

    private static Optional<String> findDirectoryProblem(Path directory) {
        if (!Files.isDirectory(directory)) {
            return Optional.of(directory + " does not exist or is not a directory");
        }
        var file = directory.resolve("instance");
        // The instance writes to this file, and creates it first if it does not exist.
        boolean fileExists = Files.exists(file);
        var path = fileExists ? file : directory;
        try {
            var type = Files.getFileStore(path).type();
            if (!LockedFile.LOCAL_FILE_SYSTEMS.contains(type)) {
                return Optional.of(path + " is on a file system of type " + type + ", whose locks are not reliable");
            }
        } catch (IOException _) {
            return Optional.of("The file system of " + path + " is unknown");
        }
        boolean accessible =
                fileExists ? Files.isRegularFile(file) && Files.isReadable(file) : Files.isExecutable(directory);
        return accessible && Files.isWritable(path)
                ? Optional.empty()
                : Optional.of("This user cannot write to " + file);
    }
}
