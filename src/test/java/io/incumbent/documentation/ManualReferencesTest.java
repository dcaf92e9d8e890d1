package io.incumbent.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that messages, alerts, the chart, the web UI and other files refer only to existing parts of the manual. */
class ManualReferencesTest {

    private static final Path RUNBOOKS = Path.of("docs/runbooks.md");
    private static final Path SERVED_RUNBOOKS = Path.of("src/main/resources/META-INF/runbooks.html");

    /** A page and an optional anchor, unless they are part of another project's URL. */
    private static final Pattern REFERENCE =
            Pattern.compile("(?:(?<!\\w[/-])docs|\\$\\{docs}|\\$version/docs)/([\\w/-]+\\.md(?:#[\\w-]+)?)");

    /** The status and the web UI derive the anchor of a runbook from the name of its alert. */
    private static final Pattern ALERT_NAME = Pattern.compile("\"(Incumbent[A-Z]\\w+)\"");

    private static final Pattern LOCAL_LINK = Pattern.compile("href=\"#([^\"]+)\"");
    private static final Set<String> BUILD_DIRECTORIES = Set.of("target", "build", "node_modules", "__pycache__");

    @ParameterizedTest
    @ValueSource(strings = {"src/main", "src/demo", "src/harness", "deploy", "helm", "clients", "examples", "scripts"})
    void referencedPagesAndSectionsExist(String directory) {
        var index = Document.read(Path.of("docs/README.md"));

        assertThat(findAll(REFERENCE, directory))
                .isNotEmpty()
                .filteredOn(reference -> !DocumentCheck.resolves(index, reference.text()))
                .isEmpty();
    }

    @Test
    void everyAlertInStatusHasRunbook() {
        var anchors = Document.read(RUNBOOKS).anchors();

        assertThat(findAll(ALERT_NAME, "src/main/java/io/incumbent/election/status", "src/main/web"))
                .isNotEmpty()
                .filteredOn(alert -> !anchors.contains(alert.text().toLowerCase(Locale.ROOT)))
                .isEmpty();
    }

    @Test
    void servedRunbooksHaveEverySectionThatIsLinked() {
        var linked = findAll(LOCAL_LINK, SERVED_RUNBOOKS.toString()).stream().map(Reference::text);

        assertThat(Project.read(SERVED_RUNBOOKS))
                .as("Run make web")
                .contains(Stream.concat(linked, Document.read(RUNBOOKS).anchors().stream())
                        .map("id=\"%s\""::formatted)
                        .toList());
    }

    private record Reference(Path file, String text) {}

    /** Returns the first group of each match in the given files and directories. */
    private static List<Reference> findAll(Pattern pattern, String... roots) {
        return Stream.of(roots)
                .flatMap(root -> Project.filesIn(Path.of(root)))
                .filter(file -> BUILD_DIRECTORIES.stream()
                        .noneMatch(name -> file.toString().contains("/" + name + "/")))
                .flatMap(
                        file -> pattern.matcher(read(file)).results().map(match -> new Reference(file, match.group(1))))
                .toList();
    }

    /** Reads a file that may be binary. */
    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
