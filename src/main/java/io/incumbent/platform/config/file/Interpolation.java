package io.incumbent.platform.config.file;

import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Replaces {@code $NAME}, {@code ${NAME}} and {@code $$} in a value. Inside braces, the name can be followed by a
 * default ({@code -}), an alternative ({@code +}) or an error message ({@code ?}). With a colon before the operator, an
 * empty variable counts as unset.
 */
final class Interpolation {

    private static final Pattern REFERENCE = Pattern.compile("\\$([${]|[A-Za-z_]\\w*)");
    private static final Pattern EXPRESSION =
            Pattern.compile("(?<name>[A-Za-z_]\\w*)(?:(?<colon>:?)(?<operator>[-+?])(?<operand>.*))?");
    private static final String LITERAL_ADVICE = "If '$' is part of the value, put the value in single quotes.";

    /** The message completes the sentence "the value ...". It quotes no part of the value, which may be a secret. */
    static final class InvalidValueException extends RuntimeException {
        InvalidValueException(String message) {
            super(message);
        }
    }

    private final Function<String, Optional<String>> variables;

    Interpolation(Function<String, Optional<String>> variables) {
        this.variables = variables;
    }

    /** @throws InvalidValueException if an expression is malformed, or needs a variable that is not set */
    String apply(String text) {
        var result = new StringBuilder();
        var reference = REFERENCE.matcher(text);
        int position = 0;
        while (reference.find(position)) {
            result.append(text, position, reference.start());
            position = reference.end();
            var token = reference.group(1);
            if (token.equals("{")) {
                int end = closingBrace(text, position);
                result.append(evaluate(text.substring(position, end)));
                position = end + 1;
            } else {
                result.append(token.equals("$") ? token : evaluate(token));
            }
        }
        return result.append(text, position, text.length()).toString();
    }

    private String evaluate(String text) {
        var expression = EXPRESSION.matcher(text);
        if (!expression.matches()) {
            throw malformed();
        }
        var value = variables
                .apply(expression.group("name"))
                .filter(found -> !found.isEmpty() || !":".equals(expression.group("colon")));
        return switch (expression.group("operator")) {
            case "-" -> value.orElseGet(() -> apply(expression.group("operand")));
            case "+" -> value.isPresent() ? apply(expression.group("operand")) : "";
            // The error message after the operator ? is not used.
            case null, default ->
                value.orElseThrow(() -> new InvalidValueException(
                        "refers to a variable that is not set. Set the variable. " + LITERAL_ADVICE));
        };
    }

    private static InvalidValueException malformed() {
        return new InvalidValueException("has an invalid ${...} expression. " + LITERAL_ADVICE);
    }

    /** Returns the index of the brace that closes the one before {@code start}. */
    private static int closingBrace(String text, int start) {
        int depth = 1;
        for (int i = start; i < text.length(); i++) {
            if (text.charAt(i) == '{') {
                depth++;
            } else if (text.charAt(i) == '}' && --depth == 0) {
                return i;
            }
        }
        throw malformed();
    }
}
