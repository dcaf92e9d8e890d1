package io.incumbent.election.redis;

import io.incumbent.election.Bid;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseHolder.Origin;
import io.incumbent.election.protocol.Timing;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of the lease key, in the format {@code bid database ttl stamp}. The stamp changes with every renewal.
 * Release 0.1.0 does not recognize a lease without it.
 *
 * @param text the value, truncated to {@link #MAX_LENGTH}, or null if there is no lease
 */
record LeaseValue(@Nullable String text) {

    /** The length at which a value is truncated. It far exceeds any value that an instance writes. */
    static final int MAX_LENGTH = 1_000;

    /** Must match the pattern in {@link LeaseScripts}. */
    private static final Pattern FORMAT =
            Pattern.compile("(?<bid>[\\w.-]+/\\d+/?[0-9A-Fa-f]*) (?<database>[\\w-]+) (?<ttl>\\d{1,7}) [0-9A-Fa-f]+");

    /** Returns the lease holder as seen by an instance of the given database, or empty if there is no lease. */
    Optional<LeaseHolder> holder(String ownDatabase) {
        if (text == null) {
            return Optional.empty();
        }
        var fields = parse();
        if (fields.isEmpty()) {
            return Optional.of(new LeaseHolder(Bid.parse(text), Optional.empty(), Origin.FOREIGN));
        }
        var origin = fields.get().group("database").equals(ownDatabase) ? Origin.GROUP : Origin.OTHER_DATABASE;
        return Optional.of(new LeaseHolder(Bid.parse(fields.get().group("bid")), Optional.empty(), origin));
    }

    /** Returns the ID of the holder's database, or empty if the value was not written by Incumbent. */
    Optional<String> database() {
        return parse().map(fields -> fields.group("database"));
    }

    private Optional<MatchResult> parse() {
        var matcher = FORMAT.matcher(text == null ? "" : text);
        return matcher.matches() && Long.parseLong(matcher.group("ttl")) <= Timing.MAX_TTL.toMillis()
                ? Optional.of(matcher.toMatchResult())
                : Optional.empty();
    }
}
