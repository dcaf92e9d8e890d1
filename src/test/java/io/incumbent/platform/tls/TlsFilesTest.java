package io.incumbent.platform.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.tls.TestCa.Identity;
import io.incumbent.stores.NeedsServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests file formats, rotation and the system's CAs with files that OpenSSL creates. */
@NeedsServers
@NeedsOpenssl
class TlsFilesTest {

    @TempDir
    private Path directory;

    private TestCa ca;

    @BeforeEach
    void createCa() throws Exception {
        ca = TestCa.create(directory, "ca");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                TestCa.EC_KEY,
                "genrsa -traditional 2048",
                "genpkey -algorithm RSA",
                "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384",
                "genpkey -algorithm ED25519"
            })
    void loadsKeyFromCombinedFileWithBomAndCrlf(String keyCommand) throws Exception {
        var identity = ca.issue("client", keyCommand, "DNS:client");
        var text = Files.readString(identity.key()) + Files.readString(identity.certificate());
        var combined = Files.writeString(directory.resolve("all.pem"), "\uFEFF" + text.replace("\n", "\r\n"));

        assertThat(identity.files().load().keyManager()).isPresent();
        assertThat(new Identity(combined, combined).files().load().keyManager()).isPresent();
    }

    @Test
    void ignoresCommentThatIsNotUtf8() throws Exception {
        var identity = ca.issue("client");
        Files.writeString(
                identity.certificate(), "# Autorit\u00e9\n" + Files.readString(identity.certificate()), ISO_8859_1);

        assertThat(identity.files().load().keyManager()).isPresent();
    }

    @Test
    void explainsEncryptedKeyAndTruncatedCertificate() throws Exception {
        var identity = ca.issue("client");
        Files.writeString(identity.key(), Files.readString(identity.key()).replace("EC PRIV", "ENCRYPTED PRIV"));
        assertThatThrownBy(identity.files()::load).hasMessageContainingAll("test.key is", "openssl pkey");

        Files.writeString(
                identity.certificate(), Files.readString(identity.certificate()) + "-----BEGIN CERTIFICATE-----\nMIIB");
        assertThatThrownBy(identity.files()::load).hasMessageContainingAll("test.certificate is", "incomplete");
    }

    @Test
    void keepsPreviousPairUntilCertificateAndKeyMatch() throws Exception {
        var used = ca.issue("first");
        var next = ca.issue("second");
        var tls = new ReloadingTls(used.files());
        var before = tls.current();

        Files.writeString(used.certificate(), Files.readString(next.certificate()));
        assertThatThrownBy(used.files()::load).hasMessageContaining("does not belong to the first certificate");
        assertThat(tls.current()).isSameAs(before);

        next.copyTo(used);
        assertThat(tls.current()).isNotSameAs(before);
    }

    @Test
    void noticesSwappedSymbolicLinkWithSameSizeAndTime() throws Exception {
        var copy = Files.createDirectory(directory.resolve("copy"));
        var time = FileTime.fromMillis(0);
        Files.setLastModifiedTime(Files.copy(ca.certificate(), copy.resolve("ca.crt")), time);
        Files.setLastModifiedTime(ca.certificate(), time);
        var data = Files.createSymbolicLink(directory.resolve("..data"), ca.directory());
        var file = Files.createSymbolicLink(directory.resolve("ca.crt"), Path.of("..data/ca.crt"));
        var tls = new ReloadingTls(TlsFiles.caOnly("test.ca", Optional.of(file)));
        var before = tls.current();

        Files.delete(data);
        Files.createSymbolicLink(data, copy);

        assertThat(tls.current()).isNotSameAs(before);
    }

    @Test
    void addsCasFromEnvironmentToThoseOfTheSystem() throws Exception {
        var other = TestCa.create(directory, "other");
        Files.write(other.directory().resolve("binary.der"), new byte[] {0x30, (byte) 0x82});
        var system = SystemCas.trustManager(Map.of()).getAcceptedIssuers();
        var environment = Map.of(
                "SSL_CERT_FILE",
                ca.certificate().toString(),
                "SSL_CERT_DIR",
                directory.resolve("missing") + ":" + other.directory());

        assertThat(SystemCas.trustManager(environment).getAcceptedIssuers())
                .contains(system)
                .hasSize(system.length + 2);
    }
}
