package io.incumbent.packaging;

import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** A release artifact (an archive, an executable or an image) and the command lines that run it. */
sealed interface Artifact {

    String NOTICES = "THIRD-PARTY-NOTICES.txt";

    /** Returns the command line that runs {@code incumbent} with the given environment and arguments. */
    List<String> command(Map<String, String> environment, String... arguments);

    /**
     * Returns the command line that runs a program on the same host or in the same container as the running instance.
     */
    List<String> execCommand(Map<String, String> environment, String program, String... arguments);

    /** Returns the {@code incumbent} command, as {@link #execCommand} finds it. */
    String program();

    /** Returns a directory in which {@link #execCommand} can create and execute files. */
    String scratchDirectory(ProcessGroup processes);

    /** Returns a command line that cleans up any container left over from a failed test. */
    List<String> cleanupCommand();

    /** Returns the file with the third-party notices. In archives and images, the other licenses are next to it. */
    Path notices(ProcessGroup processes) throws IOException;

    /**
     * Creates an artifact from a file path or an image name.
     *
     * @param name the path of a {@code .tar.gz} archive or of an executable, or else the name of an image
     * @param processes the process group whose directory an archive is extracted into
     */
    static Artifact of(String name, ProcessGroup processes) throws IOException {
        if (name.endsWith(".tar.gz")) {
            var directory = Files.createDirectory(processes.directory().resolve("archive"));
            processes.run(
                    List.of("tar", "-xzf", name, "--strip-components=1", "-C", directory.toString()),
                    processes.directory().resolve("tar.log"),
                    120);
            return new Executable(directory.resolve("bin/incumbent"), directory.resolve(NOTICES));
        }
        if (Files.isRegularFile(Path.of(name))) {
            return new Executable(Path.of(name).toAbsolutePath(), Path.of(name + "-notices.txt"));
        }
        var engine = Objects.requireNonNull(System.getenv("ENGINE"), "ENGINE must name a container engine");
        return new Image(engine, name, "incumbent-smoke-" + UUID.randomUUID());
    }

    record Executable(Path file, Path noticesFile) implements Artifact {

        @Override
        public List<String> command(Map<String, String> environment, String... arguments) {
            return execCommand(environment, program(), arguments);
        }

        @Override
        public List<String> execCommand(Map<String, String> environment, String program, String... arguments) {
            var command = new ArrayList<>(List.of("env"));
            environment.forEach((name, value) -> command.add(name + "=" + value));
            command.add(program);
            command.addAll(List.of(arguments));
            return command;
        }

        @Override
        public String program() {
            return file.toString();
        }

        @Override
        public String scratchDirectory(ProcessGroup processes) {
            return processes.directory().toString();
        }

        /** No cleanup is needed, because the process group kills the executable. */
        @Override
        public List<String> cleanupCommand() {
            return List.of("true");
        }

        @Override
        public Path notices(ProcessGroup processes) {
            return noticesFile;
        }
    }

    /** A container image. It runs read-only and without capabilities, as the manual recommends. */
    record Image(String engine, String name, String container) implements Artifact {

        private static final String SCRATCH = "/scratch";

        @Override
        public List<String> command(Map<String, String> environment, String... arguments) {
            var command = new ArrayList<>(List.of(
                    engine,
                    "run",
                    "--rm",
                    "--name=" + container,
                    "--pull=never",
                    "--network=host",
                    "--read-only",
                    "--tmpfs=" + SCRATCH + ":exec,mode=1777",
                    "--cap-drop=ALL",
                    "--security-opt=no-new-privileges"));
            environment.forEach((variable, value) -> command.add("--env=" + variable + "=" + value));
            command.add(name);
            command.addAll(List.of(arguments));
            return command;
        }

        /** Like {@code kubectl exec}, this searches the image's PATH and inherits the container's environment. */
        @Override
        public List<String> execCommand(Map<String, String> environment, String program, String... arguments) {
            var command = new ArrayList<>(List.of(engine, "exec", container, program));
            command.addAll(List.of(arguments));
            return command;
        }

        @Override
        public String program() {
            return "incumbent";
        }

        @Override
        public String scratchDirectory(ProcessGroup processes) {
            return SCRATCH;
        }

        @Override
        public List<String> cleanupCommand() {
            return List.of(engine, "rm", "--force", container);
        }

        @Override
        public Path notices(ProcessGroup processes) throws IOException {
            var directory = processes.directory().resolve("licenses");
            var log = processes.directory().resolve("licenses.log");
            processes.run(List.of(engine, "create", "--name=" + container, "--pull=never", name), log, 120);
            try {
                processes.run(List.of(engine, "cp", container + ":/licenses", directory.toString()), log, 120);
            } finally {
                processes.run(cleanupCommand(), log, 120);
            }
            return directory.resolve(NOTICES);
        }

        /** Returns whether this is the image without a shell, which has nothing but Incumbent on its PATH. */
        boolean isMicro(ProcessGroup processes) throws IOException {
            var log = processes.directory().resolve("inspect.log");
            processes.run(List.of(engine, "image", "inspect", name), log, 120);
            return Files.readString(log).contains("\"PATH=/app\"");
        }
    }
}
