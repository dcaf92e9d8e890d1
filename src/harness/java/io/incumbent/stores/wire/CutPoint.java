package io.incumbent.stores.wire;

import io.incumbent.stores.wire.Protocol.Message;

/**
 * A position in a transaction. It is not a byte count, because the driver omits messages and divides round trips
 * differently once it has prepared a statement.
 *
 * @param request whether the message travels to the server
 * @param statement how many statements of the transaction precede the message
 * @param type the type of the message
 * @param length the length of the message
 * @param offset how many bytes of the message arrive
 */
public record CutPoint(Transaction transaction, boolean request, int statement, String type, int length, int offset) {

    /**
     * What the client has sent in a transaction, including the current round trip.
     *
     * @param marked whether one of the requests has satisfied the marker
     */
    public record Transaction(String statements, boolean marked) {
        static final Transaction NONE = new Transaction("", false);
    }

    public CutPoint atOffset(int newOffset) {
        return new CutPoint(transaction, request, statement, type, length, newOffset);
    }

    /**
     * Returns whether to cut in the message that starts at the given position. Before the marker, a transaction is
     * recognized by its statements. If the recorded message does not occur, the end of its statement takes its place.
     */
    boolean matches(CutPoint position, Message message) {
        if (request != position.request || !(position.transaction.marked || transaction.equals(position.transaction))) {
            return false;
        }
        return position.statement == statement
                ? type.equals(position.type) || message.endsStatement()
                : position.statement > statement;
    }

    @Override
    public String toString() {
        return "%d %s and %d of %d bytes of %s"
                .formatted(statement, request ? "statements" : "results", offset, length, type);
    }
}
