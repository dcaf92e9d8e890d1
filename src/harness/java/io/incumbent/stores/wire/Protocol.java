package io.incumbent.stores.wire;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Splits one connection into messages. Bytes are held in ISO 8859-1 strings, so that patterns can match them. */
interface Protocol {

    /** The largest unit that a message completes. */
    enum Completes {
        NOTHING,
        STATEMENT,
        ROUND_TRIP,
        TRANSACTION
    }

    /**
     * A message in either direction.
     *
     * @param head the bytes that have been read. The rest of a response stays in the socket, to block the server.
     * @param length the length of the whole message
     */
    record Message(String type, String head, int length, Completes completes) {

        /** A simple query is both a statement and a round trip. */
        boolean endsStatement() {
            return completes == Completes.STATEMENT || type.equals("Query");
        }
    }

    /**
     * The messages that a client sends before it waits for the server.
     *
     * @param statements what the server is asked to run, without the parameters
     */
    record Request(List<Message> messages, String statements) {}

    /** Relays the part of the login that does not consist of regular messages. */
    default void start(DataInputStream fromClient, OutputStream toClient, OutputStream toServer) throws IOException {}

    Request readRequest(DataInputStream in) throws IOException;

    Message readResponse(DataInputStream in) throws IOException;
}
