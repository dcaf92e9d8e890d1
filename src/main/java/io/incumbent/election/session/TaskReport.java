package io.incumbent.election.session;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A TASK request, which declares a recurring task of the application or reports how it is doing. It affects only the
 * status, so it bypasses the {@link SessionMachine}.
 *
 * @param failing empty if the request only declares the task
 */
record TaskReport(String name, Optional<Boolean> failing) {

    private static final Pattern FORMAT =
            Pattern.compile("TASK (?<name>[A-Za-z0-9_.$-]{1,100})(?: (?<result>ok|failing))?\r?");

    static Optional<TaskReport> parse(String line) {
        var fields = FORMAT.matcher(line);
        if (!fields.matches()) {
            return Optional.empty();
        }
        var result = Optional.ofNullable(fields.group("result"));
        return Optional.of(new TaskReport(fields.group("name"), result.map("failing"::equals)));
    }
}
