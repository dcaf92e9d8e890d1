package io.incumbent.webhook.intake;

import io.incumbent.election.Term;
import io.incumbent.webhook.intake.signature.AuthenticationFailure;
import io.incumbent.webhook.intake.source.Reply;
import java.util.Optional;
import java.util.UUID;

/** The result of a request to store a signal. */
public sealed interface IntakeResult {

    /**
     * The signal has been stored durably.
     *
     * @param term the term in which it was stored, or empty if it was stored by an instance that is not the leader
     */
    record Accepted(UUID id, Optional<Term> term) implements IntakeResult {}

    /** The same signal is already stored under {@code id}. */
    record Duplicate(UUID id, MatchedBy matchedBy) implements IntakeResult {}

    /** Nothing was stored, because the signal {@code id} has the same key but a different body. */
    record Conflict(UUID id) implements IntakeResult {}

    /** Nothing was stored, because this instance is not the leader and is not allowed to store the signal. */
    record Rejected(RejectReason reason) implements IntakeResult {}

    /** Nothing was stored, because too many requests are in progress. */
    record Overloaded() implements IntakeResult {}

    /** The database failed, or the outcome of the commit is unknown. The sender can safely retry. */
    record Unavailable() implements IntakeResult {}

    /** The request was a provider's verification challenge rather than an event, and expects this reply. */
    record Challenged(Reply reply) implements IntakeResult {}

    /** Every instance would reject the request, because it is malformed or its sender is not authorized. */
    sealed interface InvalidRequest extends IntakeResult {

        /** Returns a description of what is wrong with the request and what is expected instead. */
        String detail();

        /**
         * The body is not valid JSON, or a key or the source name is invalid (HTTP 400).
         *
         * @param detail what is wrong and where
         * @param redactedDetail the same message without any excerpt from the body, which makes it safe to log
         */
        record Malformed(String detail, String redactedDetail) implements InvalidRequest {

            public Malformed(String detail) {
                this(detail, detail);
            }
        }

        /** The signature or token is missing or invalid (HTTP 401). */
        record Unauthenticated(AuthenticationFailure cause, String detail) implements InvalidRequest {}

        /** The operator has not configured how senders are authenticated (HTTP 403). */
        record IntakeClosed(String detail) implements InvalidRequest {}
    }

    /** How a duplicate was detected. */
    enum MatchedBy {
        /** The idempotency key supplied by the sender matched. */
        KEY,
        /** The sender supplied no key, and the body matched within the source's body window. */
        BODY,
        /** The sender supplied no key, and repeated a request that had not received a success response. */
        RESEND
    }

    /** The reason why an instance is not allowed to store a signal. */
    enum RejectReason {
        /** The instance was not the verified leader when the request arrived. */
        NOT_LEADER,
        /** The instance was the verified leader when the request arrived, but lost leadership before the write. */
        LOST_LEADERSHIP
    }
}
