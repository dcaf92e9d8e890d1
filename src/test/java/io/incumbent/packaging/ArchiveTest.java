package io.incumbent.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When root extracts an archive, tar restores the owners and modes that the archive records. */
@EnabledOnOs(OS.LINUX)
class ArchiveTest {

    /** Builds and lists an archive in a copy of its inputs. Root builds as another user, to have an ID to leak. */
    private static final String BUILD = """
            set -e
            chmod 777 "$1"
            tar -cf - pom.xml scripts src/main/docker clients deploy helm examples docs ./*.md LICENSE |
                tar -xf - -C "$1"
            cd "$1"
            echo binary >runner
            echo "SHA-256 of the binary: $(sha256sum runner | cut -d ' ' -f 1)" >runner-notices.txt
            chmod -R a+rwX .
            umask "$2"
            user=
            test "$(id -u)" != 0 || user='setpriv --reuid=1001 --regid=1001 --clear-groups'
            tar --numeric-owner -tvf "$(BINARY=runner $user scripts/dist)"
            """;

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "umask {0}")
    @ValueSource(strings = {"000", "077"})
    void filesAreWritableOnlyByRootAndReadableByAll(String umask) throws Exception {
        var workspace = Files.createDirectory(directory.resolve("workspace"));
        assertThat(directory.toFile().setExecutable(true, false)).isTrue();

        var process = new ProcessBuilder("sh", "-c", BUILD, "sh", workspace.toString(), umask)
                .redirectErrorStream(true)
                .start();
        var entries = process.inputReader().readAllLines();

        assertThat(process.waitFor()).as("%s", entries).isZero();
        assertThat(entries)
                .allMatch(entry -> entry.matches("([d-]rwxr-xr-x|-rw-r--r--) 0/0 .*"))
                .anyMatch(entry -> entry.matches("-rwx.*/bin/incumbent"))
                .anyMatch(entry -> entry.endsWith("/" + Artifact.NOTICES));
    }

    @ParameterizedTest
    @ValueSource(strings = {"scripts/dist", "scripts/build-image native"})
    void rejectsBinaryWithoutMatchingNotices(String command) throws Exception {
        var binary = Files.writeString(directory.resolve("runner"), "binary");
        assertRejected(command, binary);

        Files.writeString(directory.resolve("runner-notices.txt"), "SHA-256 of the binary: " + "0".repeat(64) + "\n");
        assertRejected(command, binary);
    }

    private static void assertRejected(String command, Path binary) throws Exception {
        var process = new ProcessBuilder("env", "BINARY=" + binary, "ENGINE=true", "sh", "-c", command).start();

        assertThat(process.errorReader().readAllAsString()).contains("is missing or belongs to another binary");
        assertThat(process.waitFor()).isOne();
    }
}
