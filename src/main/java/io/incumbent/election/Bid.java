package io.incumbent.election;

import java.util.HexFormat;
import java.util.random.RandomGenerator;

/**
 * Identifies one attempt by one instance to become the leader. Store operations are scoped to a bid, so they cannot
 * affect any other attempt.
 *
 * <p>The instance ID is new at every start, and the number increases with every bid. The random nonce keeps bids
 * distinct even if two processes wrongly share an instance ID.
 *
 * @param instance the ID of the bidding instance, which contains no slash or space
 * @param number the sequence number of the bid, starting at 1, or 0 if the instance has not bid yet
 * @param nonce a random string of lowercase letters and digits, or empty if the number is 0
 */
public record Bid(String instance, long number, String nonce) {

    public Bid {
        if (instance.isEmpty() || instance.indexOf('/') >= 0 || instance.indexOf(' ') >= 0 || number < 0) {
            throw new IllegalArgumentException("invalid bid: instance '" + instance + "', number " + number);
        }
    }

    public Bid(String instance, long number) {
        this(instance, number, "");
    }

    /** Returns a wildcard that matches every bid of an instance, for releasing everything that it holds. */
    public static Bid allOf(String instance) {
        return new Bid(instance, Long.MAX_VALUE);
    }

    /**
     * Parses {@code instance/number} or {@code instance/number/nonce}. Text in any other format was written by another
     * program and is treated as an instance ID.
     */
    public static Bid parse(String text) {
        var parts = text.split("/", -1);
        try {
            if (parts.length == 2 || parts.length == 3) {
                return new Bid(parts[0], Long.parseLong(parts[1]), parts.length == 3 ? parts[2] : "");
            }
        } catch (IllegalArgumentException _) {
            // Not a valid bid, so fall through and treat the text as an instance ID.
        }
        return new Bid(text.isEmpty() ? "?" : text.replaceAll("[/ ]", "?"), 0);
    }

    /** Returns the next bid of this instance, with a new nonce. */
    public Bid next(RandomGenerator random) {
        return new Bid(instance, number + 1, HexFormat.of().toHexDigits(random.nextInt()));
    }

    /** Returns the bid in the format that Redis and PostgreSQL store. */
    @Override
    public String toString() {
        return nonce.isEmpty() ? instance + "/" + number : instance + "/" + number + "/" + nonce;
    }
}
