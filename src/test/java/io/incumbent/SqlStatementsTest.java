package io.incumbent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks every {@link SqlStatement} of the application, whether or not another test runs it. Statements repeat short
 * fragments instead of sharing them, so this class also checks that the copies agree.
 */
@NeedsServers
class SqlStatementsTest {

    private static final Path SQL_DIRECTORY = Path.of("src/main/resources/sql");
    private static final Pattern DECLARATION = Pattern.compile("SqlStatement\\s*(\\.|::)\\s*(of|load)\\b");

    private static final List<Constant> CONSTANTS = new ArrayList<>();

    private record Constant(SourceFile file, Field field, SqlStatement statement) {
        @Override
        public String toString() {
            return file.name() + " " + field.getName();
        }
    }

    @BeforeAll
    static void findConstants() throws ReflectiveOperationException {
        for (var file : declaringFiles()) {
            var type = Class.forName(
                    "io.incumbent." + file.packageName() + "." + file.name().replace(".java", ""));
            for (var field : type.getDeclaredFields()) {
                if (field.getType() == SqlStatement.class && Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    CONSTANTS.add(new Constant(file, field, (SqlStatement) field.get(null)));
                }
            }
        }
    }

    private static List<SourceFile> declaringFiles() {
        return SourceFile.readAll("main").stream()
                .filter(file -> DECLARATION.matcher(file.code()).find())
                .filter(file -> !file.name().equals("ClaimVariant.java")) // See StatementPlansTest.
                .toList();
    }

    /** The other tests rely on this rule, and it ensures that no statement is parsed more than once. */
    @Test
    void everyStatementIsPrivateConstant() {
        assertThat(CONSTANTS).isNotEmpty().allMatch(constant -> Modifier.isPrivate(constant.field.getModifiers()));
        assertThat(declaringFiles())
                .allSatisfy(file -> assertThat(CONSTANTS)
                        .filteredOn(constant -> constant.file.equals(file))
                        .hasSameSizeAs(
                                DECLARATION.matcher(file.code()).results().toList()));
    }

    @Test
    void everyUseBindsExactlyTheParametersOfItsStatement() {
        var binders = SourceFile.readAll("main").stream()
                .map(SourceFile::text)
                .filter(text -> text.contains("SqlStatement bind"))
                .toList();

        assertThat(CONSTANTS).allSatisfy(constant -> {
            var uses = new ParameterBindings(constant.file.text(), binders).of(constant.field.getName());
            var parameters = Set.copyOf(constant.statement.parameters());

            assertThat(uses)
                    .isNotEmpty()
                    .allSatisfy(bound -> assertThat(bound).containsExactlyInAnyOrderElementsOf(parameters));
        });
    }

    @Test
    void followsStatementThroughChoicesVariablesAndMethods() {
        var source = """
                class Table {
                    void run(boolean first) {
                        var chosen = first ? FIRST : SECOND;
                        var keyed = Keys.bind(SECOND.with("d", 4));
                        withRow(chosen.with("a", 1)).with("c", 3).then(keyed).execute(connection);
                    }

                    SqlStatement withRow(SqlStatement statement) {
                        return statement.with("b", 2);
                    }
                }
                """;
        var binder = "class Keys { static SqlStatement bind(SqlStatement query) { return query.with(\"e\", 5); } }";
        var bindings = new ParameterBindings(source, List.of(binder));

        assertThat(bindings.of("FIRST")).containsExactly(List.of("a", "b", "c"));
        assertThat(bindings.of("SECOND")).containsExactly(List.of("a", "b", "c"), List.of("d", "e"));
    }

    @Test
    void everyStatementInResourcesIsLoaded() throws IOException {
        var loaded = CONSTANTS.stream()
                .map(constant -> constant.statement.toString())
                .toList();

        for (var file : filesIn(SQL_DIRECTORY)) {
            var path = SQL_DIRECTORY.relativize(file).toString();
            if (path.equals("webhook/claim.sql")) {
                continue; // This is the template of ClaimVariant.
            }
            var names = Pattern.compile("(?m)^-- name: (.*)")
                    .matcher(Files.readString(file))
                    .results()
                    .map(match -> match.group(1));

            assertThat(names)
                    .isNotEmpty()
                    .allMatch(name ->
                            loaded.contains(SqlStatement.load(path, name).toString()));
        }
    }

    /** PostgreSQL parses and analyzes each statement without running it. */
    @Test
    void everyStatementIsValidForCurrentSchema() throws SQLException {
        var url = PostgresServer.shared().migratedDatabase();
        PostgresServer.execute(url, "ALTER TABLE flyway_schema_history RENAME TO incumbent_schema_history");

        try (var connection = PostgresServer.connect(url)) {
            assertThat(CONSTANTS).allSatisfy(constant -> {
                try (var statement = connection.prepareStatement(constant.statement.toString())) {
                    assertThatCode(statement::getParameterMetaData).doesNotThrowAnyException();
                }
            });
        }
    }

    /** Wherever the text in the first column occurs, it must be part of the text that the second column matches. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'leadership'::regclass | \\(hashtextextended\\([:\\w.]*group_name, 'leadership'::regclass::oid::bigint\\)\\)
            hashtextextended       | pg_(try_)?advisory_xact_lock(_shared)?\\(hashtextextended\\([:\\w.]+, 'leadership'
            pg_current_xact_id     | \\(SELECT CASE WHEN pg_is_in_recovery\\(\\) THEN pg_current_xact_id\\(\\) IS NULL \
            ELSE true END\\)
            BETWEEN l.released_at  | l.reservation < interval '1 minute' \
            AND clock_timestamp\\(\\) BETWEEN l.released_at AND l.released_at \\+ l.reservation
            l.ttl >                | l.ttl > interval '0' AND l.ttl <= interval '1 hour'
            AND t.expires_at >     | t.released_at IS NULL AND t.expires_at > clock_timestamp\\(\\) \
            AND t.expires_at <= clock_timestamp\\(\\) \\+ interval '1 hour'
            """)
    void electionRepeatsExpressionsUnchanged(String marker, String expression) throws IOException {
        var sql = read(SQL_DIRECTORY.resolve("election"))
                + read(Path.of("src/main/resources/db/migration/V23__fence_keepalives.sql"));
        long markers =
                Pattern.compile(marker, Pattern.LITERAL).matcher(sql).results().count();

        assertThat(markers).isGreaterThan(1);
        assertThat(Pattern.compile(expression).matcher(sql).results().count()).isEqualTo(markers);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            election/instance_metadata.sql | 2 | INSERT INTO instance_metadata      | :renew_interval_ms
            election/leadership.sql        | 3 | left(l.bid                         | AS left_millis
            election/leadership_lease.sql  | 2 | l.released_bid NOT IN              | interval '1 hour') END
            election/leadership_lease.sql  | 2 | AS granted_term                    | r ON true
            election/leadership_lease.sql  | 2 | notifications =                    | notification_count + 1
            election/fence.sql             | 2 | JOIN leadership l                  | OF route
            election                       | 3 | SELECT left(l.successor            | r ON true
            webhook/intake.sql             | 2 | WITH input                         | i.ordering_key,
            webhook/claim.sql              | 2 | AND d.signal <> ALL                | SKIP LOCKED
            webhook/claimed_signals.sql    | 6 | WHERE d.signal = i.signal          | i.attempt
            webhook/claimed_signals.sql    | 3 | SELECT d.signal, i.n               | i.attempt
            webhook/claimed_signals.sql    | 2 | CASE WHEN getdatabaseencoding      | AS detail
            webhook/expiry.sql             | 2 | AND (d.status <>                   | :instance))
            webhook                        | 4 | CASE WHEN jsonb_array_length       | 'to',
            """)
    void copiesOfLongerFragmentsAreEqual(String path, int copies, String start, String end) throws IOException {
        var fragments = Pattern.compile(Pattern.quote(start) + ".*?" + Pattern.quote(end))
                .matcher(read(SQL_DIRECTORY.resolve(path)))
                .results()
                .map(match -> match.group())
                .toList();

        assertThat(fragments).hasSize(copies).containsOnly(fragments.getFirst());
    }

    /**
     * A pooler such as Pgpool-II sends a plain {@code SELECT} to a standby, where a lock or a setting has no effect. A
     * locking clause makes it treat the statement as a write.
     */
    @Test
    void selectsThatLockOrChangeSettingsAreRoutedToPrimary() {
        var needsPrimary =
                Pattern.compile("(?s)\\s*SELECT.*(pg_advisory_xact_lock|set_config\\([^()]*true\\)|\\) route\\b).*");

        assertThat(CONSTANTS)
                .flatMap(constant ->
                        List.of(oneLine(constant.statement.toString()).split(";", -1)))
                .filteredOn(needsPrimary.asMatchPredicate())
                .isNotEmpty()
                .allMatch(sql -> sql.endsWith("FOR KEY SHARE") || sql.endsWith("FOR KEY SHARE OF route"));
    }

    /** Returns the SQL of a file or directory on one line, without comments. */
    private static String read(Path path) throws IOException {
        var sql = new StringBuilder();
        for (var file : filesIn(path)) {
            sql.append(oneLine(Files.readString(file).replaceAll("(?m)--( .*)?$", "")));
        }
        return sql.toString();
    }

    private static String oneLine(String sql) {
        return sql.replaceAll("\\s+", " ").replaceAll("(?<=\\() | (?=[),;])", "");
    }

    private static List<Path> filesIn(Path path) throws IOException {
        try (var files = Files.walk(path)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
