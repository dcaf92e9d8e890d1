package io.incumbent.platform.database.driver;

import io.incumbent.platform.config.SecretFile;
import io.incumbent.platform.logging.Log;
import io.quarkus.arc.Unremovable;
import io.quarkus.credentials.CredentialsProvider;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Provides the PostgreSQL user and password. Every pool requests them for each new connection.
 *
 * <p>The username file and the password file cannot be read atomically, and may be written at different times. If only
 * one of them has changed, the previous credentials are provided too, so that {@link LoginDriver} can fall back to
 * them.
 */
@Singleton
@Unremovable
class DatabaseCredentials implements CredentialsProvider {

    static final String USERNAME_FILE = "incumbent.database.username-file";
    static final String PASSWORD_FILE = "incumbent.database.password-file";

    private static final Log LOG = Log.of(DatabaseCredentials.class);

    private record Login(String user, Optional<String> password) {}

    private final DatabaseConfig config;
    private final Optional<SecretFile> usernameFile;
    private final Optional<SecretFile> passwordFile;

    private Login current;
    private Login previous;

    /** Also logs the login warnings, because every command that connects to PostgreSQL creates this bean at startup. */
    @Inject
    DatabaseCredentials(DatabaseConfig config, LoginWarnings warnings) {
        this(config);
        warnings.log();
    }

    DatabaseCredentials(DatabaseConfig config) {
        this.config = config;
        this.usernameFile = config.usernameFile().map(path -> new SecretFile(USERNAME_FILE, path));
        this.passwordFile = config.passwordFile().map(path -> new SecretFile(PASSWORD_FILE, path));
        this.current = read();
        this.previous = current;
        warnAboutIgnoredFiles();
    }

    @Override
    public synchronized Map<String, String> getCredentials(String provider) {
        var latest = read();
        if (!latest.equals(current)) {
            previous = current;
            current = latest;
        }
        var credentials = new HashMap<String, String>();
        credentials.put(USER_PROPERTY_NAME, current.user());
        current.password().ifPresent(password -> credentials.put(PASSWORD_PROPERTY_NAME, password));
        if (config.ignoreUrlCredentials()) {
            credentials.put(LoginSettings.IGNORE_URL_CREDENTIALS, "true");
        }
        if (mayBeHalfRotated()) {
            credentials.put(LoginDriver.PREVIOUS_USER, previous.user());
            previous.password().ifPresent(password -> credentials.put(LoginDriver.PREVIOUS_PASSWORD, password));
        }
        return credentials;
    }

    /** Runs on the calling thread, so that opening a connection never waits for a busy worker pool. */
    @Override
    public Uni<Map<String, String>> getCredentialsAsync(String provider) {
        return Uni.createFrom().item(getCredentials(provider));
    }

    private boolean mayBeHalfRotated() {
        boolean sameUser = current.user().equals(previous.user());
        boolean samePassword = current.password().equals(previous.password());
        return usernameFile.isPresent() && passwordFile.isPresent() && sameUser != samePassword;
    }

    private Login read() {
        return new Login(
                usernameFile.map(SecretFile::read).orElseGet(config::username).strip(),
                passwordFile.map(SecretFile::read).or(config::password));
    }

    private void warnAboutIgnoredFiles() {
        boolean usesUrlLogin = !config.ignoreUrlCredentials();
        if (usesUrlLogin && usernameFile.isPresent() && PostgresUri.hasParameter(config.url(), "user")) {
            LOG.warn(USERNAME_FILE + " is ignored for incumbent.database.url. Remove the user from the URL");
        }
        if (usesUrlLogin && passwordFile.isPresent() && PostgresUri.hasParameter(config.url(), "password")) {
            LOG.warn(PASSWORD_FILE + " is ignored for incumbent.database.url. Remove the password from the URL");
        }
    }
}
