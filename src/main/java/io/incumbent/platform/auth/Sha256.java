package io.incumbent.platform.auth;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/** Computes SHA-256 hashes. */
public final class Sha256 {

    /**
     * A digest that is cloned for each use, which avoids the reflective lookup in {@code getInstance}. It is created
     * lazily to keep it out of the native image heap.
     */
    private static volatile @Nullable MessageDigest prototype;

    private Sha256() {}

    /** Returns the 32-byte hash of the input. */
    public static byte[] of(byte[] bytes) {
        return newDigest().digest(bytes);
    }

    public static MessageDigest newDigest() {
        try {
            var digest = prototype;
            if (digest == null) {
                digest = MessageDigest.getInstance("SHA-256");
                prototype = digest;
            }
            return (MessageDigest) digest.clone();
        } catch (NoSuchAlgorithmException | CloneNotSupportedException e) {
            throw new IllegalStateException(e);
        }
    }
}
