package io.incumbent.api.queue;

import static java.util.stream.Collectors.joining;

import io.incumbent.api.http.QueryParams;
import io.incumbent.api.http.RequestFields;
import io.incumbent.platform.logging.LogText;
import io.incumbent.webhook.search.BodyCondition;
import io.incumbent.webhook.search.HeaderCondition;
import io.incumbent.webhook.search.SignalFilter;
import io.incumbent.webhook.signal.DeliveryStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads a {@link SignalFilter}, whose {@link SignalFilter#FIELDS} are the same in a query string and in a body. */
public final class SignalFilters {

    /** The value of {@code status} that matches every status. */
    static final String ANY_STATUS = "ANY";

    /** The longest idempotency key that a sender can supply. */
    private static final int MAX_KEY_LENGTH = 255;

    private static final int MAX_CONDITION_LENGTH = 1000;

    private static final List<String> ALL_STATUSES = Stream.concat(
                    Stream.of(DeliveryStatus.values()).map(Enum::name), Stream.of(ANY_STATUS))
            .toList();

    private SignalFilters() {}

    /** Reads the filter of a list or a count, which can name any status. */
    public static SignalFilter parse(RequestFields fields) {
        return parse(fields, status(fields, ALL_STATUSES).orElse(ANY_STATUS));
    }

    static Optional<String> status(RequestFields fields, List<String> allowed) {
        return fields.one("status", describe(allowed), text -> Optional.of(text).filter(allowed::contains));
    }

    static String describe(List<String> statuses) {
        return statuses.stream().collect(joining(", ", "one of ", ""));
    }

    /** @param status the name of a status, or {@link #ANY_STATUS} */
    static SignalFilter parse(RequestFields fields, String status) {
        return new SignalFilter(
                fields.one("id", "a signal ID", QueryParams::parseUuid),
                DeliveryStatus.of(status),
                line(fields, "source", "a source name", 1, QueryParams.MAX_SOURCE_LENGTH),
                line(fields, "key", "a signal key", 1, MAX_KEY_LENGTH),
                line(fields, "error", "a single line", 1, LogText.MAX_DETAIL_LENGTH),
                line(fields, "exactError", "a single line", 0, LogText.MAX_DETAIL_LENGTH),
                fields.timestamp("receivedAfter"),
                fields.timestamp("receivedBefore"),
                fields.timestamp("completedAfter"),
                fields.timestamp("completedBefore"),
                fields.timestamp("changedBefore"),
                fields.timestamp("attemptedBefore"),
                conditions(fields, "header", HeaderCondition.SYNTAX, HeaderCondition::parse),
                conditions(fields, "where", BodyCondition.SYNTAX, BodyCondition::parse));
    }

    private static Optional<String> line(RequestFields fields, String name, String description, int min, int max) {
        return fields.one(
                name,
                "%s of %d to %d characters".formatted(description, min, max),
                text -> Optional.of(text).filter(it -> LogText.isStorable(it, min, max)));
    }

    private static <T> List<T> conditions(
            RequestFields fields, String name, String syntax, Function<String, Optional<T>> parser) {
        return fields.all(
                name,
                "%s, in a single line of at most %d characters".formatted(syntax, MAX_CONDITION_LENGTH),
                text -> LogText.isStorable(text, 1, MAX_CONDITION_LENGTH) ? parser.apply(text) : Optional.empty());
    }
}
