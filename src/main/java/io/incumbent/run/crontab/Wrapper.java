package io.incumbent.run.crontab;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The syntax of a program that runs another one, such as {@code nice}.
 *
 * @param flags the options without a value
 * @param valued the options with a value
 * @param operands the number of arguments between the options and the other program
 */
record Wrapper(Set<String> flags, Set<String> valued, int operands) {

    private static final Wrapper PLAIN = of("", "", 0);

    private static final Map<String, Wrapper> BY_NAME = Map.ofEntries(
            Map.entry("exec", PLAIN),
            Map.entry("nohup", PLAIN),
            Map.entry("run-one", PLAIN),
            Map.entry("cronic", PLAIN),
            Map.entry("chronic", of("-e -v", "", 0)),
            Map.entry("time", of("-p -v -a", "-o -f", 0)),
            Map.entry("setsid", of("-f -w --fork --wait", "", 0)),
            Map.entry("env", of("- -i --ignore-environment", "-u -C --unset --chdir", 0)),
            Map.entry("nice", of("", "-n --adjustment", 0)),
            Map.entry("ionice", of("-t", "-c -n --class --classdata", 0)),
            Map.entry("stdbuf", of("", "-i -o -e", 0)),
            Map.entry("systemd-cat", of("", "-t -p", 0)),
            Map.entry("sudo", of("-E -H -i -n", "-u -g --user --group", 0)),
            Map.entry("runuser", of("", "-u -g", 0)),
            Map.entry("gosu", of("", "", 1)),
            Map.entry("taskset", of("-c", "", 1)),
            Map.entry("timeout", of("-v --foreground --preserve-status", "-k -s --kill-after --signal", 1)),
            Map.entry("flock", of("-n -x -e -s -o -F -xn -nx --nb --nonblock --verbose", "-w -E --wait --timeout", 1)));

    private static Wrapper of(String flags, String valued, int operands) {
        return new Wrapper(Set.of(flags.split(" ", -1)), Set.of(valued.split(" ", -1)), operands);
    }

    static Optional<Wrapper> named(String program) {
        return Optional.ofNullable(BY_NAME.get(program));
    }

    /** Returns the wrapped command. It is empty after an unknown option, whose value could pass for a program. */
    List<String> unwrap(List<String> arguments) {
        int index = 0;
        while (index < arguments.size() && arguments.get(index).startsWith("-")) {
            var option = arguments.get(index++);
            if (valued.contains(option)) {
                index++;
            } else if (!flags.contains(option) && !isComplete(option)) {
                return List.of();
            }
        }
        return arguments.subList(Math.min(index + operands, arguments.size()), arguments.size());
    }

    /** Recognizes {@code --}, {@code --signal=KILL}, {@code -19} and {@code -n19}. */
    private boolean isComplete(String option) {
        return option.matches("--|--[-a-z]+=.*|-\\d+") || (option.length() > 2 && valued.contains(option.substring(0, 2)));
    }
}
