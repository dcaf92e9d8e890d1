package io.incumbent.run.crontab;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Gives each job of a crontab a unique name. */
final class JobNames {

    private static final int HASH_LENGTH = 6;
    private static final long HASH_VALUES = Math.powExact((long) Character.MAX_RADIX, HASH_LENGTH);

    private final Map<String, Integer> lineByName = new HashMap<>();
    private final Map<String, Integer> occurrences = new HashMap<>();

    String assign(int number, Optional<String> annotated, JobLine line, Command command) throws LineException {
        var name = annotated.orElseGet(() -> defaultName(line, command));
        var other = lineByName.putIfAbsent(name, number);
        if (other != null) {
            throw new LineException("the job on line %d also has the name %s. Rename one of them.".formatted(other, name));
        }
        return name;
    }

    private String defaultName(JobLine line, Command command) {
        // The leading 1 that the sum adds pads the hash with zeros.
        var hash = Long.toString(HASH_VALUES + line.digest().below(HASH_VALUES), Character.MAX_RADIX);
        var name = ProgramName.of(command.text()) + "-" + hash.substring(1);
        int occurrence = occurrences.merge(name, 1, Integer::sum);
        return occurrence == 1 ? name : name + "-" + occurrence;
    }
}
