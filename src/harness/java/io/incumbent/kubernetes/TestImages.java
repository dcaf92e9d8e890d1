package io.incumbent.kubernetes;

import java.util.List;
import java.util.Optional;

/**
 * The images that the cluster tests use. The nodes must already have them or be able to pull them.
 *
 * @param jvm Incumbent's JVM image, from INCUMBENT_IMAGE
 * @param nativeImage Incumbent's native image, from INCUMBENT_NATIVE_IMAGE
 * @param postgres PostgreSQL with the environment variables of the official image, from POSTGRES_IMAGE
 * @param redis an image with redis-server, from REDIS_IMAGE
 * @param haproxy HAProxy with the configuration path of the official image, from HAPROXY_IMAGE
 * @param example the image of {@code examples/quarkus}, from EXAMPLE_IMAGE
 */
public record TestImages(
        String jvm,
        Optional<String> nativeImage,
        String postgres,
        String redis,
        String haproxy,
        Optional<String> example) {

    /** The repository of the images that {@code src/test/application/build-images} builds. */
    static final String APPLICATION = "localhost/incumbent-test-application";

    public static TestImages fromEnvironment() {
        return new TestImages(
                environmentVariable("INCUMBENT_IMAGE").orElse("incumbent:jvm"),
                environmentVariable("INCUMBENT_NATIVE_IMAGE"),
                environmentVariable("POSTGRES_IMAGE").orElse("localhost/postgres:latest"),
                environmentVariable("REDIS_IMAGE").orElse("localhost/redis:latest"),
                environmentVariable("HAPROXY_IMAGE").orElse("localhost/haproxy:latest"),
                environmentVariable("EXAMPLE_IMAGE"));
    }

    /** Returns the Helm arguments that select the native image if there is one, and the JVM image otherwise. */
    public List<String> helmArguments() {
        return helmArguments("");
    }

    /** Like {@link #helmArguments()}, for a subchart whose values start with the given prefix. */
    List<String> helmArguments(String prefix) {
        var runtime = nativeImage.isPresent() ? "native" : "jvm";
        return List.of(
                "--set", imageValues(prefix, nativeImage.orElse(jvm)), "--set", prefix + "image.runtime=" + runtime);
    }

    /** Returns the Helm arguments that select the JVM image, which is the chart's default runtime. */
    public List<String> jvmHelmArguments() {
        return List.of("--set", imageValues("", jvm));
    }

    static String imageValues(String prefix, String image) {
        int colon = image.lastIndexOf(':');
        return "%1$simage.repository=%2$s,%1$simage.tag=%3$s"
                .formatted(prefix, image.substring(0, colon), image.substring(colon + 1));
    }

    private static Optional<String> environmentVariable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank());
    }
}
