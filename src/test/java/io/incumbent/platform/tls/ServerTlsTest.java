package io.incumbent.platform.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.tls.runtime.CertificateRecorder;
import io.quarkus.vertx.http.runtime.VertxHttpConfig;
import io.quarkus.vertx.http.runtime.management.ManagementConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.HashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsOpenssl
class ServerTlsTest {

    private static Vertx vertx;
    private static TestCa.Identity identity;

    @BeforeAll
    static void issueCertificate(@TempDir Path directory) throws Exception {
        vertx = Vertx.vertx();
        identity = TestCa.create(directory, "ca").issue("server");
    }

    @AfterAll
    static void close() {
        var _ = vertx.close();
    }

    @Test
    void reportsWhetherEachServerHasCertificate() {
        var tls = tls("SSL.files=CERT SSL.key-files=KEY quarkus.http.insecure-requests=disabled"
                + " quarkus.http.ssl-port=8080");
        assertThat(tls.loadForApi()).isTrue();
        assertThat(tls.loadForManagement()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SSL.files=/missing.crt SSL.key-files=KEY               | /missing.crt
            SSL.files=CERT                                         | must specify the key files
            SSL.files=CERT SSL.key-files=CERT                      | BEGIN PRIVATE KEY
            SSL.files=CERT SSL.key-files=KEY SSL.reload-period=5s  | reload-period is 5s
            SSL.files=CERT SSL.key-files=KEY quarkus.http.ssl-port=9000 | quarkus.management.port are both 9000
            SSL.files=CERT SSL.key-files=KEY quarkus.http.ssl-port=8080 | quarkus.http.port are both 8080
            SSL.files=CERT SSL.key-files=KEY incumbent.proxy.port=8443  | incumbent.proxy.port are both 8443
            quarkus.http.insecure-requests=disabled                | there is no certificate
            quarkus.http.tls-configuration-name=web                | no quarkus.tls.web.* settings
            quarkus.http.ssl.certificate.files=CERT                | ; files: [
            quarkus.management.ssl.certificate.files=CERT          | in quarkus.management.ssl.certificate
            """)
    void rejectsSettingsWithWhichServerCannotStart(String settings, String expected) {
        var tls = tls(settings);
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> {
                    tls.loadForApi();
                    tls.loadForManagement();
                })
                .withMessageContaining(expected);
    }

    private static ServerTls tls(String settings) {
        var values = new HashMap<String, String>();
        values.put("quarkus.http.host", "127.0.0.1");
        values.put("quarkus.management.host", "127.0.0.1");
        for (var setting : settings.split(" ", -1)) {
            var parts = setting.split("=", 2);
            values.put(
                    parts[0].replace("SSL", "quarkus.http.ssl.certificate"),
                    parts[1].replace("CERT", identity.certificate().toString())
                            .replace("KEY", identity.key().toString()));
        }
        var config = new SmallRyeConfigBuilder()
                .withMapping(VertxHttpConfig.class)
                .withMapping(ManagementConfig.class)
                .addDiscoveredConverters()
                .withDefaultValues(values)
                .build();
        return new ServerTls(config, new CertificateRecorder(null), vertx);
    }
}
