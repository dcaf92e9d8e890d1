package io.incumbent.run.crontab;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.lang3.StringUtils;

/** Gives each job of a crontab a unique name. */
final class JobNames {

    private static final int HASH_LENGTH = 6;
    private static final long HASH_VALUES = Math.powExact((long) Character.MAX_RADIX, HASH_LENGTH);

    private final Map<String, Integer> lineByName = new HashMap<>();
    private final Map<String, Integer> occurrences = new HashMap<>();

    private Set<Integer> repeatedLines = Set.of();

    /** @param lines all lines of the file */
    void findRepetitions(List<String> lines) {
        repeatedLines = IntStream.rangeClosed(1, lines.size())
                .boxed()
                .collect(Collectors.groupingBy(number -> StringUtils.normalizeSpace(lines.get(number - 1))))
                .values()
                .stream()
                .filter(numbers -> numbers.size() > 1)
                .flatMap(List::stream)
                .collect(Collectors.toSet());
    }

    boolean isRepeated(int number) {
        return repeatedLines.contains(number);
    }

    /**
     * Identical lines differ in their variables. If they were only numbered, removing one would give its history and
     * its suspension to the next.
     *
     * @param variables a digest of the job's variables
     */
    String assign(int number, Optional<String> annotated, JobLine line, Command command, String variables)
            throws LineException {
        var digest = isRepeated(number) ? Digest.of(line.digest().hex(), variables) : line.digest();
        var name = annotated.orElseGet(() -> defaultName(digest, command));
        var other = lineByName.putIfAbsent(name, number);
        if (other != null) {
            throw new LineException(
                    "the job on line %d also has the name %s. Rename one of them.".formatted(other, name));
        }
        return name;
    }

    private String defaultName(Digest digest, Command command) {
        // The leading 1 that the sum adds pads the hash with zeros.
        var hash = Long.toString(HASH_VALUES + digest.below(HASH_VALUES), Character.MAX_RADIX);
        var name = ProgramName.of(command.text()) + "-" + hash.substring(1);
        int occurrence = occurrences.merge(name, 1, Integer::sum);
        return occurrence == 1 ? name : name + "-" + occurrence;
    }
}
