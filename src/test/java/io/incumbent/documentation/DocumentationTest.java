package io.incumbent.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that the documentation contains no broken links or unknown names. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DocumentationTest {

    private static final Pattern SOURCE_FILE_PATH = Pattern.compile("(?:[a-z]+/)+[A-Z]\\w+");
    private static final Pattern PROBLEM_TYPE_ROW =
            Pattern.compile("^\\| (`[a-z`, -]+`) \\| \\d{3} \\|", Pattern.MULTILINE);

    private final Project project = new Project();
    private final DocumentCheck check;

    DocumentationTest() throws Exception {
        var keys = new HashSet<>(ConfigurationKeys.withDefaults().keySet());
        check = new DocumentCheck(project, keys);
    }

    @Test
    void linksResolve() {
        assertNoViolations(document -> check.brokenLinks(document));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CHANGELOG.md",
                "SECURITY.md",
                "helm/incumbent/README.md",
                "clients/go/README.md",
                "clients/java/README.md",
                "clients/python/README.md"
            })
    void linksOutsideManualResolve(Path file) {
        assertThat(check.brokenLinks(Document.read(file))).isEmpty();
    }

    @Test
    void indexLinksToEveryPage() {
        var index = Document.read(Path.of("docs/README.md"));
        var pages = Document.all().stream()
                .map(Document::path)
                .filter(path -> path.startsWith("docs") && !path.equals(index.path()))
                .map(path -> Path.of("docs").relativize(path).toString())
                .toList();

        assertThat(index.links()).containsAll(pages);
    }

    @Test
    void makeTargetsAndFilesExist() {
        assertNoViolations(document -> check.unknownFiles(document));
        assertNoViolations(document -> check.unknownTargets(document));
    }

    @Test
    void keysVariablesAndHeadersExist() {
        assertNoViolations(document -> check.unknownKeys(document));
        assertNoViolations(document -> check.unknownVariables(document));
        assertNoViolations(document -> check.unknownHeaders(document));
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONTRIBUTING.md", "ARCHITECTURE.md", "docs/maintaining.md"})
    void classesInContributorGuidesExist(Path guide) {
        assertThat(check.unknownClasses(Document.read(guide))).isEmpty();
    }

    @Test
    void sourceFilesInArchitectureGuideExist() {
        var sourceFiles = Document.read(Path.of("ARCHITECTURE.md")).inlineCode().stream()
                .filter(code -> SOURCE_FILE_PATH.matcher(code).matches())
                .toList();

        assertThat(sourceFiles)
                .isNotEmpty()
                .allMatch(name -> Path.of("src/main/java/io/incumbent", name + ".java")
                        .toFile()
                        .exists());
    }

    @Test
    void jsonExamplesAreValid() {
        assertNoViolations(DocumentCheck::invalidJson);
    }

    @Test
    void problemTypesExist() {
        var names = PROBLEM_TYPE_ROW
                .matcher(Document.read(Path.of("docs/reference/http.md")).text())
                .results()
                .flatMap(row -> Stream.of(row.group(1).split(",")))
                .map(name -> name.replace("`", "").strip())
                .toList();

        assertThat(names).hasSizeGreaterThan(10).allMatch(project::hasLiteral);
    }

    private static void assertNoViolations(Function<Document, Stream<String>> check) {
        assertThat(Document.all().stream()
                        .flatMap(
                                document -> check.apply(document).map(violation -> document.path() + ": " + violation)))
                .isEmpty();
    }
}
