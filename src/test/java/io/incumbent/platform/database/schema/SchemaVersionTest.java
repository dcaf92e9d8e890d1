package io.incumbent.platform.database.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.database.schema.SchemaVersion.Compatibility;
import io.incumbent.platform.logging.LogMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.flywaydb.core.api.MigrationVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests whether a release can run against a newer schema. Each migration records the oldest release that it is
 * compatible with.
 */
class SchemaVersionTest {

    private static final Path MIGRATIONS = Path.of("src/main/resources/db/migration");
    private static final Pattern COMPATIBILITY_INSERT =
            Pattern.compile("INSERT INTO schema_compatibility VALUES \\((\\d+), '(.+?)'\\);");
    private static final Pattern VERSION = Pattern.compile("<version>([\\d.]+)");

    @Test
    void everyMigrationDeclaresValidMinimumRelease() throws IOException {
        var pom = VERSION.matcher(Files.readString(Path.of("pom.xml")));
        assertThat(pom.find()).isTrue();
        var programVersion = MigrationVersion.fromVersion(pom.group(1));

        try (var files = Files.list(MIGRATIONS)) {
            assertThat(files).hasSize(SchemaVersion.REQUIRED_VERSION).allSatisfy(file -> {
                var records = COMPATIBILITY_INSERT
                        .matcher(Files.readString(file))
                        .results()
                        .toList();
                assertThat(records).singleElement().satisfies(row -> {
                    assertThat(file.getFileName().toString()).startsWith("V" + row.group(1) + "__");
                    assertThat(programVersion.isAtLeast(row.group(2))).isTrue();
                });
            });
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.2.0,          0.1.0,          0.1.0",
        "1.0.0,          0.9,            0.9",
        "1.0,            1.0.0,          1.0.0",
        "1.0.0-SNAPSHOT, 1.0.0,          1.0.0",
        "1.0.0,          1.0.0-SNAPSHOT, 1.0.0",
        "1.0.0,          0.9 1.0 0.8,    1.0",
        "1.0.0,          0.10 0.9,       0.10"
    })
    void acceptsVersionThatMeetsEveryMinimum(String programVersion, String minimumReleases, String highestRecorded) {
        assertThat(SchemaVersion.ofNewerSchema("9", programVersion, List.of(minimumReleases.split(" "))))
                .returns(Compatibility.NEWER, SchemaVersion::compatibility)
                .extracting(version -> version.message().toLogMessage())
                .isEqualTo(LogMessage.of("the schema is newer than this release. The two are still compatible.")
                        .with("found", 9)
                        .with("needed", SchemaVersion.REQUIRED_VERSION)
                        .with("program", programVersion)
                        .append(" works-with-from=" + highestRecorded));
    }

    @ParameterizedTest
    @CsvSource({
        "0.9.9, 1.0,         Run release 1.0 or later",
        "0.9.9, 0.10,        Run release 0.10 or later",
        "0.9.9, 0.1 1.0 0.2, Run release 1.0 or later",
        "9.9,   0.1  0.1,    Run the release that migrated it",
        "9.9,   soon,        Run the release that migrated it",
        "'',    0.1,         Run release 0.1 or later",
        "dev,   0.1,         Run release 0.1 or later"
    })
    void rejectsVersionIfAnyMigrationIsIncompatible(String programVersion, String minimumReleases, String advice) {
        var version = SchemaVersion.ofNewerSchema("9", programVersion, List.of(minimumReleases.split(" ")));

        assertThat(version.compatibility()).isEqualTo(Compatibility.TOO_NEW);
        assertThat(version.message().text()).contains(advice + ". found=9");
    }
}
