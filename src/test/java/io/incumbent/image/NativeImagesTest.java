package io.incumbent.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the native container images without building a native binary. This covers the user, files, libraries, name
 * resolution and OS signal handling.
 *
 * <p>Bash from the base image replaces the binary, because Bash is dynamically linked, can inspect the container, and
 * handles signals.
 */
@Tag("images")
@NeedsServers
class NativeImagesTest {

    private static final String BASE_IMAGE = "localhost/jdk25-base";
    private static final String NATIVE = "localhost/incumbent:native";
    private static final String MICRO = "localhost/incumbent:micro";

    /**
     * The libraries that the native binary loads at run time for foreign function calls. The test preloads them,
     * because Bash is not linked against libm or libdl.
     */
    private static final String DYNAMICALLY_LOADED_LIBRARIES = "libc.so.6:libm.so.6:libdl.so.2";

    private static final String INSPECTION_SCRIPT = """
            trap 'echo left in order; exit 0' TERM
            for path in /x /app/x /app/incumbent /tmp/x /etc/x; do \
            { : >>$path; } 2>/dev/null && echo writable $path; done
            test -d /tmp && echo temporary folder
            echo uid=$UID
            exec 3<>/dev/udp/localhost/9 && echo localhost found
            echo ready
            while :; do read -t 1 -u 3; done
            """;

    private static final Podman PODMAN = new Podman();

    @BeforeAll
    static void build(@TempDir Path context) throws Exception {
        var target = Files.createDirectory(context.resolve("target"));
        var bash = Podman.run("create", BASE_IMAGE, "bash").expectSuccess();
        Podman.run(
                        "cp",
                        bash + ":/usr/bin/bash",
                        target.resolve("incumbent-runner").toString())
                .expectSuccess();
        Podman.run("rm", bash).expectSuccess();
        Files.createFile(target.resolve("incumbent-runner-notices.txt"));
        Files.createDirectory(context.resolve("scripts"));
        for (var file : List.of("LICENSE", "scripts/copy-library-licenses")) {
            Files.copy(Path.of(file), context.resolve(file));
        }
        Podman.build("Dockerfile.native", NATIVE, context, Map.of("NATIVE_IMAGE", BASE_IMAGE));
        Podman.build("Dockerfile.native-micro", MICRO, context, Map.of("LIBRARIES_IMAGE", BASE_IMAGE));
    }

    @AfterAll
    static void removeContainers() {
        PODMAN.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {NATIVE, MICRO})
    void runsUnprivilegedAndHandlesSigterm(String image) {
        var container = PODMAN.startRestricted(
                "-e", "LD_PRELOAD=" + DYNAMICALLY_LOADED_LIBRARIES, image, "-c", INSPECTION_SCRIPT);
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> Podman.log(container).contains("ready"));

        assertThat(Podman.log(container))
                .contains("uid=1001", "localhost found", "temporary folder")
                .doesNotContain("writable", "cannot be preloaded");
        assertThat(Podman.stop(container)).isZero();
        assertThat(Podman.log(container)).contains("left in order");
    }

    /** The image must contain only the binary, libraries, licenses and links, with no shell or other programs. */
    @Test
    void microImageContainsOnlyBinaryAndLibraries() {
        var container = Podman.run("create", MICRO).expectSuccess();
        var files = Podman.run(
                        List.of(
                                "sh",
                                "-c",
                                "podman export " + container + " | tar -t | grep -v /$; podman rm " + container),
                        Map.of())
                .expectSuccess()
                .lines()
                .filter(file -> !file.equals(container))
                .toList();

        assertThat(files)
                .contains("app/incumbent", "etc/nsswitch.conf")
                .allMatch(file -> file.matches("app/incumbent|etc/nsswitch\\.conf|lib|lib64|licenses/.*"
                        + "|usr/lib/.*\\.so\\.[0-9]+|usr/lib64/.*\\.so\\.[0-9]+"
                        // Empty files that the container engine creates.
                        + "|etc/(hosts|hostname|resolv\\.conf|mtab)|run/\\.containerenv|dev/.*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {NATIVE, MICRO})
    void hasExpectedMetadata(String image) {
        ImageMetadata.assertValid(image);
    }
}
