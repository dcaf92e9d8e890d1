package io.incumbent.run.supervisor;

import io.incumbent.platform.os.Account;
import io.incumbent.platform.os.Descriptors;
import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.os.OpenFileLimit;
import io.incumbent.platform.os.PosixSpawn;
import io.incumbent.platform.os.PosixSpawn.OpenFile;
import io.incumbent.run.process.InheritedFiles;
import io.incumbent.run.process.Launch;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Objects;
import java.util.OptionalInt;

/** Starts the program from the supervisor, with the descriptors and limits that the {@link Launch} specifies. */
final class Spawn {

    private static final int STDERR_FILENO = 2;

    private Spawn() {}

    /**
     * Starts the program and returns its process ID, or empty if the deadline has passed. This lowers the supervisor's
     * own limit on open files and changes its working directory, both of which the program inherits. The
     * calling thread keeps the credentials of any user that the launch names.
     */
    static OptionalInt start(Launch launch, long deadline) throws IOException {
        for (var name : Objects.requireNonNull(new File("/proc/self/fd").list())) {
            int descriptor = Integer.parseInt(name);
            if (descriptor > STDERR_FILENO) {
                var _ = Descriptors.closeOnExec(descriptor); // Fails for the listing's own, already closed descriptor.
            }
        }
        var files = new ArrayList<OpenFile>();
        for (var link : launch.inheritedFiles()) {
            int descriptor = Integer.parseInt(new File(link).getName());
            if (descriptor < launch.openFileLimit()) { // A descriptor above the limit cannot be opened.
                files.add(new OpenFile(descriptor, link, InheritedFiles.openFlags(Path.of(link))));
            }
        }
        launch.user().ifPresent(Spawn::switchTo);
        launch.directory().path().ifPresent(Descriptors::changeDirectory);
        OpenFileLimit.setSoft(launch.openFileLimit());
        return new PosixSpawn(launch.file(), launch.arguments(), launch.environment(), files, launch.signals())
                .start(() -> Kernel.now() < deadline);
    }

    private static void switchTo(Account user) {
        // The streams are pipes that root has created. Without this, the job could not open /dev/stdin or /dev/stderr.
        var _ = new File("/proc/self/fd/0").setReadable(true, /* ownerOnly= */ false);
        var _ = new File("/proc/self/fd/1").setWritable(true, /* ownerOnly= */ false);
        user.assumeOnThisThread();
    }
}
