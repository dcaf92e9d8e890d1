package io.incumbent.stores.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;

/** Version 3 of PostgreSQL's protocol, with trust authentication and without encryption. */
final class PostgresProtocol implements Protocol {

    private static final int HEADER_LENGTH = 5;
    private static final int ENCRYPTION_REQUEST_LENGTH = 8;

    private static final Map<Character, String> REQUESTS =
            Map.of('P', "Parse", 'B', "Bind", 'D', "Describe", 'E', "Execute", 'S', "Sync", 'Q', "Query");
    private static final Map<Character, String> RESPONSES = Map.of(
            '1', "ParseComplete",
            '2', "BindComplete",
            'T', "RowDescription",
            'n', "NoData",
            'D', "DataRow",
            'C', "CommandComplete",
            'Z', "ReadyForQuery");

    private final Map<String, String> preparedStatements = new HashMap<>();

    @Override
    public void start(DataInputStream fromClient, OutputStream toClient, OutputStream toServer) throws IOException {
        int length = fromClient.readInt();
        var body = fromClient.readNBytes(length - Integer.BYTES);
        if (length == ENCRYPTION_REQUEST_LENGTH) {
            toClient.write('N');
            start(fromClient, toClient, toServer);
        } else {
            toServer.write(ByteBuffer.allocate(length).putInt(length).put(body).array());
        }
    }

    @Override
    public Request readRequest(DataInputStream in) throws IOException {
        var messages = new ArrayList<Message>();
        var statements = new StringBuilder();
        do {
            var header = read(in, HEADER_LENGTH);
            var body = read(in, length(header) - HEADER_LENGTH);
            var fields = body.split("\0", 3);
            char type = header.charAt(0);
            switch (type) {
                case 'P' -> preparedStatements.put(fields[0], fields[1]);
                case 'B' -> statements.append(preparedStatements.get(fields[1])).append(';');
                case 'Q' -> statements.append(fields[0]).append(';');
                default -> {}
            }
            var completes = switch (type) {
                case 'P', 'B', 'D', 'C' -> Completes.NOTHING;
                case 'E' -> Completes.STATEMENT;
                // The driver sends BEGIN as a simple query, but does not wait for the response.
                case 'Q' -> fields[0].startsWith("BEGIN") ? Completes.STATEMENT : Completes.ROUND_TRIP;
                default -> Completes.ROUND_TRIP;
            };
            messages.add(new Message(name(REQUESTS, type), header + body, length(header), completes));
        } while (messages.getLast().completes() != Completes.ROUND_TRIP);
        return new Request(messages, statements.toString());
    }

    @Override
    public Message readResponse(DataInputStream in) throws IOException {
        var head = read(in, HEADER_LENGTH);
        char type = head.charAt(0);
        var completes = type == 'C' ? Completes.STATEMENT : Completes.NOTHING;
        if (type == 'Z') {
            head += read(in, 1);
            completes = head.endsWith("I") ? Completes.TRANSACTION : Completes.ROUND_TRIP;
        }
        return new Message(name(RESPONSES, type), head, length(head), completes);
    }

    private static String name(Map<Character, String> names, char type) {
        return names.getOrDefault(type, "message " + type);
    }

    private static int length(String header) {
        return 1 + ByteBuffer.wrap(header.getBytes(ISO_8859_1)).getInt(1);
    }

    private static String read(DataInputStream in, int length) throws IOException {
        var bytes = new byte[length];
        in.readFully(bytes);
        return new String(bytes, ISO_8859_1);
    }
}
