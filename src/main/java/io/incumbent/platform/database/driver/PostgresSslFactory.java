package io.incumbent.platform.database.driver;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.incumbent.platform.tls.ReloadingTls;
import io.incumbent.platform.tls.TlsFiles;
import io.incumbent.platform.tls.TlsMaterial;
import io.incumbent.platform.tls.TlsSettingNames;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.postgresql.PGProperty;
import org.postgresql.jdbc.SslMode;
import org.postgresql.ssl.LazyKeyManager;
import org.postgresql.ssl.NonValidatingFactory;
import org.postgresql.ssl.PKCS12KeyManager;
import org.postgresql.ssl.WrappedFactory;
import org.postgresql.util.ObjectFactory;

/**
 * Creates TLS sockets for the JDBC driver from PEM files and the system's CAs, using the shared TLS loader. The driver
 * instantiates this class for each connection, and verifies the host name itself.
 */
@RegisterForReflection
public final class PostgresSslFactory extends WrappedFactory {

    /** The value of {@code sslrootcert} that selects the system's CAs. */
    static final String SYSTEM_CAS = "system";

    static final String ERROR_PREFIX = "cannot load the TLS files";
    static final TlsSettingNames NAMES = new TlsSettingNames("sslrootcert", "sslcert", "sslkey");

    /** Loading is too slow for every login. The cache is static, because the driver passes a factory only strings. */
    private static final Map<TlsFiles, ReloadingTls> LOADED = new ConcurrentHashMap<>();

    public PostgresSslFactory(Properties properties) throws SQLException {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {keyManager(properties)}, new TrustManager[] {trustManager(properties)}, null);
            factory = context.getSocketFactory();
        } catch (IOException | GeneralSecurityException | ReflectiveOperationException e) {
            throw new SQLException(ERROR_PREFIX + ": " + e.getMessage(), SqlStates.UNABLE_TO_CONNECT, e);
        }
    }

    /**
     * Returns whether a connection should use this factory. The driver's factory remains in use for the file formats
     * that only it can read, and a factory that the user configured is never replaced.
     */
    static boolean isNeeded(Properties properties) throws SQLException {
        var mode = SslMode.of(properties);
        if (mode == SslMode.DISABLE || PGProperty.SSL_FACTORY.isPresent(properties)) {
            return false;
        }
        boolean canReadKey = hasPemKey(properties) || isPkcs12(keyFile(properties));
        if (!mode.verifyCertificate()) {
            return canReadKey;
        }
        var ca = caFile(properties);
        if (ca.isEmpty()) {
            return true; // Only this factory can use the system's CAs.
        }
        boolean hasKey = PGProperty.SSL_KEY.isPresent(properties) || Files.exists(keyFile(properties));
        return contains(ca.get(), "BEGIN CERTIFICATE") && (!hasKey || canReadKey);
    }

    private static TrustManager trustManager(Properties properties) throws SQLException, IOException {
        var mode = SslMode.of(properties);
        if (!mode.verifyCertificate()) {
            return new NonValidatingFactory.NonValidatingTM();
        }
        var ca = caFile(properties);
        if (ca.isEmpty() && !mode.verifyPeerName()) {
            // Anyone can obtain a certificate from a public CA, so it proves nothing without the host name.
            throw new IOException("sslmode=verify-ca requires a CA file in sslrootcert. To use the system's CAs, set"
                    + " sslmode=verify-full");
        }
        return load(new TlsFiles(NAMES, ca, Optional.empty(), Optional.empty())).trustManager();
    }

    private static KeyManager keyManager(Properties properties)
            throws SQLException, IOException, ReflectiveOperationException {
        var certificate = Optional.of(certificateFile(properties));
        var key = keyFile(properties);
        if (hasPemKey(properties)) {
            // The certificate doubles as the CA file only to avoid loading the system's CAs, which are not used here.
            return load(new TlsFiles(NAMES, certificate, certificate, Optional.of(key)))
                    .keyManager()
                    .orElseThrow();
        }
        if (isPkcs12(key)) {
            return pkcs12KeyManager(key, passwordCallback(properties));
        }
        boolean isDefault = !PGProperty.SSL_KEY.isPresent(properties);
        return new LazyKeyManager(
                certificate.get().toString(), key.toString(), passwordCallback(properties), isDefault);
    }

    /** The driver's key manager reads only the alias {@code user}, so the JDK's is used for a file without it. */
    private static KeyManager pkcs12KeyManager(Path file, CallbackHandler passwords) throws IOException, SQLException {
        try (var content = Files.newInputStream(file)) {
            var request = new PasswordCallback("sslpassword", false);
            passwords.handle(new Callback[] {request});
            var store = KeyStore.getInstance("PKCS12");
            store.load(content, request.getPassword());
            if (store.isKeyEntry("user")) {
                return new PKCS12KeyManager(file.toString(), passwords);
            }
            var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, request.getPassword());
            return factory.getKeyManagers()[0];
        } catch (IOException | GeneralSecurityException | UnsupportedCallbackException e) {
            throw new IOException(
                    "sslkey is " + file + ", but the file cannot be read with sslpassword (" + e + ")", e);
        }
    }

    private static boolean isPkcs12(Path key) {
        return key.toString().matches("(?i).*\\.(p12|pfx)");
    }

    private static CallbackHandler passwordCallback(Properties properties)
            throws ReflectiveOperationException, SQLException {
        var className = PGProperty.SSL_PASSWORD_CALLBACK.getOrDefault(properties);
        if (className != null) {
            return ObjectFactory.instantiate(CallbackHandler.class, className, properties, false, null);
        }
        var password = properties.getProperty(PGProperty.SSL_PASSWORD.getName(), "");
        return callbacks -> {
            for (var callback : callbacks) {
                if (!(callback instanceof PasswordCallback request)) {
                    throw new UnsupportedCallbackException(callback);
                }
                request.setPassword(password.toCharArray());
            }
        };
    }

    private static TlsMaterial load(TlsFiles files) throws IOException {
        return LOADED.computeIfAbsent(files, ReloadingTls::new).current();
    }

    /** Returns the file with the trusted CAs, or empty for the system's CAs. */
    private static Optional<Path> caFile(Properties properties) {
        var configured = PGProperty.SSL_ROOT_CERT.getOrDefault(properties);
        if (configured == null) {
            return Optional.of(defaultFile("root.crt")).filter(Files::exists);
        }
        return configured.equals(SYSTEM_CAS) ? Optional.empty() : Optional.of(Path.of(configured));
    }

    private static Path certificateFile(Properties properties) {
        var configured = PGProperty.SSL_CERT.getOrDefault(properties);
        return configured == null ? defaultFile("postgresql.crt") : Path.of(configured);
    }

    private static Path keyFile(Properties properties) {
        var configured = PGProperty.SSL_KEY.getOrDefault(properties);
        return configured == null ? defaultFile("postgresql.pk8") : Path.of(configured);
    }

    static Path defaultFile(String name) {
        return Path.of(System.getProperty("user.home", ""), ".postgresql", name);
    }

    private static boolean hasPemKey(Properties properties) {
        return contains(keyFile(properties), "PRIVATE KEY-----")
                && contains(certificateFile(properties), "BEGIN CERTIFICATE");
    }

    private static boolean contains(Path file, String marker) {
        try {
            return Files.readString(file, ISO_8859_1).contains(marker); // The file may be binary.
        } catch (IOException _) {
            return false; // The driver reports an unreadable file if it needs the file.
        }
    }
}
