package io.incumbent.process.sessions;

import static io.incumbent.process.sessions.ScratchShell.CHECKOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.documentation.Document;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.Program;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.Driver;

/** Packages the clients as a release does, installs them outside the checkout, and runs each README's first example. */
@Timeout(600)
@NeedsServers
@Tag("packages")
@EnabledOnOs(OS.LINUX)
class ClientPackagesTest {

    private static final String REPOSITORY = "https://example.invalid/Acme/incumbent";

    private static ScratchShell shell;
    private static String version;

    @BeforeAll
    @Timeout(900)
    static void buildPackages() throws Exception {
        shell = new ScratchShell(Map.of(
                // With this suffix, Go uses Git without first sending an HTTP request to the host.
                "SOURCE", REPOSITORY + ".git",
                "GO", Program.GO.path(),
                "GPG", Program.GPG.path(),
                "PYTHON", Program.PYTHON.path(),
                "JDK", System.getProperty("java.home"),
                "DRIVER", ClientLanguage.location(Driver.class)));
        version = shell.run(CHECKOUT, ". scripts/common.sh; project_version").strip();
        shell.run(shell.scratch(), """
                export GNUPGHOME="$SCRATCH/gnupg" MAVEN_GPG_PASSPHRASE='only for $this test' MAVEN_GPG_KEY
                mkdir -m 700 gnupg bundle pypi
                echo 's2k-count 65536' >gnupg/gpg-agent.conf # The default makes the key slow to unlock.
                trap 'gpgconf --kill gpg-agent' EXIT
                set -- "$GPG" --batch --pinentry-mode loopback --passphrase "$MAVEN_GPG_PASSPHRASE"
                "$@" --quick-generate-key Throwaway ed25519 sign
                MAVEN_GPG_KEY=$("$@" --armor --export-secret-keys)
                make -C "$CHECKOUT" client-packages OUTPUT="$SCRATCH/packages"
                (cd bundle && "$JDK/bin/jar" xf ../packages/*-maven-central.zip)
                (cd pypi && "$JDK/bin/jar" xf ../packages/*-pypi.zip)
                """);
    }

    @AfterAll
    static void deletePackages() throws IOException {
        if (shell != null) {
            shell.close();
        }
    }

    @Test
    void bundleMeetsTheRequirementsOfMavenCentral() throws Exception {
        var group = shell.scratch().resolve("bundle/io/incumbent");
        var artifacts =
                List.of("incumbent-client-parent", "incumbent-client", "incumbent-quarkus", "incumbent-spring-boot");
        assertThat(group.toFile().list()).containsExactlyInAnyOrderElementsOf(artifacts);
        var xpath = XPathFactory.newInstance().newXPath();
        for (var artifact : artifacts) {
            var prefix = group.resolve(artifact, version, artifact + "-" + version);
            var pom = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(Path.of(prefix + ".pom").toFile());
            assertThat(xpath.evaluate("/project[name and description]/url", pom))
                    .isEqualTo(REPOSITORY);
            assertThat(xpath.evaluate("/project/scm/connection", pom)).isEqualTo("scm:git:" + REPOSITORY + ".git");
            assertThat(xpath.evaluate("/project/developers/developer/organization", pom))
                    .isEqualTo("Acme");
            if (artifact.endsWith("-parent")) {
                assertThat(xpath.evaluate("/project/licenses/license/name", pom))
                        .isEqualTo("Apache-2.0");
            } else {
                // The names in a ZIP file are not compressed.
                Map.of(".jar", "META-INF/LICENSE", "-sources.jar", ".java", "-javadoc.jar", "index.html")
                        .forEach((suffix, entry) -> assertThat(Path.of(prefix + suffix))
                                .binaryContent()
                                .asString()
                                .contains(entry));
            }
        }
        shell.run(group, """
                for file in */*/*.pom */*/*.jar; do
                    echo "$(cat "$file.md5")  $file" | md5sum --check
                    echo "$(cat "$file.sha1")  $file" | sha1sum --check
                    "$GPG" --homedir "$SCRATCH/gnupg" --no-autostart --verify "$file.asc" "$file"
                done
                """);
    }

    @Test
    void pythonPackagesHaveTheLicenseAndAbsoluteLinks() throws Exception {
        var directory = shell.newDirectory();
        shell.run(directory, """
                tar -xf ../pypi/*.tar.gz --strip-components=1
                "$JDK/bin/jar" xf ../pypi/*.whl
                cmp "$CHECKOUT/LICENSE" LICENSE
                cmp "$CHECKOUT/LICENSE" *.dist-info/licenses/LICENSE
                """);

        var files = REPOSITORY + "/blob/v" + version + "/";
        assertThat(Document.read(directory.resolve("PKG-INFO")).links())
                .allMatch(link -> link.startsWith("https://") || link.startsWith("#"))
                .filteredOn(link -> link.startsWith(files))
                .isNotEmpty()
                .allMatch(link ->
                        Files.exists(Path.of(link.substring(files.length()).replaceFirst("#.*", ""))));
    }

    /** The release puts all its files into one directory. */
    @Test
    void noPackageHasTheNameOfTheInstallationArchive() {
        assertThat(shell.scratch().resolve("packages", "incumbent-" + version + ".tar.gz"))
                .doesNotExist();
    }

    @Test
    void rejectsAnotherVersionAndAMissingRepository() throws Exception {
        assertThat(shell.run(CHECKOUT, "! scripts/check-client-versions 0.0.0")).contains("clients/java/pom.xml");
        assertThat(shell.run(CHECKOUT, "! SOURCE= scripts/package-clients")).contains("SOURCE must be");
    }

    @Test
    void javaExampleRuns() throws Exception {
        var project = shell.newDirectory();
        copyFirstExample(Path.of("clients/java/README.md"), "java", project.resolve("Main.java"));
        shell.run(project, """
                cp "$DRIVER" ../bundle/io/incumbent/incumbent-client/*/*[0-9].jar .
                "$JDK/bin/javac" --release 25 -cp '*' Main.java
                """);

        assertWorksAndExits(project, "\"$JDK/bin/java\" -cp '.:*' Main");
    }

    @Test
    void pythonExampleRuns() throws Exception {
        var project = shell.newDirectory();
        copyFirstExample(Path.of("clients/python/README.md"), "python", project.resolve("main.py"));
        // Installing pip in the new environment would take several seconds.
        shell.run(project, """
                "$PYTHON" -m venv --without-pip venv
                "$CHECKOUT/target/python-packaging/bin/pip" --python venv install --no-index ../packages/*.whl
                """);

        assertWorksAndExits(project, "venv/bin/python -I -u main.py");
    }

    @ParameterizedTest
    @CsvSource({"1.2.3, clients/go", "2.0.0, clients/go/v2"})
    void goExampleRuns(String release, String path) throws Exception {
        var project = shell.newDirectory();
        var module = shell.run(project, """
                git init --quiet origin
                cd origin
                tar -C "$CHECKOUT" -cf - clients/go scripts LICENSE | tar -xf -
                git add .
                git -c user.name=Test -c user.email=test@example.invalid commit --quiet --no-gpg-sign -m Release
                scripts/tag-go-client RELEASE >../module
                scripts/tag-go-client RELEASE # A release job can be repeated.
                git status --short
                """.replace("RELEASE", release));
        assertThat(module).isEqualTo("example.invalid/Acme/incumbent.git/%s@v%s\n", path, release);

        // go get would also look up the path's prefixes over HTTP. So the module is downloaded from Git by its exact
        // path, and that download serves as the module proxy.
        var environment = """
                export GOENV=off GOFLAGS=-modcacherw GOSUMDB=off GOPRIVATE= GONOPROXY= GOMODCACHE="$PWD/.modules"
                export GOPROXY="file://$PWD/.proxy/cache/download" GIT_CONFIG_GLOBAL="$PWD/gitconfig"
                """;
        shell.run(project, environment + """
                git config --file gitconfig protocol.allow never
                git config --file gitconfig protocol.file.allow always
                git config --file gitconfig --add "url.file://$PWD/origin.insteadOf" "$SOURCE"
                git config --file gitconfig --add "url.file://$PWD/origin.insteadOf" "${SOURCE%.git}"
                GOPROXY=direct GOMODCACHE="$PWD/.proxy" "$GO" mod download "$(cat module)"
                "$GO" mod init application
                "$GO" get "$(cat module)"
                installed=$("$GO" list -m -f '{{.Dir}}' "$(cat module)")
                cp "$installed/README.md" "$installed/LICENSE" .
                """);
        assertThat(project.resolve("README.md")).content().contains("go get " + module);
        copyFirstExample(project.resolve("README.md"), "go", project.resolve("main.go"));
        shell.run(project, environment + "\"$GO\" build -buildvcs=false");

        assertWorksAndExits(project, "./application");
    }

    private static void copyFirstExample(Path readme, String language, Path target) throws IOException {
        var example = Document.read(readme).blocks().stream()
                .filter(block -> block.language().equals(language))
                .findFirst()
                .orElseThrow();
        Files.writeString(target, example.text());
    }

    private static void assertWorksAndExits(Path project, String command) throws Exception {
        var postgres = PostgresServer.shared();
        var database = postgres.newDatabase();
        var socket = Map.of("INCUMBENT_APPLICATION_SOCKET", project.resolve("s").toString());
        try (var redis = RedisServer.start();
                var cluster = InstanceCluster.of(InstanceCluster.stableEnvironment(postgres, database, redis))) {
            cluster.start(socket);
            var variables = InstanceCluster.withOverrides(
                    socket, Map.of("DATABASE_URL", database + "?user=" + postgres.user()));
            var example = shell.start(project, "exec " + command, variables);

            example.awaitLog("working \\(term [1-9][0-9]*\\)");
            example.process().destroy();

            assertThat(example.process().waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(example.process().exitValue()).isIn(0, 143);
        }
    }
}
