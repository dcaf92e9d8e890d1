package io.incumbent.platform.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.documentation.Document;
import io.incumbent.election.redis.client.RedisFailure;
import io.incumbent.platform.database.driver.PostgresFailure;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class FailureKindTest {

    @Test
    void troubleshootingGuideListsExactlyTheKnownCodes() {
        var documented = Document.read(Path.of("docs/runbooks.md")).firstColumnWith("timeout");

        assertThat(documented)
                .containsExactlyInAnyOrderElementsOf(Stream.of(RedisFailure.values(), PostgresFailure.values())
                        .flatMap(Stream::of)
                        .map(FailureKind::code)
                        .collect(Collectors.toSet()));
    }

    @Test
    void classifiesNetworkErrorsIdenticallyForPostgresAndRedis() {
        var untrusted = new SSLHandshakeException("PKIX path building failed");
        untrusted.initCause(new CertificateException("no authority"));
        Map.of(
                        new TimeoutException(),
                        "timeout",
                        new UnknownHostException("redis"),
                        "host-unknown",
                        untrusted,
                        "certificate-untrusted",
                        new SSLException("no cipher suites in common"),
                        "tls-failed")
                .forEach((error, code) -> {
                    assertThat(RedisFailure.of(error).code()).isEqualTo(code);
                    assertThat(PostgresFailure.of(new IllegalStateException(error))
                                    .code())
                            .isEqualTo(code);
                });
        assertThat(RedisFailure.of(new NoRouteToHostException())).isEqualTo(RedisFailure.UNREACHABLE);
        assertThat(RedisFailure.of(new SSLException("not an SSL/TLS record: 2d455252")))
                .isEqualTo(RedisFailure.TLS_NOT_SPOKEN);
    }

    @Test
    void distinguishesTimeoutsFromConnectionFailures() {
        var readTimeout =
                new SQLException("An I/O error occurred", "08006", new SocketTimeoutException("Read timed out"));
        var connectTimeout = new SQLException("The connection attempt failed.", "08001", new SocketTimeoutException());

        assertThat(PostgresFailure.of(readTimeout)).isEqualTo(PostgresFailure.TIMEOUT);
        assertThat(PostgresFailure.of(connectTimeout)).isEqualTo(PostgresFailure.UNREACHABLE);
        assertThat(PostgresFailure.TIMEOUT.hasSpecificCause()).isFalse();
        assertThat(PostgresFailure.of(new SQLException("The server does not support SSL.", "08004")))
                .isEqualTo(PostgresFailure.TLS_NOT_SPOKEN);
        assertThat(PostgresFailure.of(new SQLException(
                        "The server requested SCRAM-based authentication, but no password was provided.", "08004")))
                .isEqualTo(PostgresFailure.PASSWORD_MISSING);
    }
}
