package io.incumbent.run.crontab;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Collects the errors and warnings of a crontab, and limits their number because they appear in the status. */
final class Problems {

    static final int MAX_ERRORS = 5;
    static final int MAX_WARNINGS = 20;

    private final Path file;
    private final List<String> errors = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Set<String> hostErrors = new HashSet<>();

    Problems(Path file) {
        this.file = file;
    }

    /** @throws CrontabException if there are more errors than are reported */
    void error(int line, String message) throws CrontabException {
        if (errors.size() == MAX_ERRORS) {
            throw new CrontabException(String.join("\n", errors) + "\n%s has more errors.".formatted(file));
        }
        errors.add(locate(line, message));
    }

    /** Reports something that the host lacks, only for the first job that needs it. */
    void hostError(int line, String message) throws CrontabException {
        if (hostErrors.add(message)) {
            error(line, message);
        }
    }

    void warn(int line, String message) {
        warnings.add(locate(line, message));
    }

    void warnAboutFile(String predicate) {
        warnings.add(file + " " + predicate);
    }

    /** @throws CrontabException if there is an error. Its message has one line for each. */
    List<String> warningsIfValid() throws CrontabException {
        if (!errors.isEmpty()) {
            throw new CrontabException(String.join("\n", errors));
        }
        if (warnings.size() <= MAX_WARNINGS) {
            return List.copyOf(warnings);
        }
        var first = new ArrayList<>(warnings.subList(0, MAX_WARNINGS));
        first.add("%s has more warnings, %d in total.".formatted(file, warnings.size()));
        return List.copyOf(first);
    }

    String locate(int line, String message) {
        return "%s, line %d: %s".formatted(file, line, message);
    }
}
