package io.incumbent.webhook.intake.json;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.io.Writer;
import java.nio.CharBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.IntFunction;

/**
 * Stores the values of one parsed body compactly. As objects, short values take more than 20 times the size of their
 * JSON text, so a body within the size limit could exhaust the heap. Here, a value is a {@code long}, called a handle,
 * and becomes a {@link JsonValue} only while it is being read.
 *
 * <p>Strings, names and numbers are stored in the array that the parser is reading, because a second array would double
 * the memory for the text. This is safe because writing never overtakes reading. The parser has consumed a token before
 * it is written, and a decoded token is never longer than its JSON text. For example, before and after two strings:
 *
 * <pre>
 * ["ab", "cd", "ef"]
 * abcd", "cd", "ef"]
 *     ^      ^
 *     write  read
 * </pre>
 */
final class PackedValues {

    enum Kind {
        STRING,
        NUMBER,
        TRUE,
        FALSE,
        NULL,
        ARRAY,
        OBJECT
    }

    /** The handles of a field's name and value. */
    record Member(long name, long value) {}

    private static final List<Kind> KINDS = List.of(Kind.values());

    /**
     * A handle packs a kind, a position and a length. The last two have this many bits each, which is enough for any
     * body that PostgreSQL can store.
     */
    private static final int BITS = 30;

    private static final int MASK = (1 << BITS) - 1;

    /** Strings up to this length are copied for speed. Longer ones are read through a view, to save memory. */
    private static final int MAX_COPIED_LENGTH = 8192;

    private final char[] text;
    private final Writer textAppender = new TextAppender();
    private int textLength;

    /** The handles in each array or object. In an object, names and values alternate. */
    private final List<long[]> containers = new ArrayList<>();

    /** Overwrites the parser's input, which cannot be parsed again afterward. */
    PackedValues(char[] parserInput) {
        this.text = parserInput;
    }

    static long literal(Kind kind) {
        return handle(kind, 0, 0);
    }

    /** Adds the current string, name or number. Adding a token twice could overwrite unread input. */
    long addText(Kind kind, JsonParser parser) throws IOException {
        int start = textLength;
        parser.getText(textAppender);
        return handle(kind, start, textLength - start);
    }

    long addArray(long[] items) {
        containers.add(items);
        return handle(Kind.ARRAY, containers.size() - 1, items.length);
    }

    /** Adds an object whose members are sorted by {@link #compareNames}. */
    long addObject(List<Member> members) {
        var handles = new long[2 * members.size()];
        for (int i = 0; i < members.size(); i++) {
            handles[2 * i] = members.get(i).name();
            handles[2 * i + 1] = members.get(i).value();
        }
        containers.add(handles);
        return handle(Kind.OBJECT, containers.size() - 1, members.size());
    }

    int compareNames(Member first, Member second) {
        long a = first.name();
        long b = second.name();
        return Arrays.compare(text, position(a), position(a) + length(a), text, position(b), position(b) + length(b));
    }

    /** Returns a view of a string or a number. */
    CharBuffer characters(long handle) {
        return CharBuffer.wrap(text, position(handle), length(handle));
    }

    JsonValue value(long handle) {
        return switch (KINDS.get((int) (handle >>> (2 * BITS)))) {
            case STRING -> new JsonValue.JsonString(stringOrView(handle));
            case NUMBER ->
                new JsonValue.JsonNumber(
                        length(handle) > StrictJsonReader.MAX_NUMBER_LENGTH // Too slow to convert.
                                ? string(handle)
                                : CanonicalNumber.canonical(string(handle)));
            case TRUE -> new JsonValue.JsonBoolean(true);
            case FALSE -> new JsonValue.JsonBoolean(false);
            case NULL -> new JsonValue.JsonNull();
            case ARRAY -> new JsonValue.JsonArray(new View<>(length(handle), i -> value(child(handle, i))));
            case OBJECT ->
                new JsonValue.JsonObject(new View<>(
                        length(handle),
                        i -> new JsonValue.Field(stringOrView(child(handle, 2 * i)), value(child(handle, 2 * i + 1)))));
        };
    }

    private CharSequence stringOrView(long handle) {
        return length(handle) > MAX_COPIED_LENGTH ? characters(handle) : string(handle);
    }

    private String string(long handle) {
        return new String(text, position(handle), length(handle));
    }

    private long child(long container, int index) {
        return containers.get(position(container))[index];
    }

    private static long handle(Kind kind, int position, int length) {
        return ((long) KINDS.indexOf(kind) << (2 * BITS)) | ((long) position << BITS) | length;
    }

    private static int position(long handle) {
        return (int) (handle >>> BITS) & MASK;
    }

    private static int length(long handle) {
        return (int) handle & MASK;
    }

    /** Receives a long string in segments. Any other way of getting it from the parser would copy it first. */
    private final class TextAppender extends Writer {

        @Override
        public void write(char[] characters, int offset, int length) {
            System.arraycopy(characters, offset, text, textLength, length);
            textLength += length;
        }

        @Override
        public void write(String string, int offset, int length) {
            string.getChars(offset, offset + length, text, textLength);
            textLength += length;
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    /** A list that creates its elements on demand and does not keep them. */
    private static final class View<T> extends AbstractList<T> implements RandomAccess {

        private final int size;
        private final IntFunction<T> element;

        View(int size, IntFunction<T> element) {
            this.size = size;
            this.element = element;
        }

        @Override
        public T get(int index) {
            return element.apply(index);
        }

        @Override
        public int size() {
            return size;
        }
    }
}
