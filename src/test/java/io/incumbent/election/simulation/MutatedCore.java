package io.incumbent.election.simulation;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import javax.tools.DiagnosticCollector;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Runs the simulation in a separate class loader in which one class of a state machine is replaced by a mutant. */
final class MutatedCore {

    private static final Path SOURCES = Path.of("src/main/java/io/incumbent/election");

    private final Map<String, byte[]> mutatedClasses;

    private MutatedCore(Map<String, byte[]> mutatedClasses) {
        this.mutatedClasses = mutatedClasses;
    }

    static MutatedCore of(CoreMutant mutant) throws IOException {
        var source = Files.readString(SOURCES.resolve(mutant.file() + ".java"));
        int index = source.indexOf(mutant.original());
        if (index < 0 || source.indexOf(mutant.original(), index + 1) >= 0) {
            throw new IllegalArgumentException(
                    mutant + ": fragment must occur exactly once in " + mutant.file() + ": " + mutant.original());
        }
        return new MutatedCore(compile(mutant.file(), source.replace(mutant.original(), mutant.mutated())));
    }

    /** Runs {@link SeedRunner#findViolatingSeed} against the mutated classes. */
    OptionalLong findViolatingSeed(InvariantViolation.Invariant invariant, long from) {
        return (OptionalLong) call(MutatedCore.class, "find", invariant.name(), Long.toString(from));
    }

    /** Calls a static method, whose parameters are all strings, in a class loader that contains the mutant. */
    Object call(Class<?> type, String methodName, String... arguments) {
        try {
            var parameterTypes = Stream.of(arguments).map(_ -> String.class).toArray(Class<?>[]::new);
            var method = Class.forName(type.getName(), true, new MutantClassLoader(mutatedClasses))
                    .getDeclaredMethod(methodName, parameterTypes);
            method.setAccessible(true);
            return requireNonNull(method.invoke(null, (Object[]) arguments));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e instanceof InvocationTargetException i ? i.getCause() : e);
        }
    }

    /** Called reflectively, inside the class loader that contains the mutant. */
    static OptionalLong find(String invariant, String from) {
        return new SeedRunner(PlantedBug.NONE)
                .findViolatingSeed(InvariantViolation.Invariant.valueOf(invariant), Long.parseLong(from));
    }

    private static Map<String, byte[]> compile(String file, String source) throws IOException {
        var compiler = ToolProvider.getSystemJavaCompiler();
        var errors = new DiagnosticCollector<JavaFileObject>();
        try (var files = new InMemoryFileManager(compiler.getStandardFileManager(errors, null, null))) {
            var unit =
                    new SimpleJavaFileObject(
                            URI.create("memory:///io/incumbent/election/" + file + ".java"),
                            JavaFileObject.Kind.SOURCE) {
                        @Override
                        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                            return source;
                        }
                    };
            var options = List.of("-proc:none", "-nowarn", "-cp", System.getProperty("java.class.path"));
            if (!compiler.getTask(null, files, errors, options, null, List.of(unit))
                    .call()) {
                throw new IllegalArgumentException(
                        "mutant does not compile: " + errors.getDiagnostics().getFirst());
            }
            return files.classes();
        }
    }

    /** Collects the compiler's output in memory. */
    private static final class InMemoryFileManager extends ForwardingJavaFileManager<StandardJavaFileManager> {

        private final Map<String, ByteArrayOutputStream> outputByClassName = new HashMap<>();

        InMemoryFileManager(StandardJavaFileManager files) {
            super(files);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                JavaFileManager.Location location,
                String name,
                JavaFileObject.Kind kind,
                javax.tools.FileObject sibling) {
            return new SimpleJavaFileObject(URI.create("memory:///" + name.replace('.', '/') + ".class"), kind) {
                @Override
                public OutputStream openOutputStream() {
                    var bytes = new ByteArrayOutputStream();
                    outputByClassName.put(name, bytes);
                    return bytes;
                }
            };
        }

        Map<String, byte[]> classes() {
            var classes = new HashMap<String, byte[]>();
            outputByClassName.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
            return classes;
        }
    }

    /** Reloads all Incumbent classes, so that the mutated classes are not visible to other tests. */
    private static final class MutantClassLoader extends ClassLoader {

        private final Map<String, byte[]> mutatedClasses;

        MutantClassLoader(Map<String, byte[]> mutatedClasses) {
            super(MutatedCore.class.getClassLoader());
            this.mutatedClasses = mutatedClasses;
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
            var bytes = mutatedClasses.containsKey(name) ? mutatedClasses.get(name) : readOriginal(name);
            return defineClass(name, bytes, 0, bytes.length);
        }

        private byte[] readOriginal(String name) throws ClassNotFoundException {
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                return in.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
