package io.incumbent.run.crontab;

import io.incumbent.platform.auth.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/**
 * A hash of a list of strings. Hosts compare these, and job names are derived from them, so the computation must not
 * change between releases.
 *
 * @param hex the first 128 bits of the SHA-256 hash
 */
record Digest(String hex) {

    private static final int BYTES = 16;

    static Digest of(String... parts) {
        return of(List.of(parts));
    }

    static Digest of(List<String> parts) {
        var hash = Sha256.newDigest();
        for (var part : parts) {
            var bytes = part.getBytes(StandardCharsets.UTF_8);
            hash.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
            hash.update(bytes);
        }
        return new Digest(HexFormat.of().formatHex(hash.digest(), 0, BYTES));
    }

    /** Returns a number from zero up to, but not including, the bound. */
    long below(long bound) {
        return Long.remainderUnsigned(HexFormat.fromHexDigitsToLong(hex, 0, 2 * Long.BYTES), bound);
    }
}
