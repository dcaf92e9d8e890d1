package io.incumbent.webhook.intake.write;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Converts this process's monotonic time to the database's clock, so that times of arrival at different instances can
 * be compared, whatever their wall clocks show.
 *
 * <p>The conversion needs the <em>origin</em>, which is the database's time at which the monotonic clock showed zero.
 * Each query gives a lower and an upper bound for the origin. The known origin is replaced only if it is outside these
 * bounds, so a slow query does not distort it, and consecutive webhooks keep their order.
 */
@Singleton
class DatabaseClock {
    /** The locking clause makes a pooler route the query to the primary. */
    private static final String QUERY =
            "SELECT clock_timestamp() AS now, pg_postmaster_start_time() AS started FOR KEY SHARE";

    private static final Duration PRECISION = Duration.ofMillis(1);
    private static final int MAX_QUERIES = 3;

    /** How long a reading is reused. The clocks drift apart by well under a millisecond in this time. */
    private static final Duration MAX_READING_AGE = Duration.ofSeconds(10);

    /** @param uptime the time since the server started */
    record Reading(Instant origin, Duration uptime) {
        Instant timeAt(long nanos) {
            return origin.plusNanos(nanos).truncatedTo(ChronoUnit.MICROS);
        }
    }

    private record Sample(Instant now, Instant started) {}

    private record Recent(Reading reading, Deadline expiry) {}

    private final Ticker ticker;
    private final AtomicReference<Instant> origin = new AtomicReference<>(Instant.EPOCH);

    private volatile Optional<Recent> recent = Optional.empty();

    DatabaseClock(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Returns the last reading, unless it is too old. Its uptime is not kept up to date. */
    Optional<Reading> recentReading() {
        return recent.filter(last -> !last.expiry().hasPassed(ticker.nanos())).map(Recent::reading);
    }

    /** Reads the clock. A delayed response can set the origin too early, so a query that moves it is repeated. */
    Reading read(Connection connection) throws SQLException {
        for (int queries = 1; ; queries++) {
            var previous = origin.get();
            var reading = query(connection);
            boolean unchanged =
                    Duration.between(previous, reading.origin()).abs().compareTo(PRECISION) < 0;
            if (unchanged || queries == MAX_QUERIES) {
                recent = Optional.of(new Recent(reading, Deadline.after(MAX_READING_AGE, ticker.nanos())));
                return reading;
            }
        }
    }

    private Reading query(Connection connection) throws SQLException {
        long sentNanos = ticker.nanos();
        var sample = Sql.queryOne(
                connection, QUERY, row -> new Sample(Sql.instant(row, "now"), Sql.instant(row, "started")));
        // The server read its clock between the request and the response, which bounds the origin on both sides.
        var earliest = sample.now().minusNanos(ticker.nanos());
        var latest = sample.now().minusNanos(sentNanos);
        return new Reading(
                origin.updateAndGet(known -> known.isBefore(earliest) || known.isAfter(latest) ? earliest : known),
                Duration.between(sample.started(), sample.now()));
    }
}
