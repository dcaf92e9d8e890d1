package io.incumbent.stores.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** RESP 2 and 3. Each command is a transaction of its own, and each of its arguments counts as a message. */
final class RedisProtocol implements Protocol {

    @Override
    public Request readRequest(DataInputStream in) throws IOException {
        var header = readLine(in);
        var messages = new ArrayList<>(List.of(message("array header", header, Completes.NOTHING)));
        int count = size(header);
        for (int i = 1; i <= count; i++) {
            messages.add(message("argument " + i, readValue(in), i < count ? Completes.NOTHING : Completes.ROUND_TRIP));
        }
        var command = messages.get(1).head();
        return new Request(
                messages,
                command.equalsIgnoreCase("$4\r\nEVAL\r\n") ? messages.get(2).head() : command);
    }

    @Override
    public Message readResponse(DataInputStream in) throws IOException {
        return message("reply", readValue(in), Completes.TRANSACTION);
    }

    private static Message message(String type, String bytes, Completes completes) {
        return new Message(type, bytes, bytes.length(), completes);
    }

    private static String readValue(DataInputStream in) throws IOException {
        var line = readLine(in);
        var value = new StringBuilder(line);
        int elements = switch (line.charAt(0)) {
            case '*', '~', '>' -> size(line);
            case '%' -> 2 * size(line);
            default -> 0;
        };
        for (int i = 0; i < elements; i++) {
            value.append(readValue(in));
        }
        if ("$=!".indexOf(line.charAt(0)) >= 0 && size(line) >= 0) {
            value.append(new String(in.readNBytes(size(line) + 2), ISO_8859_1));
        }
        return value.toString();
    }

    private static int size(String line) {
        return Integer.parseInt(line.substring(1).strip());
    }

    private static String readLine(DataInputStream in) throws IOException {
        var line = new StringBuilder();
        do {
            line.append((char) in.readUnsignedByte());
        } while (line.charAt(line.length() - 1) != '\n');
        return line.toString();
    }
}
