package io.incumbent.schedule.query;

import static java.time.temporal.ChronoUnit.MICROS;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The sort key of a run, which is unique across all groups.
 *
 * @param id zero for a run without an ID. Only then do the term and the group matter.
 */
public record RunPosition(Instant dueAt, long id, long term, String group) {

    private static final Pattern CURSOR =
            Pattern.compile("(?<due>\\d{1,17})-(?:(?<id>\\d{1,18})|t(?<term>\\d{1,18})-(?<group>\\p{Graph}{1,200}))");

    public static RunPosition of(Run run) {
        return new RunPosition(
                run.dueAt(),
                Objects.requireNonNullElse(run.id(), 0L),
                Objects.requireNonNullElse(run.term(), 0L),
                run.group());
    }

    /** Parses the result of {@link #cursor}, or returns empty if the text is not one. */
    public static Optional<RunPosition> parse(String cursor) {
        return Optional.of(CURSOR.matcher(cursor))
                .filter(Matcher::matches)
                .map(parts -> new RunPosition(
                        Instant.EPOCH.plus(number(parts, "due"), MICROS),
                        number(parts, "id"),
                        number(parts, "term"),
                        Objects.requireNonNullElse(parts.group("group"), "")));
    }

    private static long number(Matcher parts, String name) {
        return Long.parseLong(Objects.requireNonNullElse(parts.group(name), "0"));
    }

    /** Returns a text that is opaque to clients. It has the precision of PostgreSQL. */
    public String cursor() {
        long due = MICROS.between(Instant.EPOCH, dueAt);
        return id > 0 ? due + "-" + id : "%d-t%d-%s".formatted(due, term, group);
    }
}
