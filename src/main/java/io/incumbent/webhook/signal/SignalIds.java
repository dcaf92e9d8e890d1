package io.incumbent.webhook.signal;

import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * Generates strictly increasing version 7 UUIDs (RFC 9562) for signals. The 12 bits after the millisecond timestamp are
 * a counter, and the last 62 bits are random. If more than 4096 IDs are generated in a millisecond or the clock is set
 * back, the timestamp runs ahead of the clock so that the IDs keep increasing.
 */
@Singleton
public class SignalIds {

    private static final int COUNTER_BITS = 12;
    private static final long COUNTER_MASK = (1L << COUNTER_BITS) - 1;
    private static final int VERSION_BITS = 4;
    private static final int VARIANT_BITS = 2;
    private static final long VERSION = 0x7000L;
    private static final long VARIANT = 0x8000_0000_0000_0000L;

    private final Clock clock;
    private final RandomGenerator random;

    /** The last ID's timestamp (epoch milliseconds) and counter. {@link #highBits} puts the version between them. */
    private long lastSequence;

    public SignalIds() {
        // The IDs do not have to be unpredictable.
        this(Clock.systemUTC(), new SplittableRandom(new SecureRandom().nextLong()));
    }

    public SignalIds(Clock clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
    }

    /** Returns an ID that is greater than all IDs that this generator has returned before. */
    public synchronized UUID next() {
        lastSequence = Math.max(lastSequence + 1, clock.millis() << COUNTER_BITS);
        return new UUID(highBits(lastSequence), VARIANT | (random.nextLong() >>> VARIANT_BITS));
    }

    /** Returns a lower bound for all IDs that are generated at or after the given time. */
    public static UUID lowerBound(Instant time) {
        return new UUID(highBits(time.toEpochMilli() << COUNTER_BITS), VARIANT);
    }

    private static long highBits(long sequence) {
        long timestamp = sequence & ~COUNTER_MASK;
        long counter = sequence & COUNTER_MASK;
        return (timestamp << VERSION_BITS) | VERSION | counter;
    }
}
