package io.incumbent.documentation;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks that the links, commands, keys, files and classes mentioned in a document exist. Each method returns the
 * invalid references.
 */
final class DocumentCheck {

    private static final Pattern MAKE_COMMAND = Pattern.compile("\\bmake ([a-z][a-z-]*)");
    private static final Pattern VARIABLE_ASSIGNMENT = Pattern.compile("^(?:make [a-z-]+ )?([A-Z][A-Z_]*)=.*");
    /** Matches dotted names that start with {@code incumbent}. Names with an underscore are database objects. */
    private static final Pattern DOTTED_NAME =
            Pattern.compile("(?<![\\w.:/])incumbent(?:\\.[a-z0-9]+(?:-[a-z0-9]+)*)+(?!\\w)(?:\\.\\*)?");

    private static final Pattern ENVIRONMENT_VARIABLE = Pattern.compile("\\b(?:INCUMBENT|QUARKUS)_[A-Z_]+\\b");
    private static final Pattern HEADER = Pattern.compile("\\bIncumbent(?:-[A-Z][a-z]+)+\\b");
    private static final Pattern FILE_PATH = Pattern.compile(
            "(?:src|docs|deploy|scripts|examples|\\.mvn|\\.ci)(?:/[\\w.-]+)+|[\\w-]+\\.(?:md|sql|xml|yaml|properties)");
    private static final Pattern CLASS_NAME =
            Pattern.compile("[A-Z][A-Za-z0-9]*[a-z0-9](?:[.#][a-zA-Z]+(?:\\*|\\(\\))?)?");
    private static final Pattern TEST_OPTION = Pattern.compile("-Dtest=(.+)");

    private final Project project;
    private final Set<String> keys;

    DocumentCheck(Project project, Set<String> keys) {
        this.project = project;
        this.keys = keys;
    }

    Stream<String> brokenLinks(Document document) {
        return document.links().stream()
                .filter(link -> !link.startsWith("https://"))
                .filter(link -> !resolves(document, link));
    }

    static boolean resolves(Document from, String link) {
        var parts = link.split("#", 2);
        var target = from.path().resolveSibling(parts[0]).normalize();
        if (!parts[0].isEmpty() && !Files.exists(target)) {
            return false;
        }
        return parts.length == 1
                || (parts[0].isEmpty() ? from : Document.read(target)).anchors().contains(parts[1]);
    }

    /**
     * Returns the shell commands that use an unknown program, make target or file. Curl commands and examples are run
     * by other tests.
     */
    Stream<String> unknownCommands(Document document) {
        return document.commands().stream()
                .map(words -> words.stream()
                        .dropWhile(word -> ENVIRONMENT_VARIABLE.matcher(word).lookingAt())
                        .toList())
                .filter(words -> !switch (words.getFirst()) {
                    case "make" -> words.stream().skip(1).allMatch(this::isTargetOrVariable);
                    case "export" ->
                        words.stream().skip(1).allMatch(word -> ENVIRONMENT_VARIABLE
                                .matcher(word)
                                .lookingAt());
                    case "curl", "kubectl", "npm" -> true;
                    case "incumbent" -> words.size() == 1 || project.hasLiteral(words.get(1));
                    case "python3", "java", "go", "node" ->
                        words.stream().filter(word -> word.contains(".")).allMatch(project::hasFile);
                    case "helm" ->
                        words.stream().filter(word -> word.startsWith("helm/")).allMatch(project::hasFile);
                    case "docker", "psql" -> namedFiles(words).allMatch(project::hasFile);
                    case ".mvn/with-jdk" -> words.stream().allMatch(this::refersToExistingTests);
                    default -> false;
                })
                .map(words -> String.join(" ", words));
    }

    /** Returns the arguments of {@code -f} options, such as Dockerfiles, Compose files and SQL scripts. */
    private static Stream<String> namedFiles(List<String> words) {
        return IntStream.range(1, words.size())
                .filter(index -> words.get(index - 1).equals("-f"))
                .mapToObj(words::get);
    }

    private boolean isTargetOrVariable(String word) {
        var variable = VARIABLE_ASSIGNMENT.matcher(word);
        return variable.matches() ? project.hasVariable(variable.group(1)) : project.hasTarget(word);
    }

    private boolean refersToExistingTests(String option) {
        var tests = TEST_OPTION.matcher(option);
        return !tests.matches() || Stream.of(tests.group(1).split(",")).allMatch(project::hasClass);
    }

    Stream<String> unknownTargets(Document document) {
        var targets = document.inlineCode().stream()
                .flatMap(code -> findAll(MAKE_COMMAND, code))
                .map(make -> make.group(1))
                .filter(Predicate.not(project::hasTarget));
        var variables = document.inlineCode().stream()
                .flatMap(code -> findAll(VARIABLE_ASSIGNMENT, code))
                .map(assignment -> assignment.group(1))
                .filter(name -> !ENVIRONMENT_VARIABLE.matcher(name).matches())
                .filter(Predicate.not(project::hasVariable));
        return Stream.concat(targets, variables);
    }

    /** Returns the {@code incumbent.*} names that are not a known configuration key, metric or system property. */
    Stream<String> unknownKeys(Document document) {
        return findAll(DOTTED_NAME, document.text())
                .map(MatchResult::group)
                .filter(name -> !isKey(name) && !isKeyPrefix(name) && !project.hasLiteral(name));
    }

    private boolean isKey(String name) {
        return keys.contains(name)
                || keys.contains(name.replaceFirst("(?<=^incumbent\\.(schedules|sources)\\.)[^.]+", "*"));
    }

    private boolean isKeyPrefix(String name) {
        return name.endsWith(".*") && keys.stream().anyMatch(key -> key.startsWith(name.replace("*", "")));
    }

    Stream<String> unknownVariables(Document document) {
        return findAll(ENVIRONMENT_VARIABLE, document.text())
                .map(MatchResult::group)
                .filter(name -> keys.stream().map(DocumentCheck::toVariableName).noneMatch(name::equals)
                        && !project.hasLiteral(name)
                        && !isKey(name.toLowerCase(Locale.ROOT).replace('_', '.'))
                        && !project.hasLiteral(name.toLowerCase(Locale.ROOT).replace('_', '.')));
    }

    private static String toVariableName(String key) {
        return key.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
    }

    Stream<String> unknownHeaders(Document document) {
        return findAll(HEADER, document.text()).map(MatchResult::group).filter(Predicate.not(project::hasLiteral));
    }

    Stream<String> unknownFiles(Document document) {
        return document.inlineCode().stream()
                .filter(code -> FILE_PATH.matcher(code).matches())
                .filter(Predicate.not(project::hasFile));
    }

    Stream<String> unknownClasses(Document document) {
        return document.inlineCode().stream()
                .filter(code -> CLASS_NAME.matcher(code).matches())
                .filter(code -> !Set.of("Authorization", "Bearer").contains(code)) // These are HTTP terms.
                .filter(Predicate.not(project::hasClass));
    }

    static Stream<String> invalidJson(Document document) {
        return document.blocks("json").filter(Predicate.not(DocumentCheck::isJson));
    }

    private static boolean isJson(String text) {
        try {
            Json.decodeValue(text);
            return true;
        } catch (DecodeException _) {
            return false;
        }
    }

    private static Stream<MatchResult> findAll(Pattern pattern, String text) {
        return pattern.matcher(text).results();
    }
}
