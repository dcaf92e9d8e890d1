package io.incumbent.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.Parameterizable;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.ElementFilter;
import javax.tools.ToolProvider;

/**
 * Lists the public API of the Java client and its framework modules. It reads their sources with the compiler, because
 * the modules have their own build. A type whose Javadoc says that it is "for framework modules" is internal.
 */
final class JavaClientEntries {

    private static final Pattern INTERNAL = Pattern.compile("for\\s+framework\\s+modules");

    private final Set<String> entries = new TreeSet<>();

    private JavaClientEntries() {}

    static Set<String> collect() throws IOException {
        var collector = new JavaClientEntries();
        var compiler = ToolProvider.getSystemJavaCompiler();
        try (var files = compiler.getStandardFileManager(null, Locale.ROOT, UTF_8);
                var paths = Files.walk(Path.of("clients/java"))) {
            var sources = paths.filter(path -> path.toString().matches(".*/src/main/java/.*\\.java"))
                    .toList();
            // Errors are ignored because Spring is not on the class path. No public signature uses its types.
            var task = (JavacTask) compiler.getTask(
                    null, files, _ -> {}, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            var units = task.parse();
            task.analyze();
            for (var unit : units) {
                for (var declaration : unit.getTypeDecls()) {
                    var type = Trees.instance(task).getElement(TreePath.getPath(unit, declaration));
                    var javadoc = task.getElements().getDocComment(type);
                    if (javadoc == null || !INTERNAL.matcher(javadoc).find()) {
                        collector.add(type);
                    }
                }
            }
        }
        return collector.entries;
    }

    private void add(Element element) {
        var modifiers = element.getModifiers();
        if (!modifiers.contains(Modifier.PUBLIC) && !modifiers.contains(Modifier.PROTECTED)) {
            return;
        }
        var name = element instanceof TypeElement ? element.toString() : element.getEnclosingElement() + "#" + element;
        var declaration = (modifiers.contains(Modifier.PUBLIC) ? "public " : "protected ")
                + (modifiers.contains(Modifier.STATIC) ? "static " : "");
        switch (element) {
            case TypeElement type -> {
                add(name, declaration + type.getKind().name().toLowerCase(Locale.ROOT) + bounds(type));
                addType(name, type);
            }
            case ExecutableElement method -> {
                var thrown = method.getThrownTypes().stream()
                        .map(type -> " throws " + type)
                        .sorted()
                        .collect(joining());
                add(name, declaration + method.getReturnType() + thrown + bounds(method));
            }
            default -> add(name, declaration + element.asType());
        }
    }

    /** Drops type annotations, such as {@code @Nullable}, which do not affect compatibility. */
    private void add(String name, String fact) {
        entries.add((name + " " + fact).replaceAll("@[\\w.]+ ", ""));
    }

    private void addType(String name, TypeElement type) {
        Stream.concat(Stream.of(type.getSuperclass()), type.getInterfaces().stream())
                .filter(parent -> !Set.of("none", "java.lang.Object").contains(parent.toString()))
                .forEach(parent -> add(name, "extends " + parent));
        if (!type.getModifiers().contains(Modifier.FINAL)
                && !type.getModifiers().contains(Modifier.SEALED)) {
            var abstractMethods = ElementFilter.methodsIn(type.getEnclosedElements()).stream()
                    .filter(method -> method.getModifiers().contains(Modifier.ABSTRACT))
                    .filter(method -> method.getDefaultValue() == null);
            add(
                    name,
                    "implementation requires "
                            + abstractMethods.map(Object::toString).sorted().toList());
        }
        if (type.getKind() == ElementKind.ANNOTATION_TYPE) {
            addMetaAnnotations(name, type);
        }
        type.getEnclosedElements().forEach(this::add);
    }

    /** Lists array values separately, so that an annotation can gain a target. */
    private void addMetaAnnotations(String name, TypeElement type) {
        for (var annotation : type.getAnnotationMirrors()) {
            var fact = "annotated " + annotation.getAnnotationType();
            add(name, fact);
            annotation.getElementValues().forEach((key, value) -> {
                List<?> items = value.getValue() instanceof List<?> list ? list : List.of(value);
                items.forEach(item -> add(name, fact + " " + key.getSimpleName() + "=" + item));
            });
        }
    }

    private static String bounds(Parameterizable element) {
        return element.getTypeParameters().stream()
                .map(parameter -> " <" + parameter + " extends " + parameter.getBounds() + ">")
                .collect(joining());
    }
}
