package io.incumbent.platform.tls;

import java.io.IOException;
import javax.net.ssl.X509ExtendedKeyManager;

/** Reloads TLS files when they change. If the new files are invalid, the previous certificates stay in use. */
public final class ReloadingTls {

    private final FileCache<TlsMaterial> cache;

    public ReloadingTls(TlsFiles files) {
        this.cache = new FileCache<>(files::paths, files::load);
    }

    /**
     * Returns the current material, which is the same object until a file changes.
     *
     * @throws IOException if the files have never been loaded successfully
     */
    public TlsMaterial current() throws IOException {
        return cache.get();
    }

    /**
     * Returns material that checks the files during each handshake, for a client that is configured only once.
     *
     * @throws IOException if the files have never been loaded successfully
     */
    public TlsMaterial live() throws IOException {
        var trust = new ForwardingTrustManager(() -> current().trustManager());
        return new TlsMaterial(trust, current().keyManager().map(this::liveKeyManager));
    }

    private X509ExtendedKeyManager liveKeyManager(X509ExtendedKeyManager initial) {
        return new ForwardingKeyManager(initial, () -> current().keyManager().orElse(initial));
    }
}
