package io.incumbent.run.crontab;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads the variables that Debian's cron gets from pam_env, which parses its files differently than a shell does. */
final class PamEnvironment {

    private static final List<String> FILES = List.of("environment", "default/locale");

    /** A {@code #} starts a comment even within quotes. */
    private static final Pattern ASSIGNMENT = Pattern.compile("[ \\t]*(?:export )?(\\w+)=([^#\\x00]*)");

    private static final Pattern QUOTED = Pattern.compile("[\"'](.*?)[\"']?");

    private PamEnvironment() {}

    static Map<String, String> read(Path etc) {
        var variables = new HashMap<String, String>();
        for (var file : FILES) {
            textOf(etc.resolve(file)).replace("\\\n", "").lines().forEach(line -> {
                var assignment = ASSIGNMENT.matcher(line);
                if (assignment.lookingAt()) {
                    var quoted = QUOTED.matcher(assignment.group(2));
                    variables.put(assignment.group(1), quoted.matches() ? quoted.group(1) : assignment.group(2));
                }
            });
        }
        return Map.copyOf(variables);
    }

    private static String textOf(Path file) {
        try {
            return Files.isRegularFile(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        } catch (IOException _) {
            return ""; // Like PAM, run the jobs without an unreadable file.
        }
    }
}
