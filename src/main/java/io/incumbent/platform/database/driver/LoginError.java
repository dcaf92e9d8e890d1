package io.incumbent.platform.database.driver;

import static io.incumbent.platform.database.driver.PostgresFailure.CERTIFICATE_UNTRUSTED;
import static io.incumbent.platform.database.driver.PostgresFailure.DATABASE_MISSING;
import static io.incumbent.platform.database.driver.PostgresFailure.NO_CONNECTION_IN_TIME;
import static io.incumbent.platform.database.driver.PostgresFailure.PASSWORD_MISSING;
import static io.incumbent.platform.database.driver.PostgresFailure.PASSWORD_REFUSED;
import static io.incumbent.platform.database.driver.PostgresFailure.TLS_FAILED;
import static io.incumbent.platform.database.driver.PostgresFailure.TLS_NOT_SPOKEN;
import static io.incumbent.platform.database.driver.PostgresFailure.TOO_MANY_CONNECTIONS;
import static io.incumbent.platform.database.driver.PostgresFailure.UNREACHABLE;
import static io.incumbent.platform.database.driver.PostgresFailure.URL_REFUSED;
import static io.incumbent.platform.database.driver.PostgresFailure.USER_REFUSED;

import io.incumbent.platform.logging.Causes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A login failure that is recognized by its message, because its SQLSTATE is too general. The driver reports almost all
 * its own errors as connection failures, and PgBouncer reports all its errors as protocol violations.
 */
record LoginError(Pattern message, PostgresFailure kind, String advice) {

    /** Matches connection exceptions, authorization failures and invalid parameter values. */
    private static final Pattern LOGIN_STATES = Pattern.compile("08...|28...|22023");

    private static final List<LoginError> ALL = List.of(
            // The driver
            of("does not support SSL", TLS_NOT_SPOKEN),
            of("no password was provided|password is an empty string", PASSWORD_MISSING),
            of("could not be verified by hostnameverifier", CERTIFICATE_UNTRUSTED),
            of(
                    PostgresSslFactory.ERROR_PREFIX + "|SSL root certificate|SSL certificate|SSL key|private key"
                            + "|cert(ificate)? chain|PKCS ?#?12|KeyManager|SSL context|cryptographic algorithm",
                    TLS_FAILED,
                    "Check that sslrootcert, sslcert and sslkey name valid files that this process can read, and that"
                            + " sslpassword is correct if the key is encrypted"),
            of(
                    "channel binding",
                    TLS_FAILED,
                    "Channel binding requires TLS, SCRAM authentication, and a server certificate that is signed with"
                            + " RSA or ECDSA. If the server cannot provide these, replace the channel binding parameter"
                            + " with sslmode=verify-full"),
            of(
                    LoginSettings.INVALID_URL + "|Invalid \\w+ value|could not be instantiated|parameter value must be",
                    URL_REFUSED,
                    "Correct the URL; see docs/reference/database-urls.md"),
            of(
                    "error occurred while setting up the SSL connection",
                    UNREACHABLE,
                    "The server does not use the PostgreSQL protocol. Check the host and port"),
            // A server that rejects the client certificate can close the connection before the driver reads its alert.
            of(
                    "^SSL error: (Broken pipe|Connection reset)",
                    TLS_FAILED,
                    "The server closed the connection during the handshake. Check its log, and that the certificate"
                            + " in sslcert is unexpired and issued by a CA that the server trusts"),
            of(
                    "not allowed by requireAuth",
                    URL_REFUSED,
                    "Configure pg_hba.conf to use an authentication method that require_auth allows"),
            of(
                    "does not support GSS Enc",
                    URL_REFUSED,
                    "Enable GSSAPI encryption on the server, or replace gssencmode with sslmode=verify-full"),
            // The server
            of(
                    "requires a valid client certificate|certificate authentication failed",
                    TLS_FAILED,
                    "Set sslcert and sslkey to a client certificate that the server accepts for this user"),
            of(
                    "pg_hba.conf.*(no encryption|SSL off)",
                    USER_REFUSED,
                    "Add a rule to pg_hba.conf, or set sslmode=verify-full if the server requires TLS"),
            // Poolers and proxies
            of("(SSL|TLS)( connection is)? required|connection is insecure", TLS_FAILED, "Set sslmode=verify-full"),
            of("(SASL|password) authentication failed", PASSWORD_REFUSED),
            of(
                    "no such user|\"trust\" authentication failed",
                    USER_REFUSED,
                    "Add the user to the connection pooler's auth_file"),
            of("no such database", DATABASE_MISSING, "Correct its name in the URL, or add it to the connection pooler"),
            of("no more connections allowed", TOO_MANY_CONNECTIONS, "Increase max_client_conn in PgBouncer"),
            of("query_wait_timeout", NO_CONNECTION_IN_TIME, "Increase default_pool_size in PgBouncer"),
            of(
                    "server login has been failing|pgbouncer cannot connect|server conn crashed",
                    UNREACHABLE,
                    "The connection pooler cannot connect to the server. Check the pooler's log"),
            of(
                    "unsupported startup parameter",
                    URL_REFUSED,
                    "Remove the parameter from the URL, or add it to ignore_startup_parameters in PgBouncer"));

    /** Returns the known login failure that an error describes, if any. */
    static Optional<LoginError> find(Throwable error) {
        var sqlError = PostgresFailure.innermostSqlError(error).orElse(null);
        // Other errors come from statements, and their messages can quote arbitrary data.
        if (sqlError == null || !LOGIN_STATES.matcher(SqlStates.state(sqlError)).matches()) {
            return Optional.empty();
        }
        var text = Causes.message(sqlError);
        return ALL.stream().filter(known -> known.message.matcher(text).find()).findFirst();
    }

    private static LoginError of(String message, PostgresFailure kind) {
        return of(message, kind, kind.advice);
    }

    private static LoginError of(String message, PostgresFailure kind, String advice) {
        return new LoginError(Pattern.compile(message, Pattern.CASE_INSENSITIVE), kind, advice);
    }
}
