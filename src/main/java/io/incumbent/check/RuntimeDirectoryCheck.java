package io.incumbent.check;

import io.incumbent.election.restart.LockedFile;
import io.incumbent.election.wiring.InstanceConfig;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks whether an instance could use its runtime directory. It creates, opens and locks nothing. */
@Singleton
class RuntimeDirectoryCheck implements Check {

    private final Optional<String> directory;

    RuntimeDirectoryCheck(InstanceConfig instance) {
        this.directory = instance.runtimeDirectory();
    }

    @Override
    public String name() {
        return "runtime-directory";
    }

    @Override
    public void run(Consumer<Result> results) {
        results.accept(check());
    }

    private Result check() {
        if (directory.isEmpty()) {
            return Result.skipped(name(), "No runtime directory is configured.");
        }
        var problem = findProblem(Path.of(directory.get()));
        if (problem.isEmpty()) {
            return Result.ok(
                    name(), "The directory is local and writable. Whether another instance uses it is not checked.");
        }
        return Result.warning(
                name(),
                problem.get() + ", so failover after a crash waits until the lease expires.",
                "Set incumbent.instance.runtime-directory to a writable local directory. Ignore this if"
                        + " your service manager provides the directory when it starts the instance.");
    }

    private static Optional<String> findProblem(Path directory) {
        if (!Files.isDirectory(directory)) {
            return Optional.of(directory + " does not exist or is not a directory");
        }
        var file = directory.resolve("instance");
        boolean exists = Files.exists(file);
        var path = exists ? file : directory;
        try {
            var type = Files.getFileStore(path).type();
            if (!LockedFile.LOCAL_FILE_SYSTEMS.contains(type)) {
                return Optional.of(path + " is on a file system of type " + type + ", whose locks are not reliable");
            }
        } catch (IOException _) {
            return Optional.of("The file system of " + path + " is unknown");
        }
        boolean accessible =
                exists ? Files.isRegularFile(file) && Files.isReadable(file) : Files.isExecutable(directory);
        return accessible && Files.isWritable(path)
                ? Optional.empty()
                : Optional.of("This user cannot write to " + file);
    }
}
