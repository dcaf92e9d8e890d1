package io.incumbent.documentation;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that the links, targets, keys, files and classes mentioned in a document exist. Each method returns the
 * invalid references.
 */
final class DocumentCheck {

    /** Captures the targets and variable assignments of a make command. */
    private static final Pattern MAKE_COMMAND = Pattern.compile("\\bmake((?: +(?:[a-z][a-z-]*|[A-Z_]+=\\S*))+)");

    /** Matches dotted names that start with {@code incumbent}. Names with an underscore are database objects. */
    private static final Pattern DOTTED_NAME =
            Pattern.compile("(?<![\\w.:/])incumbent(?:\\.[a-z0-9]+(?:-[a-z0-9]+)*)+(?!\\w)(?:\\.\\*)?");

    private static final Pattern ENVIRONMENT_VARIABLE = Pattern.compile("\\b(?:INCUMBENT|QUARKUS)_[A-Z_]+\\b");
    private static final Pattern HEADER = Pattern.compile("\\bIncumbent(?:-[A-Z][a-z]+)+\\b");
    private static final Pattern FILE_PATH =
            Pattern.compile("(?<!\\S)(?:src|docs|deploy|helm|scripts|examples|\\.mvn|\\.ci)(?:/[\\w.-]+)+(?!\\S)");
    private static final Pattern CLASS_NAME =
            Pattern.compile("[A-Z][A-Za-z0-9]*[a-z0-9](?:[.#][a-zA-Z]+(?:\\*|\\(\\))?)?");

    /** The template and the values that a parent chart uses, which look like configuration keys. */
    private static final Set<String> SUBCHART_NAMES =
            Set.of("incumbent.workload", "incumbent.enabled", "incumbent.strategy.type");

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

    Stream<String> unknownTargets(Document document) {
        return findInCode(MAKE_COMMAND, document)
                .flatMap(make -> Stream.of(make.group(1).strip().split(" +")))
                .filter(Predicate.not(this::isTargetOrVariable));
    }

    private boolean isTargetOrVariable(String word) {
        if (word.matches("SUITE=[a-z-]+")) {
            return project.hasSuite(word.substring("SUITE=".length()));
        }
        return word.contains("=") ? project.hasVariable(word.split("=", 2)[0]) : project.hasTarget(word);
    }

    /** Returns the {@code incumbent.*} names that are not a known configuration key, metric or system property. */
    Stream<String> unknownKeys(Document document) {
        return findAll(DOTTED_NAME, document.text())
                .map(MatchResult::group)
                .filter(name -> !SUBCHART_NAMES.contains(name))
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
        return findInCode(FILE_PATH, document).map(MatchResult::group).filter(file -> !Files.exists(Path.of(file)));
    }

    Stream<String> unknownClasses(Document document) {
        return document.inlineCode().stream()
                .filter(code -> CLASS_NAME.matcher(code).matches())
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

    private static Stream<MatchResult> findInCode(Pattern pattern, Document document) {
        return Stream.concat(document.inlineCode().stream(), document.blocks("sh"))
                .flatMap(code -> findAll(pattern, code));
    }

    private static Stream<MatchResult> findAll(Pattern pattern, String text) {
        return pattern.matcher(text).results();
    }
}
