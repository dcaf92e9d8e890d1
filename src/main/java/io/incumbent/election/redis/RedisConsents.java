package io.incumbent.election.redis;

import io.incumbent.election.Bid;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.election.store.ConsentStore;
import io.incumbent.election.store.Notification;
import io.vertx.mutiny.redis.client.RedisAPI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Exchanges the messages about consent through Redis. A message that cannot be parsed is ignored. */
public record RedisConsents(RedisAPI redis, RedisKeys keys, Supplier<String> databaseId) implements ConsentStore {

    private static final Pattern REQUEST = Pattern.compile("(?<bid>\\S+) (?<term>\\d{1,18}) (?<number>\\d{1,18})"
            + " (?<first>\\d{1,18}) (?<ttl>\\d{1,7}) (?<interval>\\d{1,7}) (?<trusted>\\d{1,7})");
    private static final Pattern REPLY = Pattern.compile(
            "(?<instance>[\\w.-]+) (?:departure|(?<kind>consent|veto) (?<bid>\\S+) (?<number>\\d{1,18}))");

    @Override
    public ConsentMailbox request(ConsentRequest request, Duration timeout) {
        return eval(
                LeaseScripts.REQUEST_CONSENT,
                timeout,
                request.bid().toString(),
                format(request),
                keys.channel(),
                new Notification.ConsentRequested().text());
    }

    @Override
    public ConsentMailbox read(Optional<ConsentReply> reply, Duration timeout) {
        return eval(
                LeaseScripts.READ_MAILBOX,
                timeout,
                reply.map(RedisConsents::format).orElse(""));
    }

    private ConsentMailbox eval(String script, Duration timeout, String... arguments) {
        var command = new ArrayList<>(List.of(script, "2", keys.lease(), keys.term(), databaseId.get()));
        command.addAll(List.of(arguments));
        var fields = redis.eval(command).await().atMost(timeout).getDelegate().stream()
                .map(String::valueOf)
                .toList();
        return new ConsentMailbox(
                parseRequest(fields.get(0)),
                fields.get(1)
                        .lines()
                        .map(REPLY::matcher)
                        .filter(Matcher::matches)
                        .map(RedisConsents::toReply)
                        .toList(),
                Optional.of(fields.get(2)).filter(text -> !text.isEmpty()).map(Bid::parse));
    }

    private static String format(ConsentRequest request) {
        return "%s %s %s %s %s %s %s"
                .formatted(
                        request.bid(),
                        request.term(),
                        request.number(),
                        request.firstNumber(),
                        request.ttl().toMillis(),
                        request.renewInterval().toMillis(),
                        request.trustedFor().toMillis());
    }

    private static String format(ConsentReply reply) {
        return switch (reply) {
            case ConsentReply.Consent(var instance, var bid, long number) ->
                instance + " consent " + bid + " " + number;
            case ConsentReply.Veto(var instance, var bid, long first) -> instance + " veto " + bid + " " + first;
            case ConsentReply.Departure(var instance) -> instance + " departure";
        };
    }

    private static Optional<ConsentRequest> parseRequest(String text) {
        return Optional.of(REQUEST.matcher(text))
                .filter(Matcher::matches)
                .map(fields -> new ConsentRequest(
                        Bid.parse(fields.group("bid")),
                        new Term(number(fields, "term")),
                        number(fields, "number"),
                        number(fields, "first"),
                        Duration.ofMillis(number(fields, "ttl")),
                        Duration.ofMillis(number(fields, "interval")),
                        Duration.ofMillis(number(fields, "trusted"))));
    }

    private static ConsentReply toReply(Matcher fields) {
        var instance = fields.group("instance");
        if (fields.group("kind") == null) {
            return new ConsentReply.Departure(instance);
        }
        var bid = Bid.parse(fields.group("bid"));
        return fields.group("kind").equals("veto")
                ? new ConsentReply.Veto(instance, bid, number(fields, "number"))
                : new ConsentReply.Consent(instance, bid, number(fields, "number"));
    }

    private static long number(Matcher fields, String name) {
        return Long.parseLong(fields.group(name));
    }
}
