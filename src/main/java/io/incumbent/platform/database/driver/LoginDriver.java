package io.incumbent.platform.database.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Log;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.postgresql.hostchooser.CandidateHost;
import org.postgresql.hostchooser.HostChooserFactory;
import org.postgresql.hostchooser.HostRequirement;
import org.postgresql.util.HostSpec;

/**
 * The JDBC driver of all data sources. It extends the PostgreSQL driver with libpq connection URIs, the TLS support of
 * {@link PostgresSslFactory}, a timeout for each host, and logins during a credential rotation.
 */
@RegisterForReflection
public final class LoginDriver extends Driver {

    /** The properties with the credentials to try if the server rejects the current ones. */
    static final String PREVIOUS_USER = "incumbent.previousUser";

    static final String PREVIOUS_PASSWORD = "incumbent.previousPassword";

    /**
     * Large enough to send a term claim in one write. The driver's default splits it, and a process that paused between
     * the writes would keep the locks of the first statements. This is also the most that one TLS record holds.
     */
    private static final int SEND_BUFFER_BYTES = 16_384;

    /**
     * The URL parameter that keeps the configured {@code prepareThreshold}. Named statements are unsafe behind a
     * pooler, so connections start without them, and {@code PoolerCheck} applies the threshold only to direct ones.
     */
    public static final String DIRECT_THRESHOLD = "directPrepareThreshold";

    private static final Log LOG = Log.of(LoginDriver.class);

    /** Shared by all data sources, like the driver's own host status. */
    private static final HostOrder HOST_ORDER = new HostOrder();

    private volatile boolean usingPreviousCredentials;

    /** Attaches the URL to an error without changing its type, and without showing the URL in a stack trace. */
    private static final class FailedLogin extends Exception {
        private final String url;

        FailedLogin(String url) {
            super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
            this.url = url;
        }
    }

    /** Accepts every URL, because Agroal would log a rejected one with its password. A bad URL fails to connect. */
    @Override
    public boolean acceptsURL(String url) {
        return true;
    }

    @Override
    public Connection connect(String url, @Nullable Properties defaults) throws SQLException {
        try {
            return logIn(new LoginSettings(url, Objects.requireNonNullElseGet(defaults, Properties::new)));
        } catch (SQLException e) {
            e.addSuppressed(new FailedLogin(url.strip()));
            throw e;
        }
    }

    /** Returns the URL whose login caused an error, or empty if the error is not a login failure. */
    static Optional<String> failedUrl(Throwable error) {
        return Causes.of(error)
                .flatMap(cause -> Stream.of(cause.getSuppressed()))
                .flatMap(suppressed -> suppressed instanceof FailedLogin login ? Stream.of(login.url) : Stream.empty())
                .findFirst();
    }

    private Connection logIn(LoginSettings settings) throws SQLException {
        var address = settings.address();
        var properties = settings.properties();
        properties.putIfAbsent(PGProperty.MAX_SEND_BUFFER_SIZE.getName(), Integer.toString(SEND_BUFFER_BYTES));
        if (PostgresSslFactory.isNeeded(properties)) {
            PGProperty.SSL_FACTORY.set(properties, PostgresSslFactory.class.getName());
        }
        try {
            var connection = open(address, properties);
            usingPreviousCredentials = false;
            return connection;
        } catch (SQLException e) {
            var failure = PostgresFailure.of(e);
            if (failure != PostgresFailure.PASSWORD_REFUSED && failure != PostgresFailure.USER_REFUSED) {
                throw e;
            }
            var rejection = withWhitespaceHint(e, properties);
            if (properties.getProperty(PREVIOUS_USER) == null) {
                throw rejection;
            }
            return openWithPreviousCredentials(address, properties, rejection);
        }
    }

    /**
     * Tries the hosts one at a time. Given several hosts, the driver would share one connect timeout among them, so an
     * unresponsive host would leave no time for the primary that has replaced it.
     */
    private Connection open(String address, Properties properties) throws SQLException {
        var hosts = candidateHosts(properties);
        while (true) {
            var candidate = hosts.next();
            var onlyCandidate = "&PGHOST=%s&PGPORT=%d&targetServerType=%s"
                    .formatted(
                            URLEncoder.encode(candidate.hostSpec.getHost(), UTF_8),
                            candidate.hostSpec.getPort(),
                            candidate.targetServerType.name());
            try {
                var connection = Objects.requireNonNull(super.connect(address + onlyCandidate, properties));
                HOST_ORDER.onSuccess(candidate.hostSpec);
                return connection;
            } catch (SQLException e) {
                HOST_ORDER.onFailure(candidate.hostSpec, e);
                if (!hosts.hasNext() || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    /** Returns at least one host. Skips hosts that recently failed or were replicas, unless none would remain. */
    private static Iterator<CandidateHost> candidateHosts(Properties properties) throws SQLException {
        var names = properties.getProperty(PGProperty.PG_HOST.getName(), "").split(",", -1);
        var ports = properties.getProperty(PGProperty.PG_PORT.getName(), "").split(",", -1);
        var localAddress = PGProperty.LOCAL_SOCKET_ADDRESS.getOrDefault(properties);
        var hosts = IntStream.range(0, names.length)
                .mapToObj(i -> new HostSpec(names[i], Integer.parseInt(ports[i]), localAddress))
                .toArray(HostSpec[]::new);
        var type = String.valueOf(PGProperty.TARGET_SERVER_TYPE.getOrDefault(properties));
        try {
            var chooser =
                    HostChooserFactory.createHostChooser(hosts, HostRequirement.getTargetServerType(type), properties);
            return HOST_ORDER.sort(chooser).iterator();
        } catch (IllegalArgumentException _) {
            throw new SQLException("Invalid targetServerType value: " + type, SqlStates.UNABLE_TO_CONNECT);
        }
    }

    private Connection openWithPreviousCredentials(String address, Properties properties, SQLException rejection)
            throws SQLException {
        var previous = new Properties(properties);
        PGProperty.USER.set(previous, properties.getProperty(PREVIOUS_USER));
        PGProperty.PASSWORD.set(previous, properties.getProperty(PREVIOUS_PASSWORD));
        try {
            var connection = open(address, previous);
            if (!usingPreviousCredentials) {
                usingPreviousCredentials = true;
                LOG.warn("PostgreSQL rejected the new credentials, so the previous ones are used. If this persists,"
                        + " check incumbent.database.username-file and incumbent.database.password-file");
            }
            return connection;
        } catch (SQLException e) {
            rejection.addSuppressed(e);
            throw rejection;
        }
    }

    /** If the password starts or ends with whitespace, says so in the error message, which only operators see. */
    private static SQLException withWhitespaceHint(SQLException error, Properties properties) {
        var password = properties.getProperty(PGProperty.PASSWORD.getName(), "");
        if (password.equals(password.strip())) {
            return error;
        }
        var position = password.equals(password.stripTrailing()) ? "leading" : "trailing";
        var firstLine = String.valueOf(error.getMessage()).lines().findFirst().orElse("");
        var hinted = new SQLException(
                firstLine + " (the password has " + position + " whitespace; remove it unless it is intended)",
                error.getSQLState());
        hinted.addSuppressed(error);
        return hinted;
    }
}
