package io.incumbent.platform.auth;

import java.security.GeneralSecurityException;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Computes HMACs with one key. This class is thread-safe. */
public final class Hmac {

    private final SecretKeySpec key;

    private Hmac(SecretKeySpec key) {
        this.key = key;
    }

    /** @param hash the name of the hash function, such as {@code SHA256} */
    public static Hmac of(String hash, byte[] key) {
        return new Hmac(new SecretKeySpec(key, "Hmac" + hash));
    }

    /** Returns the HMAC of the concatenated parts. */
    public byte[] compute(List<byte[]> parts) {
        try {
            var mac = Mac.getInstance(key.getAlgorithm());
            mac.init(key);
            parts.forEach(mac::update);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime does not support " + key.getAlgorithm(), e);
        }
    }
}
