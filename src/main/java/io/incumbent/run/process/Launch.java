package io.incumbent.run.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import io.incumbent.platform.os.Account;
import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.os.SignalState;
import io.incumbent.platform.os.StartupMemory;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Everything that is needed to start the program. The strings hold raw bytes, one per character, because Java would
 * otherwise decode them with the host's locale and could corrupt them.
 *
 * @param file the path of the executable
 * @param user the user to switch to, which requires a directory
 * @param arguments the arguments, starting with the program name
 * @param environment the environment variables, each in the form {@code NAME=value}
 * @param inheritedFiles the open files to pass on, each in the form {@code /proc/<pid>/fd/<number>}
 * @param signals the OS signals that the program starts out ignoring or blocking
 */
public record Launch(
        String file,
        ProgramDirectory directory,
        Optional<Account> user,
        List<String> arguments,
        List<String> environment,
        List<String> inheritedFiles,
        long openFileLimit,
        SignalState signals) {

    /**
     * Resolves the command and builds the program's environment.
     *
     * @param variables the variables to add to the environment of this process
     * @throws CommandLineException if the program, its directory or its interpreter is missing or not executable
     */
    public static Launch of(List<String> command, Map<String, String> variables, boolean passSettings) {
        var rules = ProgramEnvironment.ofThisProcess(passSettings);
        var environment = new ArrayList<String>();
        for (var variable : StartupMemory.variables(ISO_8859_1)) {
            rules.translate(variable).ifPresent(environment::add);
        }
        var path =
                environment.stream().filter(entry -> entry.startsWith("PATH=")).findFirst();
        var directory = ProgramDirectory.capture(command.getFirst());
        var file =
                ProgramFile.find(command.getFirst(), path.map(entry -> entry.substring("PATH=".length())), directory);
        directory.path().ifPresent(name -> {
            environment.removeIf(entry -> entry.startsWith("PWD="));
            environment.add("PWD=" + name);
        });
        environment.removeIf(entry -> variables.containsKey(entry.split("=", 2)[0]));
        variables.forEach((name, value) -> environment.add(name + "=" + value));
        var files = InheritedFiles.all();
        var inherited = InheritedState.capture();
        return new Launch(
                file,
                directory,
                Optional.empty(),
                command,
                environment,
                files,
                inherited.openFileLimit(),
                inherited.signals());
    }

    public void write(DataOutputStream out) throws IOException {
        // Each list is written as its length in bytes, followed by its NUL-terminated strings.
        // The directory and the user are optional, also because a running instance of 0.1.0 may start a supervisor from
        // a newer jar.
        var paths = new ArrayList<>(List.of(file));
        directory.path().ifPresent(paths::add);
        user.ifPresent(account -> {
            paths.addAll(List.of(account.name(), Integer.toString(account.uid()), Integer.toString(account.gid())));
            account.groups().forEach(group -> paths.add(group.toString()));
        });
        for (var list : List.of(paths, arguments, environment, inheritedFiles)) {
            var bytes =
                    list.stream().map(value -> value + "\0").collect(joining()).getBytes(ISO_8859_1);
            out.writeInt(bytes.length);
            out.write(bytes);
        }
        out.writeLong(openFileLimit);
        out.writeLong(signals.ignored());
        out.writeLong(signals.blocked());
    }

    public static Launch read(DataInputStream in) throws IOException {
        var paths = readList(in);
        return new Launch(
                paths.getFirst(),
                new ProgramDirectory(paths.stream().skip(1).findFirst()),
                readUser(paths.stream().skip(2).toList()),
                readList(in),
                readList(in),
                readList(in),
                in.readLong(),
                new SignalState(in.readLong(), in.readLong()));
    }

    private static Optional<Account> readUser(List<String> fields) {
        if (fields.isEmpty()) {
            return Optional.empty();
        }
        var ids = fields.stream().skip(1).map(Integer::valueOf).toList();
        return Optional.of(
                new Account(fields.getFirst(), ids.get(0), ids.get(1), ids.subList(2, ids.size()), /* home= */ ""));
    }

    private static List<String> readList(DataInputStream in) throws IOException {
        var bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return Kernel.splitNulTerminated(new String(bytes, ISO_8859_1));
    }
}
