package io.incumbent.documentation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Looks up the classes, make targets and literals that the documentation refers to. */
final class Project {

    private static final Pattern TARGET = Pattern.compile("^([a-z-]+):", Pattern.MULTILINE);
    private static final Set<String> JDK_PACKAGES = Set.of("java.lang.", "java.util.", "java.time.");

    private final List<Path> files;
    private final String buildScripts;
    private final String sourceText;

    Project() {
        files = Stream.of("scripts", "src", "clients/java/client/src/main")
                .flatMap(directory -> filesIn(Path.of(directory)))
                .toList();
        buildScripts = files.stream()
                .filter(file -> file.startsWith("scripts"))
                .map(Project::read)
                .collect(Collectors.joining("\n", read(Path.of("Makefile")), ""));
        sourceText = files.stream()
                .filter(file -> !file.startsWith("scripts")
                        && file.toString().matches(".*\\.(java|properties)")
                        && !file.toString().contains("documentation"))
                .map(Project::read)
                .collect(Collectors.joining("\n", read(Path.of("pom.xml")), ""))
                .replaceAll("\n%\\w+\\.", "\n"); // Strip the profile prefix from configuration keys.
    }

    boolean hasTarget(String name) {
        return TARGET.matcher(buildScripts)
                .results()
                .anyMatch(target -> target.group(1).equals(name));
    }

    boolean hasSuite(String name) {
        return read(Path.of("scripts/test")).contains("\n    " + name + ")\n");
    }

    /** Returns whether the Makefile or one of its scripts uses a variable with this name. */
    boolean hasVariable(String name) {
        return buildScripts.contains(name + "=") || buildScripts.contains("$(" + name + ")");
    }

    /** Returns whether a class exists. The name may include a member after {@code .} or {@code #}. */
    boolean hasClass(String name) {
        var parts = name.replaceAll("[(*].*", "").split("[.#]", 2);
        return findSource(parts[0])
                .map(source -> parts.length == 1 || source.contains(parts[1]))
                .orElseGet(() -> JDK_PACKAGES.stream().anyMatch(prefix -> canLoadClass(prefix + parts[0])));
    }

    /** Returns whether the text appears as a string literal, a property key, or an element of the POM. */
    boolean hasLiteral(String text) {
        return sourceText.contains('"' + text + '"')
                || sourceText.contains("\n" + text + "=")
                || sourceText.contains('<' + text + '>');
    }

    private Optional<String> findSource(String simpleName) {
        return files.stream()
                .filter(file -> file.endsWith(simpleName + ".java"))
                .findFirst()
                .map(Project::read);
    }

    private static boolean canLoadClass(String name) {
        try {
            Class.forName(name);
            return true;
        } catch (ClassNotFoundException _) {
            return false;
        }
    }

    static Stream<Path> filesIn(Path directory) {
        try (var paths = Files.walk(directory)) {
            return paths.filter(Files::isRegularFile).toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
