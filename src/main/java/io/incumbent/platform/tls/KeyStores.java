package io.incumbent.platform.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Builds the JDK's trust and key managers from certificates and keys. */
final class KeyStores {

    private static final char[] NO_PASSWORD = new char[0];
    private static final Map<String, String> SIGNATURE_ALGORITHMS =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

    private KeyStores() {}

    static X509ExtendedTrustManager trustManager(Collection<? extends Certificate> cas)
            throws GeneralSecurityException, IOException {
        var store = emptyStore();
        for (var ca : cas) {
            store.setCertificateEntry("ca-" + store.size(), ca);
        }
        return trustManagerOf(store);
    }

    /** @param store the CAs to trust, or null for those of the JVM */
    static X509ExtendedTrustManager trustManagerOf(@Nullable KeyStore store) throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    static X509ExtendedKeyManager keyManager(PrivateKey key, List<X509Certificate> certificates)
            throws GeneralSecurityException, IOException {
        var store = emptyStore();
        store.setKeyEntry("client", key, NO_PASSWORD, chainOfFirst(certificates).toArray(Certificate[]::new));
        var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSWORD);
        return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
    }

    /**
     * Returns the first certificate, followed by its issuers. A key store rejects any other order, but files often
     * contain a whole CA bundle.
     */
    private static List<X509Certificate> chainOfFirst(List<X509Certificate> certificates) {
        var chain = new ArrayList<X509Certificate>();
        var next = Optional.of(certificates.getFirst());
        while (next.isPresent()) {
            chain.add(next.get());
            var issuer = next.get().getIssuerX500Principal();
            next = certificates.stream()
                    .filter(candidate -> candidate.getSubjectX500Principal().equals(issuer))
                    .filter(candidate -> !chain.contains(candidate))
                    .findFirst();
        }
        return chain;
    }

    /** Returns whether the certificate verifies a signature made with the key. */
    static boolean isPair(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        var algorithm = SIGNATURE_ALGORITHMS.get(key.getAlgorithm());
        if (algorithm == null) {
            return true; // Only a key store can contain such a key. The handshake reveals a mismatch.
        }
        var signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update((byte) 0);
        var signed = signature.sign();
        try {
            signature.initVerify(certificate.getPublicKey());
            signature.update((byte) 0);
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException _) {
            return false; // The certificate's key has another algorithm or size.
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }
}
