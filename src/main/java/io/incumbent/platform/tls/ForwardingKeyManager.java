package io.incumbent.platform.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.apache.commons.lang3.function.FailableSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Presents the client certificate that is current when a handshake asks for one.
 *
 * <p>A handshake chooses an alias and then fetches the key and the chain on the same thread. The choice is remembered
 * per thread, so that a rotation between these calls cannot pair one certificate with the key of another.
 */
final class ForwardingKeyManager extends X509ExtendedKeyManager {

    private final FailableSupplier<X509ExtendedKeyManager, IOException> current;

    @SuppressWarnings("ThreadLocalUsage") // Each client has its own certificate, and lives as long as the process.
    private final ThreadLocal<X509ExtendedKeyManager> chosen;

    ForwardingKeyManager(
            X509ExtendedKeyManager initial, FailableSupplier<X509ExtendedKeyManager, IOException> current) {
        this.current = current;
        this.chosen = ThreadLocal.withInitial(() -> initial);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return choose().chooseEngineClientAlias(keyTypes, issuers, engine);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return choose().chooseClientAlias(keyTypes, issuers, socket);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
        return choose().getClientAliases(keyType, issuers);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        return chosen.get().getCertificateChain(alias);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return chosen.get().getPrivateKey(alias);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return null;
    }

    private X509ExtendedKeyManager choose() {
        try {
            var manager = current.get();
            chosen.set(manager);
            return manager;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
