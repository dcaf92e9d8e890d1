package io.incumbent.platform.database.schema;

import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.LogMessage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.MigrationVersion;

/**
 * The result of comparing the schema version with the version that this release needs. The version is queried directly,
 * because Flyway would read every migration file even when there is nothing to migrate.
 *
 * @param message describes both versions and how to resolve a mismatch. It is empty if the schema is current.
 * @param requiresStop whether the instances that use the schema must be stopped before it is migrated
 */
public record SchemaVersion(Compatibility compatibility, Diagnosis message, boolean requiresStop) {

    /** The version of the latest migration in this release. */
    public static final int REQUIRED_VERSION = 34;

    /** The oldest schema version whose instances may keep running during a migration. */
    private static final int OLDEST_ROLLING_VERSION = 25;

    /** Differs from Flyway's default table name, so that an application in the same schema can use Flyway too. */
    static final String HISTORY_TABLE = "incumbent_schema_history";

    private static final String NOT_INSTALLED = "none";

    /** Returns no row if the user cannot access any schema. */
    private static final String HISTORY_EXISTS =
            "SELECT to_regclass('incumbent_schema_history') IS NOT NULL WHERE current_schema() IS NOT NULL";

    /** Lists the applied migrations, excluding the baseline row. */
    private static final String SELECT_APPLIED_VERSIONS =
            "SELECT version FROM incumbent_schema_history WHERE type = 'SQL' AND success ORDER BY installed_rank";

    /** Lists, for each applied migration, the oldest release that is compatible with it. */
    private static final String SELECT_MIN_COMPATIBLE_RELEASES = """
            SELECT works_with_from
              FROM incumbent_schema_history h LEFT JOIN schema_compatibility c ON c.version::text = h.version
             WHERE type = 'SQL' AND success
            """;

    /** Describes whether this release can use the schema. */
    public enum Compatibility {
        /** Migrations are missing. */
        BEHIND,
        CURRENT,
        /** A newer release has migrated the schema, and every migration is marked as compatible with this release. */
        NEWER,
        /** A newer release has migrated the schema and may have changed objects that this release uses. */
        TOO_NEW
    }

    /**
     * @param programVersion the version of this release
     * @throws SQLException if a query fails or the user cannot access any schema
     */
    static SchemaVersion read(Connection connection, SchemaConfig config, String programVersion) throws SQLException {
        var configuredSchema = config.name();
        if (configuredSchema.isPresent() && !SchemaLocation.exists(connection, configuredSchema.get())) {
            return behind(NOT_INSTALLED, /* requiresStop= */ false);
        }
        boolean hasHistory = Sql.queryFirst(connection, HISTORY_EXISTS, row -> row.getBoolean(1))
                .orElseThrow(() -> new SQLException(
                        "the search_path contains no schema that the user can access", SqlStates.INVALID_SCHEMA_NAME));
        if (!hasHistory) {
            return behind(NOT_INSTALLED, /* requiresStop= */ false);
        }
        if (FirstReleaseUpgrade.isNeeded(connection)) {
            // The first release used the same version numbers for other migrations.
            return behind("0", /* requiresStop= */ true);
        }
        var applied = queryStrings(connection, SELECT_APPLIED_VERSIONS);
        var known = IntStream.rangeClosed(1, REQUIRED_VERSION)
                .mapToObj(String::valueOf)
                .toList();
        if (!known.containsAll(applied)) {
            return ofNewerSchema(
                    applied.getLast(), programVersion, queryStrings(connection, SELECT_MIN_COMPATIBLE_RELEASES));
        }
        if (applied.size() == REQUIRED_VERSION) {
            return new SchemaVersion(Compatibility.CURRENT, Diagnosis.of("", ""), /* requiresStop= */ false);
        }
        return applied.isEmpty()
                ? behind(NOT_INSTALLED, /* requiresStop= */ false)
                : behind(applied.getLast(), applied.size() < OLDEST_ROLLING_VERSION);
    }

    private static SchemaVersion behind(String foundVersion, boolean requiresStop) {
        return new SchemaVersion(
                Compatibility.BEHIND,
                Diagnosis.of(
                                "waiting for the schema to be migrated.",
                                "Run `incumbent migrate`, or set the user's search_path to the schema that contains"
                                        + " the tables.")
                        .with("found", foundVersion)
                        .with("needed", REQUIRED_VERSION),
                requiresStop);
    }

    /**
     * Decides whether this release can use a schema that a newer release has migrated.
     *
     * @param minReleases the oldest compatible release for each applied migration, including those of this release
     */
    static SchemaVersion ofNewerSchema(String foundVersion, String programVersion, List<String> minReleases) {
        var minRelease = latestRelease(minReleases);
        var current = parseRelease(programVersion);
        boolean usable =
                current.isPresent() && minRelease.isPresent() && current.get().compareTo(minRelease.get()) >= 0;
        var advice = usable
                ? "The two are still compatible"
                : minRelease
                        .map("This release cannot use it safely. Run release %s or later"::formatted)
                        .orElse("It does not record which releases are compatible. Run the release that migrated it");
        var details = LogMessage.of("")
                .with("found", foundVersion)
                .with("needed", REQUIRED_VERSION)
                .with("program", programVersion)
                .append(" works-with-from="
                        + minRelease.map(MigrationVersion::toString).orElse("unknown"));
        return new SchemaVersion(
                usable ? Compatibility.NEWER : Compatibility.TOO_NEW,
                Diagnosis.of("the schema is newer than this release.", advice + ".")
                        .withDetails(details),
                /* requiresStop= */ false);
    }

    /** Returns the latest of the releases, or empty if any of them is not a valid version. */
    private static Optional<MigrationVersion> latestRelease(List<String> releases) {
        var valid =
                releases.stream().flatMap(text -> parseRelease(text).stream()).toList();
        return valid.size() == releases.size() ? valid.stream().max(Comparator.naturalOrder()) : Optional.empty();
    }

    /** Parses a version for numeric comparison. A snapshot or release candidate counts as the final release. */
    private static Optional<MigrationVersion> parseRelease(String text) {
        try {
            return Optional.of(MigrationVersion.fromVersion(text.replaceFirst("[-+].*", "")));
        } catch (FlywayException e) {
            return Optional.empty();
        }
    }

    /** Returns the first column of each row, with null mapped to an empty string. */
    private static List<String> queryStrings(Connection connection, String query) throws SQLException {
        return Sql.query(connection, query, row -> Objects.requireNonNullElse(row.getString(1), ""));
    }
}
