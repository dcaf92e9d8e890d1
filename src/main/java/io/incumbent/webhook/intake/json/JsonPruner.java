package io.incumbent.webhook.intake.json;

import java.nio.CharBuffer;

/**
 * Shrinks a JSON text that is too deep or has too many values to parse, by overwriting the content of its deepest
 * containers with spaces. The outer fields, such as an event ID, remain readable and keep their positions.
 *
 * <p>Jackson cannot skip this content instead, because it allocates memory for every level of nesting.
 */
public final class JsonPruner {

    /** Receives each character that is inside {@code depth} containers. Brackets are outside their own container. */
    private interface Visitor {
        void visit(int index, int depth, boolean structural);
    }

    /** An emptied container keeps its brackets, which the reader counts as one more level than the kept content. */
    private static final int MAX_KEPT_DEPTH = StrictJsonReader.MAX_DEPTH - 1;

    private JsonPruner() {}

    /** Empties the containers that are nested deeper than {@link StrictJsonReader} parses. */
    public static void limitDepth(CharBuffer text) {
        emptyBelow(text, MAX_KEPT_DEPTH);
    }

    /** Keeps as many levels as the limits allow, and empties the containers below them. */
    static void prune(CharBuffer text, long maxTokens) {
        // The number of structural characters approximates the number of tokens.
        var tokensByDepth = new long[MAX_KEPT_DEPTH + 1];
        scan(text, (_, depth, structural) -> {
            if (structural && depth >= 0 && depth <= MAX_KEPT_DEPTH) {
                tokensByDepth[depth]++;
            }
        });
        long tokens = tokensByDepth[0];
        int keptDepth = 0;
        while (keptDepth < MAX_KEPT_DEPTH && tokens + tokensByDepth[keptDepth + 1] <= maxTokens) {
            tokens += tokensByDepth[++keptDepth];
        }
        emptyBelow(text, keptDepth);
    }

    private static void emptyBelow(CharBuffer text, int keptDepth) {
        scan(text, (index, depth, _) -> {
            if (depth > keptDepth && text.get(index) != '\n') { // Line breaks keep the line numbers in errors.
                text.put(index, ' ');
            }
        });
    }

    private static void scan(CharBuffer text, Visitor visitor) {
        int depth = 0;
        boolean inString = false;
        boolean escaped = false;
        for (int i = text.position(); i < text.limit(); i++) {
            char c = text.get(i);
            if (inString) {
                inString = escaped || c != '"';
                escaped = !escaped && c == '\\';
                visitor.visit(i, depth, false);
            } else if (c == '[' || c == '{') {
                visitor.visit(i, depth++, true);
            } else if (c == ']' || c == '}') {
                visitor.visit(i, --depth, true);
            } else {
                inString = c == '"';
                visitor.visit(i, depth, c == ',' || c == ':');
            }
        }
    }
}
