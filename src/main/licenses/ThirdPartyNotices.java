import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;

/**
 * Writes the third-party notices for the application that Quarkus has just packaged. Maven runs this file.
 *
 * <p>It reads the packaged jars, because Quarkus adds some to Maven's runtime dependencies. The declared
 * licenses and their full texts come from the bill of materials. If a jar lacks a notice that it needs, put the notice
 * in {@code supplements/GROUP.ARTIFACT.txt}.
 */
final class ThirdPartyNotices {

    private static final Path SUPPLEMENTS = Path.of("src/main/licenses/supplements");
    private static final Pattern LEGAL_FILE =
            Pattern.compile("(?i).*(licen[sc]e|notice|copying|copyright).*(?<!\\.class|/)");

    /** Licenses whose standard text is sufficient. Others, such as MIT and BSD, need a copyright notice. */
    private static final Set<String> STANDARD_LICENSES = Set.of("Apache-2.0", "CC0-1.0", "EPL-1.0", "EPL-2.0", "MIT-0");

    private final StringBuilder output = new StringBuilder("""
            Third-party notices for Incumbent

            Incumbent includes the software listed below. Each number in brackets refers to a text at the end of this
            file. The source code of each Java library is available from its project and from Maven Central.
            """);

    private final Map<String, Integer> texts = new LinkedHashMap<>();
    private final Set<Path> unusedSupplements = new HashSet<>();

    /** The arguments are {@code jvm} or {@code native}, and Maven's name for the build, such as incumbent-1.2.3. */
    void main(String[] args) throws Exception {
        if (args[0].equals("native")) {
            var binary = "target/" + args[1] + "-runner";
            var inputs = Path.of("target", args[1] + "-native-image-source-jar");
            var checksum = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(Path.of(binary)));
            output.append("\nSHA-256 of the binary: " + HexFormat.of().formatHex(checksum) + "\n");
            addJars(inputs.resolve("lib"), Path.of(binary + "-cyclonedx.json"));
            addJavaRuntime(inputs.resolve("runtime-licenses"));
            addWebUi();
            write(Path.of(binary + "-notices.txt"));
        } else {
            addJars(Path.of("target/quarkus-app/lib"), Path.of("target/quarkus-run-cyclonedx.json"));
            addWebUi();
            write(Path.of("target/THIRD-PARTY-NOTICES.txt"));
        }
    }

    private void addJars(Path directory, Path billOfMaterials) throws IOException {
        var components = new ObjectMapper().readTree(billOfMaterials.toFile()).required("components");
        unusedSupplements.addAll(listFiles(SUPPLEMENTS));
        for (var jar : listFiles(directory)) {
            var component = components
                    .valueStream()
                    .filter(candidate -> jar.getFileName().toString().contains(coordinates("%s.%s-%s", candidate)))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException(jar + " is not listed in " + billOfMaterials));
            addJar(jar, component);
        }
        if (!unusedSupplements.isEmpty()) {
            throw new IllegalStateException("No packaged jar needs these files. Delete them: " + unusedSupplements);
        }
    }

    private void addJar(Path jar, JsonNode component) throws IOException {
        output.append(coordinates("\n%s:%s:%s\n", component));
        for (var reference : component.path("externalReferences")) {
            if (reference.path("type").asText().equals("vcs")) {
                output.append("  Source: " + reference.path("url").asText() + "\n");
            }
        }
        boolean hasStandardLicense = addDeclaredLicenses(component);
        boolean hasLicenseFile = addLegalFiles(jar);
        var supplement = SUPPLEMENTS.resolve(coordinates("%s.%s.txt", component));
        if (Files.exists(supplement)) {
            addText("Notice", Files.readAllBytes(supplement));
            unusedSupplements.remove(supplement);
        } else if (!hasStandardLicense && !hasLicenseFile) {
            throw new IllegalStateException(jar + " contains no license. Add the project's license to " + supplement);
        }
    }

    /** Returns whether the text of a standard license was added. */
    private boolean addDeclaredLicenses(JsonNode component) {
        boolean found = false;
        for (var license : component.path("licenses").findValues("license")) {
            var name = license.path(license.has("id") ? "id" : "name").asText();
            if (STANDARD_LICENSES.contains(name)) {
                addText(
                        "License: " + name,
                        Base64.getDecoder()
                                .decode(license.requiredAt("/text/content").asText()));
                found = true;
            } else {
                output.append("  License: " + name + "\n");
            }
        }
        return found;
    }

    /** Returns whether the jar contains a license, and not only a notice. */
    private boolean addLegalFiles(Path jar) throws IOException {
        boolean found = false;
        try (var zip = new ZipFile(jar.toFile())) {
            for (var entry : Collections.list(zip.entries())) {
                var name = LEGAL_FILE.matcher(entry.getName());
                if (name.matches()) {
                    addText(entry.getName(), zip.getInputStream(entry).readAllBytes());
                    found |= !name.group(1).equalsIgnoreCase("notice");
                }
            }
        }
        return found;
    }

    /** Adds the files that RuntimeLicensesFeature has saved. */
    private void addJavaRuntime(Path directory) throws IOException {
        output.append("""

                Java runtime: the binary contains parts of the JDK and of GraalVM's Substrate VM
                  Source: https://github.com/openjdk and https://github.com/oracle/graal
                """);
        for (var file : listFiles(directory)) {
            addText(directory.relativize(file).toString(), Files.readAllBytes(file));
        }
    }

    private void addWebUi() throws IOException {
        output.append("\nWeb UI\n");
        addText("Bundled JavaScript libraries", Files.readAllBytes(Path.of("src/main/licenses/web-ui.txt")));
    }

    private void addText(String label, byte[] content) {
        var text = new String(content, UTF_8).replace("\r\n", "\n").stripTrailing();
        output.append("  " + label + " [" + texts.computeIfAbsent(text, _ -> texts.size() + 1) + "]\n");
    }

    private void write(Path file) throws IOException {
        texts.forEach((text, number) -> output.append("\n[" + number + "] " + "=".repeat(74) + "\n\n" + text + "\n"));
        Files.writeString(file, output);
    }

    private static String coordinates(String format, JsonNode component) {
        return format.formatted(
                component.path("group").asText(),
                component.path("name").asText(),
                component.path("version").asText());
    }

    private static List<Path> listFiles(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
