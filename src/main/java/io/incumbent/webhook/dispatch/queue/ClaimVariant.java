package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.database.sql.SqlStatement;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * One form of the statement in {@code claim.sql}, which explains why it varies. Each form is parsed only once.
 *
 * @param limit an upper bound on the number of first attempts and, separately, on the number of retries
 * @param sourceCount the number of source names in the request
 */
record ClaimVariant(Set<Option> options, boolean newestFirst, int limit, int sourceCount) {

    private static final String TEMPLATE = SqlStatement.source("webhook/claim.sql", "claim");

    /** Matches a line that ends with a comment such as {@code -- if ONE_SCAN}, which names an {@link Option}. */
    private static final Pattern OPTIONAL_LINE = Pattern.compile("(?m)^.* -- if (\\w+)\\R");

    /** Pull workers choose the limit and the number of sources, so the cache must be bounded. */
    private static final int MAX_CACHED = 256;

    private static final Map<ClaimVariant, SqlStatement> CACHE = new ConcurrentHashMap<>();

    /** An option keeps the lines of the template that end with {@code -- if} and its name. */
    enum Option {
        ONE_SCAN,
        EACH_SOURCE,
        NAMED_SOURCES,
        LIST_SOURCES,
        SKIP_SOURCES,
        EXCLUDE_IDS,
        SKIP_LARGER
    }

    static ClaimVariant of(ClaimRequest request, SizeLimit sizeLimit, boolean hasLowWaterMark, int limit) {
        var sources = request.sources();
        EnumSet<Option> options;
        if (!sources.inverted()) {
            options = EnumSet.of(Option.EACH_SOURCE, Option.NAMED_SOURCES);
        } else if (sources.names().isEmpty()) {
            options = EnumSet.of(Option.ONE_SCAN);
        } else if (hasLowWaterMark) {
            // A low-water mark, where the scan starts, is set only if the index has many dead entries. Listing the
            // sources would scan all of those entries, so scan once and skip the excluded sources.
            options = EnumSet.of(Option.ONE_SCAN, Option.SKIP_SOURCES);
        } else {
            options = EnumSet.of(Option.EACH_SOURCE, Option.LIST_SOURCES);
        }
        if (!request.excluded().isEmpty()) {
            options.add(Option.EXCLUDE_IDS);
        }
        if (sizeLimit instanceof SizeLimit.SkipLarger) {
            options.add(Option.SKIP_LARGER);
        }
        return new ClaimVariant(
                options, request.newestFirst(), limit, sources.names().size());
    }

    SqlStatement statement() {
        if (CACHE.size() > MAX_CACHED) {
            CACHE.clear();
        }
        return CACHE.computeIfAbsent(this, ClaimVariant::parse);
    }

    private SqlStatement parse() {
        return SqlStatement.of(OPTIONAL_LINE
                .matcher(TEMPLATE)
                .replaceAll(line -> options.contains(Option.valueOf(line.group(1))) ? "$0" : "")
                .replace("{direction}", newestFirst ? "DESC" : "ASC")
                .replace("{limit}", Integer.toString(limit))
                .replace("{sources}", Integer.toString(sourceCount)));
    }
}
