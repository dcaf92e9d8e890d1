package io.incumbent.api.body;

import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Collects a body in segments. A single growing buffer would take up to three times the size of its content. */
final class SegmentedBuffer {

    private static final int SEGMENT_BYTES = 32 * 1024;

    private final List<byte[]> segments = new ArrayList<>();
    private Buffer tail = Buffer.buffer(0);
    private int length;

    void append(Buffer chunk) {
        length += chunk.length();
        if (tail.appendBuffer(chunk).length() >= SEGMENT_BYTES) {
            segments.add(tail.getBytes());
            tail = Buffer.buffer(0);
        }
    }

    int length() {
        return length;
    }

    byte[] toBytes() {
        var all = ByteBuffer.allocate(length);
        segments.forEach(all::put);
        tail.getBytes(all.array(), all.position());
        return all.array();
    }
}
