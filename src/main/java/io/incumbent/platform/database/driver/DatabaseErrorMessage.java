package io.incumbent.platform.database.driver;

import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.joining;

import io.incumbent.platform.config.DataSourceUrl;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.FailureKind;
import io.incumbent.platform.logging.FailureMessage;
import io.incumbent.platform.logging.LogText;
import jakarta.inject.Singleton;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/** Formats a database error as one line with advice, the relevant setting and the server's message. */
@Singleton
public final class DatabaseErrorMessage implements FailureMessage {

    private static final String INVALID_URL = "(invalid)";

    private record Setting(String key, String value) {}

    private final DatabaseConfig config;
    private final List<DataSourceUrl> urlsInService;
    private final DataSourceUrl setupUrl;

    DatabaseErrorMessage(DatabaseConfig config, Config settings) {
        this.config = config;
        this.urlsInService = DataSourceUrl.IN_SERVICE.stream()
                .map(name -> DataSourceUrl.of(settings, name))
                .distinct()
                .toList();
        this.setupUrl = DataSourceUrl.of(settings, "setup");
    }

    @Override
    public FailureKind kind(Throwable error) {
        return PostgresFailure.of(error);
    }

    /** Returns a message that never contains a password. */
    @Override
    public Diagnosis explain(Throwable error) {
        var kind = PostgresFailure.of(error);
        var advice = LoginError.find(error)
                .map(login -> login.advice() + ".")
                .or(() -> PostgresSslFactory.NAMES.advice(error))
                .orElse(kind.advice + ".");
        var message = explain(kind, advice, describeCause(error), suspectedUrls(error));
        return PostgresFailure.innermostSqlError(error)
                .map(SQLException::getSQLState)
                .map(state -> message.with("state", state).withPublicDetails(" (state=" + state + ")"))
                .orElse(message);
    }

    /** Explains a problem of a known kind, such as one that the schema validation found. */
    public Diagnosis explain(PostgresFailure kind, String problem) {
        return explain(kind, kind.advice + ".", problem, urlsInService);
    }

    private Diagnosis explain(PostgresFailure kind, String advice, String problem, List<DataSourceUrl> urls) {
        var setting = relevantSetting(kind, urls);
        // The details contain hostnames, usernames and database names, which only operators may see.
        return Diagnosis.ofRetried(kind.summary + ".", advice)
                .with("key", setting.key())
                .with("value", setting.value())
                .withQuoted("error", problem)
                .withPublicDetails("");
    }

    /** Returns whether the error may resolve without intervention. An unknown host may get its DNS record later. */
    public boolean isTransient(Throwable error) {
        var kind = PostgresFailure.of(error);
        return kind == PostgresFailure.HOST_UNKNOWN
                || kind == PostgresFailure.TIMEOUT
                || PostgresFailure.innermostSqlError(error)
                        .filter(SqlStates::isTransient)
                        .isPresent();
    }

    /** Returns the URL of a failed login. Other errors name no URL, so all URLs used after setup are returned. */
    private List<DataSourceUrl> suspectedUrls(Throwable error) {
        var failedUrl = LoginDriver.failedUrl(error).orElse(null);
        return Stream.concat(urlsInService.stream(), Stream.of(setupUrl))
                .filter(url -> url.value().equals(failedUrl))
                .findFirst()
                .map(List::of)
                .orElse(urlsInService);
    }

    private Setting relevantSetting(PostgresFailure kind, List<DataSourceUrl> urls) {
        return switch (kind) {
            case PASSWORD_MISSING -> new Setting("incumbent.database.password", "(none)");
            case PASSWORD_REFUSED -> hasParameter(urls, "password") ? urlSetting(urls) : passwordSetting();
            case USER_REFUSED, RIGHTS_MISSING, ROW_SECURITY, TABLES_MISSING, SCHEMA_MISSING ->
                hasParameter(urls, "user") ? urlSetting(urls) : userSetting();
            default -> urlSetting(urls);
        };
    }

    private Setting passwordSetting() {
        return config.passwordFile()
                .map(file -> new Setting(DatabaseCredentials.PASSWORD_FILE, file))
                .orElse(new Setting("incumbent.database.password", "(hidden)"));
    }

    private Setting userSetting() {
        return config.usernameFile()
                .map(file -> new Setting(DatabaseCredentials.USERNAME_FILE, file))
                .orElse(new Setting("incumbent.database.username", config.username()));
    }

    private static boolean hasParameter(List<DataSourceUrl> urls, String name) {
        return urls.stream().anyMatch(url -> PostgresUri.hasParameter(jdbcUrl(url), name));
    }

    private static Setting urlSetting(List<DataSourceUrl> urls) {
        // A JDBC URL has its credentials in parameters, so removing those is safe whichever characters they contain.
        return new Setting(
                urls.stream().map(DataSourceUrl::key).collect(joining(",")),
                urls.stream()
                        .map(url -> LogText.withoutParameters(jdbcUrl(url)))
                        .collect(joining(",")));
    }

    /** Returns a placeholder for an invalid URL, because per-data-source URLs are not validated at startup. */
    private static String jdbcUrl(DataSourceUrl url) {
        try {
            var jdbcUrl = PostgresUri.toJdbcUrl(url.value());
            return jdbcUrl.startsWith("jdbc:postgresql:") ? jdbcUrl : INVALID_URL;
        } catch (IllegalArgumentException _) {
            return INVALID_URL;
        }
    }

    /** Describes the innermost SQL error, or the root cause if there is none. Wrapper exceptions are ignored. */
    private static String describeCause(Throwable error) {
        var innermost = PostgresFailure.innermostSqlError(error)
                .map(DatabaseErrorMessage::unwrapUnexpectedError)
                .orElseGet(() -> Causes.of(error).reduce(error, (outer, inner) -> inner));
        var message =
                requireNonNullElse(innermost.getMessage(), innermost.getClass().getSimpleName());
        return LogText.detail(message.lines().findFirst().orElse("")).replace('"', '\'');
    }

    /** Returns the cause of the driver's "unexpected error", which says only "Something unusual has occurred". */
    private static Throwable unwrapUnexpectedError(SQLException error) {
        return SqlStates.UNEXPECTED_DRIVER_ERROR.equals(error.getSQLState())
                ? requireNonNullElse(error.getCause(), error)
                : error;
    }
}
