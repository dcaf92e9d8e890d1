package io.incumbent.platform.database.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.driver.DatabaseConfig;
import io.incumbent.platform.database.driver.DatabaseErrorMessages;
import io.incumbent.platform.database.driver.LoginDriver;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PgBouncer;
import io.incumbent.stores.PostgresServer;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the advice for logins that a real PgBouncer rejects. It reports all of them with the same SQL state. */
@Tag("programs")
@NeedsServers
class PoolerLoginErrorTest {

    @ParameterizedTest
    @CsvSource({
        "md5, user=postgres&password=wrong, Check the password",
        "trust, user=unknown, auth_file",
        "trust, user=postgres&options=-c%20work_mem%3D5MB, ignore_startup_parameters",
    })
    void explainsRejectedLogin(String authType, String parameters, String advice) {
        var server = PostgresServer.shared();
        var errorMessage = DatabaseErrorMessages.of(TestConfig.of(DatabaseConfig.class, Map.of()));
        try (var bouncer = PgBouncer.start(server, Map.of("auth_type", authType))) {
            var url = bouncer.url(server.url()) + "?" + parameters;

            assertThatThrownBy(() ->
                            new LoginDriver().connect(url, new Properties()).close())
                    .satisfies(error ->
                            assertThat(errorMessage.explain(error).text()).contains(advice));
        }
    }
}
