package io.incumbent.election.redis;

import io.incumbent.election.Bid;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.election.store.ConsentStore;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.RedisReplicas;
import io.vertx.mutiny.redis.client.Command;
import io.vertx.mutiny.redis.client.Redis;
import io.vertx.mutiny.redis.client.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Exchanges ride-through consent requests and replies through Redis. A message that cannot be parsed is ignored. */
public final class RedisConsents implements ConsentStore {

    // The scripts REQUEST_CONSENT and READ_MAILBOX both return the mailbox as a list of these fields.
    private static final int REQUEST_INDEX = 0;
    private static final int REPLIES_INDEX = 1;
    private static final int RELEASED_BID_INDEX = 2;

    // These patterns parse the output of the two format methods. In a veto, <number> is the request's firstNumber.
    private static final Pattern REQUEST = Pattern.compile("(?<bid>\\S+) (?<term>\\d{1,18}) (?<number>\\d{1,18})"
            + " (?<first>\\d{1,18}) (?<ttl>\\d{1,7}) (?<interval>\\d{1,7}) (?<trusted>\\d{1,7})");
    private static final Pattern REPLY = Pattern.compile(
            "(?<instance>[\\w.-]+) (?:departure|(?<kind>consent|veto) (?<bid>\\S+) (?<number>\\d{1,18}))");

    private final Redis redis;
    private final RedisKeys keys;
    private final Supplier<String> databaseId;
    private final RedisReplicas replicas;
    private final ConsentRequestSender replicated;

    public RedisConsents(Redis redis, RedisKeys keys, Supplier<String> databaseId, RedisReplicas replicas) {
        this.redis = redis;
        this.keys = keys;
        this.databaseId = databaseId;
        this.replicas = replicas;
        this.replicated = new ConsentRequestSender(redis, replicas);
    }

    @Override
    public RedisReplicas replicas() {
        return replicas;
    }

    @Override
    public Receipt request(ConsentRequest request, Duration timeout) {
        var script = script(LeaseScripts.REQUEST_CONSENT)
                .arg(request.bid().toString())
                .arg(format(request))
                .arg(keys.channel())
                .arg(new Notification.ConsentRequested().text());
        var reply = replicated.send(request, script, timeout);
        return new Receipt(toMailbox(reply.fields()), reply.acknowledgment());
    }

    @Override
    public ConsentMailbox read(Optional<ConsentReply> reply, Duration timeout) {
        var script = script(LeaseScripts.READ_MAILBOX)
                .arg(reply.map(RedisConsents::format).orElse(""));
        return toMailbox(ConsentRequestSender.fields(redis.send(script).await().atMost(timeout)));
    }

    private Request script(String source) {
        return Request.cmd(Command.EVAL)
                .arg(source)
                .arg(2) // The number of keys.
                .arg(keys.lease())
                .arg(keys.term())
                .arg(databaseId.get());
    }

    private static ConsentMailbox toMailbox(List<String> fields) {
        var replies = fields.get(REPLIES_INDEX)
                .lines()
                .map(REPLY::matcher)
                .filter(Matcher::matches)
                .map(RedisConsents::toReply)
                .toList();
        var releasedBid = Optional.of(fields.get(RELEASED_BID_INDEX)).filter(text -> !text.isEmpty());
        return new ConsentMailbox(parseRequest(fields.get(REQUEST_INDEX)), replies, releasedBid.map(Bid::parse));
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
