package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicTest;

/**
 * A copy of the code, in a separate class loader, in which one mutant at a time is active. A mutated method contains
 * one body for each of its mutants and selects one at run time (mutant schemata). The copy is therefore compiled,
 * loaded and warmed up only once.
 */
public final class MutatedCore {

    /** The index of the active mutant. Only the copy of this class in the separate class loader uses it. */
    public static int active = -1;

    private final List<CoreMutant> mutants;
    private final ClassLoader loader;

    /** Compiles the mutants into the given temporary directory. */
    public MutatedCore(List<CoreMutant> mutants, Path directory) throws IOException {
        this.mutants = mutants;
        this.loader = new MutantClassLoader(directory);
        var arguments = new ArrayList<>(
                List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", directory.toString()));
        for (var inFile : mutants.stream()
                .collect(Collectors.groupingBy(CoreMutant::file))
                .values()) {
            var file = directory.resolve(
                    Path.of(inFile.getFirst().file() + ".java").getFileName());
            arguments.add(Files.writeString(file, mutate(inFile)).toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .as("the exit code of the compiler")
                .isZero();
    }

    /** Returns a test for each mutant, which passes its violation to the {@code detects} method of the class. */
    public Stream<DynamicTest> detectionsBy(Class<?> detector) {
        return mutants.stream()
                .map(mutant -> dynamicTest(mutant.name(), () -> assertDetected(mutant, detector, mutant.violation())));
    }

    /** Returns a test for each mutant. Its violation names the method of the test class that must fail. */
    Stream<DynamicTest> detectionsByTestsOf(Class<?> testClass) {
        return mutants.stream()
                .map(mutant -> dynamicTest(
                        mutant.name(),
                        () -> assertDetected(mutant, MutatedCore.class, testClass.getName(), mutant.violation())));
    }

    /** Called reflectively, inside the class loader that contains the mutant. */
    static boolean detects(String testClass, String test) throws ReflectiveOperationException {
        var type = Class.forName(testClass);
        try {
            type.getDeclaredMethod(test).invoke(type.getDeclaredConstructor().newInstance());
            return false;
        } catch (InvocationTargetException e) {
            var failure = e.getCause() instanceof CompletionException wrapped ? wrapped.getCause() : e.getCause();
            return failure instanceof AssertionError || failure instanceof InvariantViolation;
        }
    }

    /** Activates the mutant, and calls the copy of the method {@code static boolean detects(String...)} in a class. */
    public synchronized void assertDetected(CoreMutant mutant, Class<?> detector, String... arguments)
            throws ReflectiveOperationException {
        loader.loadClass(MutatedCore.class.getName()).getField("active").setInt(null, mutants.indexOf(mutant));
        var parameterTypes = Stream.of(arguments).map(_ -> String.class).toArray(Class<?>[]::new);
        var method = loader.loadClass(detector.getName()).getDeclaredMethod("detects", parameterTypes);
        method.setAccessible(true);
        assertThat(method.invoke(null, (Object[]) arguments))
                .as("'%s' is detected as %s", mutant, mutant.violation())
                .isEqualTo(true);
    }

    private String mutate(List<CoreMutant> inFile) throws IOException {
        var source = inFile.getFirst().source();
        var bodies = methodBodies(source);
        var insertions = new TreeMap<Integer, String>();
        for (var mutant : inFile) {
            var fragment = mutant.locate();
            var body = bodies.stream()
                    .filter(it -> it.start() <= fragment.start() && fragment.end() <= it.end())
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(mutant + " is outside of a method body"));
            var mutatedBody = source.substring(body.start(), fragment.start())
                    + mutant.mutated()
                    + source.substring(fragment.end(), body.end());
            var branch = "{ if (%s.active == %d) %s else "
                    .formatted(MutatedCore.class.getName(), mutants.indexOf(mutant), mutatedBody);
            insertions.merge(body.start(), branch, String::concat);
            insertions.merge(body.end(), "}", String::concat);
        }
        var result = new StringBuilder(source);
        insertions.descendingMap().forEach(result::insert);
        return result.toString();
    }

    private record Span(int start, int end) {}

    private static List<Span> methodBodies(String source) throws IOException {
        var file = SimpleJavaFileObject.forSource(URI.create("memory:///Source.java"), source);
        var task = (JavacTask) ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, null, List.of("-proc:none"), null, List.of(file));
        var unit = task.parse().iterator().next();
        var positions = Trees.instance(task).getSourcePositions();
        var bodies = new ArrayList<Span>();
        new TreeScanner<Boolean, List<Span>>() {
            @Override
            public Boolean visitMethod(MethodTree method, List<Span> found) {
                var body = method.getBody();
                return body != null
                        && found.add(new Span((int) positions.getStartPosition(unit, body), (int)
                                positions.getEndPosition(unit, body)));
            }
        }.scan(unit, bodies);
        return bodies;
    }

    /** Reloads all Incumbent classes, so that the mutated classes are not visible to other tests. */
    private static final class MutantClassLoader extends ClassLoader {

        private final Path directory;

        MutantClassLoader(Path directory) {
            super(MutatedCore.class.getClassLoader());
            this.directory = directory;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.incumbent.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                var loaded = findLoadedClass(name);
                return loaded != null ? loaded : define(name);
            }
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            var resource = name.replace('.', '/') + ".class";
            var mutated = directory.resolve(resource);
            try (var in = Files.exists(mutated) ? Files.newInputStream(mutated) : getResourceAsStream(resource)) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                var bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
