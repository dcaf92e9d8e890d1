package io.incumbent.platform.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * The PEM files of one TLS client. The same file may be given for several of them.
 *
 * @param ca the only CAs to trust, or empty to trust the system's CAs
 * @param certificate the client certificate and its chain, present if and only if {@code key} is present
 */
public record TlsFiles(TlsSettingNames names, Optional<Path> ca, Optional<Path> certificate, Optional<Path> key) {

    /** Returns the files of a client that never presents a certificate. */
    public static TlsFiles caOnly(String setting, Optional<Path> ca) {
        return new TlsFiles(TlsSettingNames.caOnly(setting), ca, Optional.empty(), Optional.empty());
    }

    public List<Path> paths() {
        return Stream.of(ca, certificate, key).flatMap(Optional::stream).toList();
    }

    /**
     * Returns a warning if files are configured although the client connects without TLS.
     *
     * @param plaintextUrl describes the {@code http://} URL to which the client connects
     */
    public Optional<String> unusedWarning(String plaintextUrl) {
        var unused = Stream.of(ca.map(_ -> names.ca()), certificate.map(_ -> names.certificate()))
                .flatMap(Optional::stream)
                .toList();
        return unused.isEmpty()
                ? Optional.empty()
                : Optional.of("%s does not use TLS, despite %s. Use an https:// URL."
                        .formatted(plaintextUrl, String.join(" and ", unused)));
    }

    /** @throws IOException if a file cannot be used. The message names the setting, the path, and the problem. */
    public TlsMaterial load() throws IOException {
        if (certificate.isPresent() != key.isPresent()) {
            throw new IOException(
                    names.certificate() + " and " + names.key() + " must be set together. Set both or neither.");
        }
        try {
            var trust = ca.isPresent()
                    ? KeyStores.trustManager(PemFile.read(names.ca(), ca.get()).certificates())
                    : SystemCas.trustManager();
            if (key.isEmpty()) {
                return new TlsMaterial(trust, Optional.empty());
            }
            return new TlsMaterial(trust, Optional.of(loadKeyManager(certificate.orElseThrow(), key.get())));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot initialize TLS from " + paths() + ": " + e, e);
        }
    }

    private X509ExtendedKeyManager loadKeyManager(Path certificateFile, Path keyFile)
            throws GeneralSecurityException, IOException {
        var chain = PemFile.read(names.certificate(), certificateFile).certificates();
        var privateKey = PemFile.read(names.key(), keyFile).privateKey();
        if (!KeyStores.isPair(privateKey, chain.getFirst())) {
            throw new IOException("%s is %s, but the key does not belong to the first certificate in %s (%s)."
                            .formatted(names.key(), keyFile, certificateFile, names.certificate())
                    + " Use the matching key, and list the client certificate before its chain.");
        }
        return KeyStores.keyManager(privateKey, chain);
    }
}
