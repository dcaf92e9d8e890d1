package io.incumbent.api.http;

import static java.time.temporal.ChronoUnit.MICROS;

import io.incumbent.election.history.LeadershipQueries.Filter;
import io.incumbent.election.history.LeadershipQueries.Position;
import io.incumbent.platform.logging.LogText;
import io.incumbent.schedule.query.ResultCode;
import io.incumbent.schedule.query.RunFilter;
import io.incumbent.schedule.query.RunPosition;
import io.quarkus.runtime.configuration.DurationConverter;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.lang3.compare.ComparableUtils;
import org.jspecify.annotations.Nullable;

/**
 * Parses the query parameters of a request. Each method throws a {@link ProblemException} that names the parameter if
 * its value is invalid.
 */
public record QueryParams(Map<String, List<String>> parameters) implements RequestFields {

    public static final int MAX_SOURCE_LENGTH = 200;
    public static final int MAX_JOB_NAME_LENGTH = 200;

    private static final int MAX_INSTANCE_ID_LENGTH = 300;
    private static final int DEFAULT_LIMIT = 50;
    private static final int MAX_LIMIT = 1000;

    /** About 100 years. This cap keeps timestamp arithmetic in PostgreSQL from overflowing. */
    private static final Duration MAX_STALE_AFTER = Duration.ofDays(36_500);

    /**
     * The history cursor, which is opaque to clients. It holds the term and, for a period without a leader, the start
     * of that period in microseconds since the epoch, which is the precision of PostgreSQL.
     */
    private static final Pattern HISTORY_CURSOR =
            Pattern.compile("(?<term>0|[1-9][0-9]{0,17})(?:-(?<gapStart>0|[1-9][0-9]{0,16}))?");

    private static final String CURSOR_DESCRIPTION = "the value of 'next' from the previous page";

    /** Matches only the canonical form of a UUID. {@link UUID#fromString} accepts other forms as well. */
    private static final Pattern UUID_PATTERN = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");
    private static final Pattern DURATION = Pattern.compile("[1-9][0-9]{0,11}(ms|s|m|h|d)");
    private static final Pattern REASON = Pattern.compile("[a-z0-9_-]{1,60}");

    public QueryParams(UriInfo uri) {
        this(uri.getQueryParameters());
    }

    /** Wraps parameters that have one value each. */
    public static QueryParams of(Map<String, String> parameters) {
        return new QueryParams(parameters.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> List.of(entry.getValue()))));
    }

    /** Returns one page of results, followed by the cursor of the next page if there is one. */
    public <T> Response page(String name, IntFunction<List<T>> query, Function<T, String> cursorOf) {
        int limit = limit();
        var found = query.apply(limit + 1);
        var items = found.stream().limit(limit).toList();
        var page = new LinkedHashMap<String, @Nullable Object>();
        page.put(name, items);
        page.put("next", found.size() > limit ? cursorOf.apply(items.getLast()) : null);
        return Response.ok(page).build();
    }

    public int limit() {
        return one("limit", "an integer from 1 to " + MAX_LIMIT, QueryParams::parseLimit)
                .orElse(DEFAULT_LIMIT);
    }

    private static Optional<Integer> parseLimit(String value) {
        return tryMatch(NUMBER, value)
                .map(_ -> Integer.valueOf(value))
                .filter(limit -> limit >= 1 && limit <= MAX_LIMIT);
    }

    public Optional<Duration> staleAfter() {
        var expected = "a positive integer with a unit (ms, s, m, h or d), such as 30s";
        return one("stale-after", expected, value -> tryMatch(DURATION, value))
                .map(text -> DurationConverter.parseDuration(text.group()))
                .map(duration -> ComparableUtils.min(duration, MAX_STALE_AFTER));
    }

    public Optional<String> instance() {
        return singleLineParameter("instance", "an instance ID", MAX_INSTANCE_ID_LENGTH);
    }

    public Optional<UUID> cursor() {
        return one("cursor", CURSOR_DESCRIPTION, QueryParams::parseUuid);
    }

    public static Optional<UUID> parseUuid(String value) {
        return tryMatch(UUID_PATTERN, value).map(_ -> UUID.fromString(value));
    }

    public Optional<Position> historyCursor() {
        return one("cursor", CURSOR_DESCRIPTION, value -> tryMatch(HISTORY_CURSOR, value))
                .map(parts -> {
                    var gapStart = Optional.ofNullable(parts.group("gapStart"))
                            .map(micros -> Instant.EPOCH.plus(Long.parseLong(micros), MICROS));
                    return new Position(Long.parseLong(parts.group("term")), gapStart);
                });
    }

    public static String cursorAfter(Position last) {
        var gap = last.gapFrom().map(from -> "-" + MICROS.between(Instant.EPOCH, from));
        return last.term() + gap.orElse("");
    }

    /** Accepts unknown reasons, because a newer release may have stored them. */
    public Optional<String> reason() {
        var expected = "a value of the whyLost or cause field, such as expired";
        return one("reason", expected, value -> tryMatch(REASON, value)).map(Matcher::group);
    }

    public Optional<Instant> from() {
        return timestampParameter("from");
    }

    /** Parses the {@code to} parameter, which must be later than {@link #from}. This catches swapped parameters. */
    public Optional<Instant> to() {
        var from = from();
        var to = timestampParameter("to");
        if (to.isPresent() && from.isPresent() && !from.get().isBefore(to.get())) {
            throw new ProblemException(
                    Problem.badParameter("to", to.get().toString(), "later than the 'from' parameter"));
        }
        return to;
    }

    private Optional<Instant> timestampParameter(String name) {
        var expected = "a timestamp with a UTC offset and a year from 1 to 9999, such as 2026-01-02T03:04:05Z";
        return one(name, expected, QueryParams::parseTimestamp);
    }

    private Optional<String> singleLineParameter(String name, String description, int maxLength) {
        return one(
                name,
                description + " of 1 to " + maxLength + " characters",
                value -> Optional.of(value).filter(text -> LogText.isStorable(text, 1, maxLength)));
    }

    /** A parameter that appears more than once is rejected as ambiguous. */
    @Override
    public <T> Optional<T> one(String name, String expected, Function<String, Optional<T>> parse) {
        var values = parameters.get(name);
        if (values == null) {
            return Optional.empty();
        }
        var parsed = values.size() == 1 ? parse.apply(values.getFirst()) : Optional.<T>empty();
        if (parsed.isEmpty()) {
            throw new ProblemException(Problem.badParameter(name, String.join(", ", values), expected));
        }
        return parsed;
    }

    @Override
    public <T> List<T> all(String name, String expected, Function<String, Optional<T>> parse) {
        return parameters.getOrDefault(name, List.of()).stream()
                .map(value -> parse.apply(value)
                        .orElseThrow(() -> new ProblemException(Problem.badParameter(name, value, expected))))
                .toList();
    }

    /** Parses a timestamp in the years 1 to 9999, which the database can store. */
    static Optional<Instant> parseTimestamp(String value) {
        try {
            return Optional.of(OffsetDateTime.parse(value))
                    .filter(timestamp -> timestamp.getYear() >= 1 && timestamp.getYear() <= 9999)
                    .map(OffsetDateTime::toInstant);
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static Optional<Matcher> tryMatch(Pattern pattern, String value) {
        return Optional.of(pattern.matcher(value)).filter(Matcher::matches);
    }

    public Filter historyFilter() {
        return new Filter(instance(), reason(), from(), to(), historyCursor());
    }

    public RunFilter runFilter() {
        var results = one("result", "one of " + String.join(", ", ResultCode.selectors()), ResultCode::select);
        return new RunFilter(
                singleLineParameter("job", "a job name", MAX_JOB_NAME_LENGTH),
                results.orElse(Set.of()),
                from(),
                to(),
                one("cursor", CURSOR_DESCRIPTION, RunPosition::parse));
    }
}
