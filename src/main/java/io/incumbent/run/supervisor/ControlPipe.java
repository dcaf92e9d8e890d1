package io.incumbent.run.supervisor;

import io.incumbent.run.protocol.Event.Message;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The encoding of the messages from Incumbent to the supervisor: a type byte, followed by the fields. A
 * {@link Message.Start} is followed by a {@code Launch}. Both processes run the same executable, so the format has no
 * version.
 */
final class ControlPipe {

    private static final byte START = 'S';
    private static final byte EXTEND_DEADLINE = 'D';
    private static final byte SIGNAL = 'N';
    private static final byte TERMINATE = 'T';
    private static final byte KILL = 'K';

    private ControlPipe() {}

    static void write(Message message, DataOutputStream out) throws IOException {
        switch (message) {
            case Message.Start(var deadline) -> {
                out.writeByte(START);
                out.writeLong(deadline);
            }
            case Message.ExtendDeadline(var deadline) -> {
                out.writeByte(EXTEND_DEADLINE);
                out.writeLong(deadline);
            }
            case Message.Signal(var number) -> {
                out.writeByte(SIGNAL);
                out.writeInt(number);
            }
            case Message.Terminate _ -> out.writeByte(TERMINATE);
            case Message.Kill _ -> out.writeByte(KILL);
        }
    }

    /** Blocks until the next message arrives, and throws {@code EOFException} if the pipe was closed. */
    static Message read(DataInputStream in) throws IOException {
        byte type = in.readByte();
        return switch (type) {
            case START -> new Message.Start(in.readLong());
            case EXTEND_DEADLINE -> new Message.ExtendDeadline(in.readLong());
            case SIGNAL -> new Message.Signal(in.readInt());
            case TERMINATE -> new Message.Terminate();
            case KILL -> new Message.Kill();
            default -> throw new IOException("unknown message type " + type);
        };
    }
}
