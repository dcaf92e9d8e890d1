package io.incumbent.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Verifies the inputs of the image builds: the resources declared in the POM, and the base images. */
class BuildInputsTest {

    private static final Path POM = Path.of("pom.xml");

    @Test
    void dockerfileCopiesEveryResource() throws IOException {
        var copied = copiedByDockerfile();

        assertThat(resources()).allMatch(resource -> copied.stream().anyMatch(resource::startsWith));
    }

    @Test
    void dockerignoreAllowsAllCopiedPaths() throws IOException {
        assertThat(extractPaths(Path.of(".dockerignore"), "(?m)^!(.+)$")).containsAll(copiedByDockerfile());
    }

    @Test
    void baseImagesMatchThoseThatDependabotUpdates() throws IOException {
        var directory = Path.of("src/main/docker");
        var defaults = new HashSet<String>();
        try (var dockerfiles = Files.newDirectoryStream(directory, "Dockerfile.*")) {
            for (var dockerfile : dockerfiles) {
                defaults.addAll(extract(dockerfile, "(?m)^ARG \\w+_IMAGE=(.+:.+)$"));
            }
        }

        assertThat(defaults)
                .as("the defaults of the ARG instructions")
                .hasSameElementsAs(extract(directory.resolve("Dockerfile.dependabot"), "(?m)^FROM (.+)$"));
    }

    private static List<Path> copiedByDockerfile() throws IOException {
        return extractPaths(Path.of("src/main/docker/Dockerfile.multistage"), "(?m)^COPY ([^-]\\S*) /build/");
    }

    /** Returns the source paths of all resource files that are packaged with the application. */
    private static List<Path> resources() throws IOException {
        var resources = new ArrayList<Path>();
        for (var directory : extractPaths(POM, "<resource>\\s*<directory>(.+?)</directory>")) {
            try (var files = Files.walk(directory)) {
                files.filter(Files::isRegularFile)
                        .filter(file -> Files.exists(Path.of("target/classes").resolve(directory.relativize(file))))
                        .forEach(resources::add);
            }
        }
        assertThat(resources).contains(Path.of("deploy/postgresql/grants.sql"));
        return resources;
    }

    private static List<Path> extractPaths(Path file, String regex) throws IOException {
        return extract(file, regex).stream().map(Path::of).toList();
    }

    private static List<String> extract(Path file, String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
