package io.incumbent.platform.database.connection;

import io.quarkus.runtime.configuration.DurationConverter;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.time.Duration;
import org.eclipse.microprofile.config.spi.Converter;

/**
 * Settings for the traffic pool, which serves fenced transactions and queries. The election has its own connections.
 * See "Connection pools" in docs/operations/postgresql.md for the number of connections that all instances need
 * together.
 */
@ConfigMapping(prefix = "incumbent.pool")
public interface PoolConfig {

    /** The maximum number of PostgreSQL connections in the pool that serves signals and queries. */
    @WithDefault("17")
    @WithConverter(SizeConverter.class)
    int maxSize();

    /** The number of pool connections opened at startup. It must not exceed {@code incumbent.pool.max-size}. */
    @WithDefault("0")
    @WithConverter(InitialSizeConverter.class)
    int initialSize();

    /** The maximum time to wait for a free pool connection. */
    @WithDefault("10s")
    @WithConverter(TimeoutConverter.class)
    Duration acquisitionTimeout();

    /** How long a pool connection can be idle before it is validated on reuse. */
    @WithDefault("1s")
    @WithConverter(TimeoutConverter.class)
    Duration foregroundValidationInterval();

    /** How often the pool validates its idle connections in the background. */
    @WithDefault("2m")
    @WithConverter(TimeoutConverter.class)
    Duration backgroundValidationInterval();

    /**
     * How long a pool connection can be idle before it is closed. The pool checks at the same interval, so closing can
     * take twice as long. A longer interval saves logins between bursts of requests, but keeps more connections open.
     */
    @WithDefault("10s")
    @WithConverter(TimeoutConverter.class)
    Duration idleRemovalInterval();

    /**
     * The age at which a pool connection is replaced once it is idle. A shorter lifetime follows a moved database
     * sooner.
     */
    @WithDefault("30m")
    @WithConverter(TimeoutConverter.class)
    Duration maxLifetime();

    /**
     * How long a pool connection can be in use before it is reported as a leak. Keep it above the longest transaction.
     */
    @WithDefault("30s")
    @WithConverter(TimeoutConverter.class)
    Duration leakDetectionInterval();

    /** How long a statement can run on a pool connection before PostgreSQL cancels it. */
    @WithDefault("8s")
    @WithConverter(TimeoutConverter.class)
    Duration statementTimeout();

    /** How long a transaction can be idle before PostgreSQL terminates it and releases its locks. */
    @WithDefault("5s")
    @WithConverter(TimeoutConverter.class)
    Duration idleInTransactionTimeout();

    /** Parses and validates the maximum pool size. */
    final class SizeConverter implements Converter<Integer> {

        /** The highest value that PostgreSQL allows for {@code max_connections}. */
        private static final int MAX_SIZE = 262_143;

        @Override
        public Integer convert(String value) {
            return parse(value, 1);
        }

        private static int parse(String value, int min) {
            int size;
            try {
                size = Integer.parseInt(value.strip());
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException("it must be a whole number, for example 20", e);
            }
            if (size < min || size > MAX_SIZE) {
                throw new IllegalArgumentException("it must be from " + min + " to " + MAX_SIZE + ", for example 20");
            }
            return size;
        }
    }

    /** Parses and validates the initial pool size, which may be zero. */
    final class InitialSizeConverter implements Converter<Integer> {

        @Override
        public Integer convert(String value) {
            return SizeConverter.parse(value, 0);
        }
    }

    /** Parses and validates a pool duration. It rejects zero, which Agroal and PostgreSQL interpret as no limit. */
    final class TimeoutConverter implements Converter<Duration> {

        /** PostgreSQL stores timeouts as milliseconds in a 32-bit integer. */
        private static final Duration MAX_DURATION = Duration.ofDays(20);

        @Override
        public Duration convert(String value) {
            var duration = DurationConverter.parseDuration(value);
            if (duration == null
                    || duration.compareTo(Duration.ofMillis(1)) < 0
                    || duration.compareTo(MAX_DURATION) > 0) {
                throw new IllegalArgumentException("it must be from 1ms to 20d, for example 10s");
            }
            return duration;
        }
    }
}
