package io.incumbent.election.store;

import io.incumbent.election.Bid;
import io.incumbent.election.Term;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A message that an instance broadcasts through the lease store. Losing one causes a delay but never affects safety.
 * Lease releases use the same channel but are not represented by this type.
 */
public sealed interface Notification {

    /** The leader is about to step down and asks the standbys to confirm that they are available. */
    record StepDownAnnounced(Bid bid) implements Notification {}

    /** The leader has begun to release its term without a successor, so an election is about to follow. */
    record ReleaseAnnounced() implements Notification {}

    /** A term has been released, and no release of the lease notifies the standbys of that. */
    record TermReleased(Bid bid) implements Notification {}

    /** An operator has issued a command. */
    record CommandIssued() implements Notification {}

    /** The leader cannot renew its term, and has stored a request for consent. */
    record ConsentRequested() implements Notification {}

    /**
     * A message between a leader and the standby that it wants to hand over to.
     *
     * @param term the term of the leader
     * @param number identifies the leader's request, and is repeated in the reply
     */
    record HandoverMessage(Kind kind, String successor, Term term, long number) implements Notification {

        public enum Kind {
            /** The leader is still working, and asks whether the standby could take over. */
            PREPARE,
            /** The standby is eligible, and has just reached both stores and logged in to PostgreSQL. */
            PREPARED,
            /** The leader has drained its work, and asks the standby to take over. */
            NOMINATED,
            /** The standby has repeated its preparation, and will take over. */
            ACCEPTED,
            /** The standby has accepted, and has reported itself as ready to a load balancer. */
            READY,
            /** The standby cannot take over. */
            DECLINED
        }

        public boolean isRequest() {
            return kind == Kind.PREPARE || kind == Kind.NOMINATED;
        }

        public HandoverMessage reply(Kind replyKind) {
            return new HandoverMessage(replyKind, successor, term, number);
        }

        public boolean isReplyTo(HandoverMessage request) {
            return !isRequest() && equals(request.reply(kind));
        }
    }

    /** Matches a handover message, such as {@code nominated web-1-319bf855 7 2}. */
    Pattern HANDOVER_PATTERN = Pattern.compile("(?<kind>prepared?|nominated|accepted|ready|declined)"
            + " (?<successor>[\\w.-]+) (?<term>\\d{1,18}) (?<number>\\d{1,18})");

    String COMMAND_ISSUED_TEXT = "ordered by an operator";
    String CONSENT_REQUESTED_TEXT = "consent requested by the leader";
    String RELEASE_ANNOUNCED_TEXT = "prepare - 0";

    /**
     * Returns the text that is published on the channel. It always has several words, because a single word is read as
     * the bid of a released lease.
     */
    default String text() {
        return switch (this) {
            case StepDownAnnounced(var bid) -> "leaving " + bid;
            case TermReleased(var bid) -> "released " + bid;
            case ReleaseAnnounced() -> RELEASE_ANNOUNCED_TEXT;
            case CommandIssued() -> COMMAND_ISSUED_TEXT;
            case ConsentRequested() -> CONSENT_REQUESTED_TEXT;
            case HandoverMessage(var kind, var successor, var term, long number) ->
                kind.name().toLowerCase(Locale.ROOT) + " " + successor + " " + term + " " + number;
        };
    }

    /**
     * Parses a notification, or returns empty for any other text, to which a standby reacts by bidding. That includes
     * {@link TermReleased}, and also {@link StepDownAnnounced}, because a standby confirms its availability by bidding.
     */
    static Optional<Notification> parse(String text) {
        return switch (text) {
            case COMMAND_ISSUED_TEXT -> Optional.of(new CommandIssued());
            case CONSENT_REQUESTED_TEXT -> Optional.of(new ConsentRequested());
            case RELEASE_ANNOUNCED_TEXT -> Optional.of(new ReleaseAnnounced());
            default -> parseHandover(text);
        };
    }

    private static Optional<Notification> parseHandover(String text) {
        var matcher = HANDOVER_PATTERN.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        return Optional.of(new HandoverMessage(
                HandoverMessage.Kind.valueOf(matcher.group("kind").toUpperCase(Locale.ROOT)),
                matcher.group("successor"),
                new Term(Long.parseLong(matcher.group("term"))),
                Long.parseLong(matcher.group("number"))));
    }
}
