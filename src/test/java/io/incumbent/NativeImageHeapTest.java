package io.incumbent;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.app.Main;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks the static fields whose values a native image captures at build time. Objects such as threads and sockets
 * cannot be stored in the image and would fail the build. All other values must be independent of the build machine and
 * the build time.
 *
 * <p>This test inspects the fields in a JVM, so it does not need {@code native-image}.
 */
class NativeImageHeapTest {

    private static final Path NATIVE_IMAGE_PROPERTIES =
            Path.of("src/main/resources/META-INF/native-image/io.incumbent/incumbent/native-image.properties");

    private static final List<String> LOCAL_DIRECTORIES =
            Stream.of("user.home", "user.dir").map(System::getProperty).toList();

    private final long startNanos = System.nanoTime();
    // Allow for timestamps that are truncated to seconds.
    private final long startMillis = System.currentTimeMillis() - 1000;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<String> violations = new TreeSet<>();

    /** A test fixture with one static field for each kind of object that must not be captured in a native image. */
    @SuppressWarnings("TimeInStaticInitializer")
    static final class ForbiddenFields {
        static final Buffer VERTX = Buffer.buffer("x");
        static final List<ByteBuf> NETTY = List.of(Unpooled.buffer());
        static final ByteBuffer DIRECT = ByteBuffer.allocateDirect(1);
        static final ByteBuffer MAPPED;
        static final Thread THREAD = new Thread(() -> {});
        static final ExecutorService EXECUTOR = Executors.newVirtualThreadPerTaskExecutor();
        static final Random RANDOM = new Random();
        static final Optional<Random> SECURE = Optional.of(new SecureRandom());
        static final Object[] SPLITTABLE = {new SplittableRandom()};
        static final InputStream FILE;
        static final SocketChannel SOCKET;
        static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();
        static final Map<String, String> ENVIRONMENT = System.getenv();
        static final Supplier<String> VARIABLE = System.getenv("PATH")::strip;
        static final String HOME = System.getProperty("user.home");
        static final AtomicReference<Path> DIRECTORY = new AtomicReference<>(NATIVE_IMAGE_PROPERTIES.toAbsolutePath());
        static final Map<String, Instant> INSTANT = Map.of("started", Instant.now());
        static final long NANOS = System.nanoTime();
        static final AtomicLong MILLIS = new AtomicLong(System.currentTimeMillis());

        static {
            try (var file = FileChannel.open(NATIVE_IMAGE_PROPERTIES)) {
                MAPPED = file.map(FileChannel.MapMode.READ_ONLY, 0, 1);
                FILE = Files.newInputStream(NATIVE_IMAGE_PROPERTIES);
                SOCKET = SocketChannel.open();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void staticFieldsAreSafeToCaptureInNativeImage() throws Exception {
        visitClasses(Main.class, "");

        assertThat(violations).isEmpty();
    }

    @Test
    void detectsEveryKindOfViolation() throws Exception {
        visitClasses(ForbiddenFields.class, "ForbiddenFields");

        assertThat(violations)
                .containsExactlyInAnyOrderElementsOf(Stream.of(ForbiddenFields.class.getDeclaredFields())
                        .map(NativeImageHeapTest::name)
                        .toList());
    }

    /**
     * Inspects the static fields of every class whose name contains {@code nameFilter}, in the same JAR or directory as
     * {@code anchor}. Skips classes that are initialized at run time.
     */
    private void visitClasses(Class<?> anchor, String nameFilter) throws Exception {
        var location = anchor.getProtectionDomain().getCodeSource().getLocation();
        var directory = Path.of(location.toURI());
        var options = Files.readString(NATIVE_IMAGE_PROPERTIES);
        try (var loader = new ReloadingClassLoader(location);
                var files = Files.walk(directory)) {
            var names = files.map(file -> directory.relativize(file).toString())
                    .filter(file -> file.endsWith(".class") && file.contains(nameFilter))
                    .map(file -> file.replace(".class", "").replace('/', '.'))
                    .filter(name -> !options.contains(name));
            for (var name : names.toList()) {
                Stream.of(Class.forName(name, true, loader).getDeclaredFields())
                        .filter(field -> Modifier.isStatic(field.getModifiers()))
                        .forEach(field -> visit(name(field), readField(field, null)));
            }
        }
    }

    private void visit(String field, @Nullable Object value) {
        if (value == null) {
            return;
        }
        if (isForbidden(value)) {
            violations.add(field);
        } else if (seen.add(value)) {
            referencedObjects(value).forEach(element -> visit(field, element));
        }
    }

    @SuppressWarnings("ReferenceEquality") // The comparison by identity is intended.
    private boolean isForbidden(Object value) {
        return switch (value) {
            case ThreadLocalRandom _ -> false;
            case Random _, SplittableRandom _, Thread _, InetAddress _, ByteBuf _, Buffer _ -> true;
            case java.nio.Buffer buffer -> buffer.isDirect();
            // Files, sockets and executors.
            case AutoCloseable closeable -> !isProjectClass(closeable.getClass().getName());
            case Path path ->
                LOCAL_DIRECTORIES.stream()
                        .map(Path::of)
                        .anyMatch(directory -> directory.getNameCount() > 0 && path.startsWith(directory));
            case Temporal time ->
                time.isSupported(ChronoField.INSTANT_SECONDS)
                        && isCurrentTimestamp(1000 * time.getLong(ChronoField.INSTANT_SECONDS));
            case Number number -> isCurrentTimestamp(number.longValue());
            // Detect values that came from the environment. The JDK returns the same String objects on every call, so
            // comparing by identity finds them without flagging literals that happen to be equal.
            default ->
                Stream.<Object>concat(LOCAL_DIRECTORIES.stream(), System.getenv().values().stream())
                        .anyMatch(candidate -> candidate == value);
        };
    }

    private boolean isCurrentTimestamp(long time) {
        return (startNanos <= time && time <= System.nanoTime())
                || (startMillis <= time && time <= System.currentTimeMillis());
    }

    /** Returns the objects that a value refers to. Among JDK types, only containers are inspected. */
    private static Stream<?> referencedObjects(Object value) {
        return switch (value) {
            case Map<?, ?> map -> Stream.concat(map.keySet().stream(), map.values().stream());
            case Collection<?> collection -> collection.stream();
            case Optional<?> optional -> optional.stream();
            case AtomicReference<?> reference -> Stream.ofNullable(reference.get());
            case Object array
            when array.getClass().isArray() ->
                IntStream.range(0, Array.getLength(array)).mapToObj(i -> Array.get(array, i));
            default ->
                Stream.<Class<?>>iterate(value.getClass(), type -> isProjectClass(type.getName()), Class::getSuperclass)
                        .flatMap(type -> Stream.of(type.getDeclaredFields()))
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .map(field -> readField(field, value));
        };
    }

    private static @Nullable Object readField(Field field, @Nullable Object owner) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String name(Field field) {
        return field.getDeclaringClass().getName() + "." + field.getName();
    }

    private static boolean isProjectClass(String className) {
        return className.startsWith("io.incumbent.");
    }

    /** Reloads the project's classes, so that their static initializers run during the test, at a known time. */
    private static final class ReloadingClassLoader extends URLClassLoader {

        ReloadingClassLoader(URL directory) {
            super(new URL[] {directory});
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                var loaded = findLoadedClass(name);
                if (loaded != null) {
                    return loaded;
                }
                return isProjectClass(name) ? findClass(name) : super.loadClass(name, resolve);
            }
        }
    }
}
