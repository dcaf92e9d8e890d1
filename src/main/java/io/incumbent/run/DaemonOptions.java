package io.incumbent.run;

import io.incumbent.run.lifecycle.ExitZero;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The options that apply only to a long-running program.
 *
 * @param healthCommand the shell command that checks the program
 */
public record DaemonOptions(ExitZero exitZero, Optional<String> healthCommand) {

    public static final DaemonOptions DEFAULT = new DaemonOptions(ExitZero.UNSPECIFIED, Optional.empty());

    String encode() {
        return exitZero + healthCommand.map(command -> " " + command).orElse("");
    }

    static DaemonOptions decode(String text) {
        var fields = text.split(" ", 2);
        return new DaemonOptions(
                ExitZero.valueOf(fields[0]), Stream.of(fields).skip(1).findFirst());
    }
}
