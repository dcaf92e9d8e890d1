package io.incumbent;

import static java.util.stream.Collectors.flatMapping;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the source code against the dependency rules in ARCHITECTURE.md and a few style rules. */
class ArchitectureTest {

    /** The top-level packages, from the bottom layer to the top. Packages in the same layer are independent. */
    private static final List<Set<String>> LAYERS = List.of(
            Set.of("platform"),
            Set.of("election"),
            Set.of("schedule"),
            Set.of("webhook", "run", "proxy"),
            Set.of("metrics", "cli"),
            Set.of("api"),
            Set.of("check"),
            Set.of("app"));

    /** Packages that must not do I/O, start threads or write logs. */
    private static final Set<String> PURE_PACKAGES =
            Set.of("platform.time", "election.protocol", "election.work", "run.protocol", "run.lifecycle");

    /** The classes in {@link #PURE_PACKAGES} that connect a state machine to the rest of the process. */
    private static final Set<String> SHELLS = Set.of("WorkTracker.java", "FailureBackoff.java");

    /**
     * Matches the imports that are allowed in {@link #PURE_PACKAGES}: annotations, and JDK packages without side
     * effects.
     */
    private static final Pattern ALLOWED_PURE_IMPORT =
            Pattern.compile("java\\.(lang|math|time|util)\\.(?!concurrent\\.|logging\\.).*"
                    + "|org\\.apache\\.commons\\.lang3\\.compare\\..*"
                    + "|org\\.jspecify\\.annotations\\..*|(com\\.oracle\\.svm|org\\.graalvm)\\..*");

    private static final Pattern LIFECYCLE_EVENT =
            Pattern.compile("io\\.quarkus\\.runtime\\.(Startup|Shutdown\\w*)Event");
    private static final Pattern RECORD_BEAN =
            Pattern.compile("^@(Singleton|ApplicationScoped|Dependent)\\b[^{]*?^(public )?record ", Pattern.MULTILINE);

    /** The Java client supports JDKs without unnamed variables, so it has other names for an unused parameter. */
    private static final Pattern FILTER_IGNORING_ITS_VALUE =
            Pattern.compile("\\.filter\\(\\s*\\(?(?:\\w+ )?(?:_+|unused|ignored?)\\)?\\s*->");

    private static final Pattern SUPERVISOR_START =
            Pattern.compile("ProgramProcess\\.prepare|new (?:ProgramRunner|SpareSupervisors)\\(");

    private static final String SQL_COMMAND =
            "(?:SELECT|WITH|INSERT|UPDATE|DELETE|SET|CREATE|ALTER|DROP|LOCK|GRANT|LISTEN|UNLISTEN|NOTIFY)\\s";

    /** Matches a text block or a string literal that starts with a SQL command. */
    private static final Pattern SQL_LITERAL =
            Pattern.compile("(?s)(?:\"\"\"\\s*%1$s.*?\"\"\"|\"%1$s(?:[^\"\\\\]|\\\\.)*+\")".formatted(SQL_COMMAND));

    private static final int MAX_POSITIONAL_PARAMETERS = 3;
    private static final int MAX_LINES_PER_FILE = 400;
    private static final int MAX_LINE_LENGTH = 120;

    private static final List<SourceFile> MAIN_SOURCES = SourceFile.readAll("main");

    @Test
    void packagesUseOnlyLowerLayers() {
        assertThat(findDependencies((from, to) -> !topLevel(from).equals(topLevel(to)) && layerOf(to) >= layerOf(from)))
                .isEmpty();
    }

    @Test
    void productsUseOnlyPublicElectionApi() {
        var clients = Set.of("schedule", "webhook", "run", "proxy");

        assertThat(findDependencies((from, to) -> clients.contains(topLevel(from)) && to.startsWith("election.")))
                .isEmpty();
    }

    @Test
    void electionPackagesUseOnlyThoseListedBeforeThem() {
        var order = Stream.of(("protocol store work eligibility restart loop consent postgres redis.client redis fence"
                                + " handover session history status monitoring routing wiring")
                        .split(" ", -1))
                .map("election."::concat)
                .toList();

        assertThat(findDependencies(
                        (from, to) -> from.startsWith("election.") && order.indexOf(to) > order.indexOf(from)))
                .isEmpty();
    }

    @Test
    void packagesHaveNoCycles() {
        var graph = MAIN_SOURCES.stream()
                .collect(groupingBy(
                        SourceFile::packageName, flatMapping(file -> file.usedPackages().stream(), toSet())));

        assertThat(graph.keySet())
                .isNotEmpty()
                .noneMatch(name -> reachableFrom(name, graph).contains(name));
    }

    /** The simulation relies on this rule to run the protocol in virtual time. */
    @Test
    void protocolImportsOnlySideEffectFreePackages() {
        var pureFiles = MAIN_SOURCES.stream()
                .filter(file -> PURE_PACKAGES.contains(file.packageName()) && !SHELLS.contains(file.name()))
                .toList();
        var libraries = pureFiles.stream()
                .flatMap(file -> file.imports().stream())
                .filter(type -> !type.startsWith("io.incumbent."));

        assertThat(libraries).isNotEmpty().allMatch(ALLOWED_PURE_IMPORT.asMatchPredicate());
        assertThat(pureFiles)
                .allSatisfy(file -> assertThat(file.usedPackages())
                        .allMatch(used -> PURE_PACKAGES.contains(used) || used.equals("election")));
    }

    /** A single observer keeps the order of startup and shutdown in one place. */
    @Test
    void onlyServiceLifecycleObservesStartupAndShutdown() {
        assertThat(MAIN_SOURCES)
                .filteredOn(file -> file.imports().stream().anyMatch(LIFECYCLE_EVENT.asMatchPredicate()))
                .extracting(SourceFile::name)
                .containsExactly("ServiceLifecycle.java");
    }

    /**
     * {@link System#nanoTime} stops while the machine is suspended, so no leadership deadline may depend on it. The
     * classes listed here use it only for measurements, log rate limits, request and connection timeouts, periodic
     * file checks, or random seeds.
     */
    @Test
    void leadershipDoesNotDependOnNanoTime() {
        assertThat(MAIN_SOURCES)
                .filteredOn(file -> file.code().contains("nanoTime"))
                .extracting(SourceFile::name)
                .containsExactlyInAnyOrder(
                        "AcceptLimit.java",
                        "AdmissionLimit.java",
                        "ChannelListener.java",
                        "ClientConnection.java",
                        "ConnectionPool.java",
                        "ElectionSettings.java",
                        "ErrorHandler.java",
                        "Exchange.java",
                        "Exchanges.java",
                        "ClientConnections.java",
                        "HostAddresses.java",
                        "HttpChannel.java",
                        "Upstreams.java",
                        "OpenConnection.java",
                        "ProxyMetrics.java",
                        "ProxyServer.java",
                        "Retention.java",
                        "Routes.java",
                        "SessionSocket.java",
                        "SmokeTestCommand.java",
                        "SystemTicker.java");
    }

    /** A record would expose the bean's collaborators through its accessors, and cannot be intercepted. */
    @Test
    void beansAreNotRecords() {
        assertThat(MAIN_SOURCES)
                .filteredOn(file -> RECORD_BEAN.matcher(file.code()).find())
                .isEmpty();
    }

    /**
     * The cleanup after a supervisor kills every child of the JVM that is younger than the supervisor. In the shared
     * test JVM, that includes the instances and stores of concurrent tests.
     */
    @Test
    void supervisorsStartOnlyInIsolatedTestsOrSeparateJvms() {
        assertThat(SourceFile.readAll("test"))
                .filteredOn(file -> SUPERVISOR_START.matcher(file.code()).find())
                .isNotEmpty()
                .allMatch(
                        file -> file.code().contains("@Isolated") || file.code().contains("void main("));
    }

    @Test
    void filtersTestTheirValue() {
        var sources = Stream.of(
                SourceFile.readAll("main", "test", "harness", "demo", "bench"),
                SourceFile.readModules("clients/java"),
                SourceFile.readModules("examples/quarkus"));

        assertThat(sources.flatMap(List::stream))
                .filteredOn(
                        file -> FILTER_IGNORING_ITS_VALUE.matcher(file.code()).find())
                .as("Use a plain branch for a condition that does not depend on the filtered value")
                .isEmpty();
    }

    @Test
    void sqlHasFewPositionalParameters() {
        assertThat(MAIN_SOURCES.stream()
                        .flatMap(file -> SQL_LITERAL.matcher(file.code()).results()))
                .map(MatchResult::group)
                .isNotEmpty()
                .filteredOn(sql -> sql.chars().filter(c -> c == '?').count() > MAX_POSITIONAL_PARAMETERS)
                .isEmpty();
    }

    /** Only {@code SqlStatement} makes a commit durable, and it has no positional parameters. */
    @Test
    void positionalSqlChangesNoRows() {
        assertThat(MAIN_SOURCES.stream()
                        .flatMap(file -> SQL_LITERAL.matcher(file.code()).results()))
                .map(MatchResult::group)
                .noneMatch(sql -> sql.matches("(?s).*(INSERT INTO|DELETE FROM|UPDATE.*SET).*\\?.*"));
    }

    /** Except in ClaimVariant and EachGroup, only identifiers are spliced in, because they cannot be parameters. */
    @Test
    void sqlIsWrittenInOnePiece() {
        assertThat(MAIN_SOURCES.stream().flatMap(ArchitectureTest::findAssembledSql))
                .containsExactlyInAnyOrder(
                        "ChannelListener.java: \"LISTEN \"",
                        "ChannelListener.java: \"UNLISTEN \"",
                        "ClaimVariant.java: SqlStatement.source",
                        "EachGroup.java: TEMPLATE",
                        "PoolerCheck.java: \"LISTEN \"",
                        "PoolerCheck.java: \"NOTIFY \"",
                        "PoolerCheck.java: \"UNLISTEN \"",
                        "SchemaLocation.java: \"CREATE SCHEMA \\\"\"",
                        "SchemaLocation.java: HAS_GROUP");
    }

    /** Finds the SQL literals, and the variables that hold one, that are concatenated, formatted or modified. */
    private static Stream<String> findAssembledSql(SourceFile file) {
        var code = file.code();
        var variables = Pattern.compile("(\\w+) =\\s*" + SQL_LITERAL)
                .matcher(code)
                .results()
                .map(match -> "|\\b" + match.group(1) + "\\b")
                .collect(joining());
        var assembled = Pattern.compile("(?<before>(?:\\+=?|\\b(?:append|concat|format|StringBuilder)\\()\\s*)?(?<sql>"
                + SQL_LITERAL + variables + "|SqlStatement\\.source)(?<after>\\s*[+.(:])?");
        return assembled
                .matcher(code)
                .results()
                .filter(match -> match.group("before") != null || match.group("after") != null)
                .map(match -> file.name() + ": " + match.group("sql"));
    }

    @Test
    void filesStaySmall() {
        assertThat(MAIN_SOURCES)
                .filteredOn(file -> file.text().lines().count() > MAX_LINES_PER_FILE)
                .isEmpty();
    }

    /** The formatter wraps code, but not comments or string literals. */
    @Test
    void linesFitTheConfiguredWidth() {
        var longLines = SourceFile.readAll("main", "test", "harness", "demo", "bench").stream()
                .flatMap(file -> file.text()
                        .lines()
                        .filter(line -> line.length() > MAX_LINE_LENGTH)
                        .map(line -> file.name() + ": " + line.strip()));

        assertThat(longLines).isEmpty();
    }

    /** Returns an "A uses B" message for each package dependency that matches the condition. */
    private static Stream<String> findDependencies(BiPredicate<String, String> condition) {
        return MAIN_SOURCES.stream()
                .flatMap(file -> file.usedPackages().stream()
                        .filter(used -> condition.test(file.packageName(), used))
                        .map(used -> file + " uses " + used));
    }

    private static String topLevel(String packageName) {
        return packageName.split("\\.", 2)[0];
    }

    private static int layerOf(String packageName) {
        for (int layer = 0; layer < LAYERS.size(); layer++) {
            if (LAYERS.get(layer).contains(topLevel(packageName))) {
                return layer;
            }
        }
        throw new AssertionError("The package " + packageName + " does not belong to any layer.");
    }

    private static Set<String> reachableFrom(String packageName, Map<String, Set<String>> graph) {
        var reached = new HashSet<String>();
        var pending = new ArrayDeque<>(graph.getOrDefault(packageName, Set.of()));
        while (!pending.isEmpty()) {
            var next = pending.pop();
            if (reached.add(next)) {
                pending.addAll(graph.getOrDefault(next, Set.of()));
            }
        }
        return reached;
    }
}
