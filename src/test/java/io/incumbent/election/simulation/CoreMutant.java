package io.incumbent.election.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A deliberate bug in a state machine, made by replacing one source fragment in a method body.
 *
 * @param file the path of a source file below {@code io/incumbent}, without the extension
 * @param original the fragment to replace, which must occur exactly once, ignoring whitespace and comments
 * @param violation identifies the violation that the simulation must report
 */
public record CoreMutant(String name, String file, String original, String mutated, String violation) {

    private static final Pattern LITERAL_OR_COMMENT =
            Pattern.compile("(?s)(\"{3}.*?\"{3}|\"(?:\\\\.|[^\"\\\\])*+\"|'\\\\?.')|//[^\n]*|/\\*.*?\\*/");

    /** Creates a mutant of a file below the {@code election} package. */
    CoreMutant(String name, String file, String original, String mutated, InvariantViolation.Invariant invariant) {
        this(name, "election/" + file, original, mutated, invariant.name());
    }

    /** Returns the unmodified source, without comments. */
    String source() throws IOException {
        return LITERAL_OR_COMMENT
                .matcher(Files.readString(Path.of("src/main/java/io/incumbent", file + ".java")))
                .replaceAll("$1 ");
    }

    /** Returns the position of the fragment in {@link #source}. */
    MatchResult locate() throws IOException {
        var pattern = original.replaceAll("\\s", "")
                .chars()
                .mapToObj(character -> Pattern.quote(Character.toString(character)))
                .collect(Collectors.joining("\\s*"));
        var matches = Pattern.compile(pattern).matcher(source()).results().toList();
        if (matches.size() != 1) {
            throw new IllegalArgumentException(
                    "Update the mutant '%s': its fragment occurs %d times in %s instead of once: %s"
                            .formatted(name, matches.size(), file, original));
        }
        return matches.getFirst();
    }

    @Override
    public String toString() {
        return name;
    }
}
