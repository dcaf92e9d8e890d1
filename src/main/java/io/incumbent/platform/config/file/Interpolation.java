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

    private final Function<String, Optional<String>> variables;
    private boolean usedUnsetVariable;

    Interpolation(Function<String, Optional<String>> variables) {
        this.variables = variables;
    }

    /** Returns empty if an expression is malformed, or requires a variable that is not set. */
    Optional<String> apply(String text) {
        var result = new StringBuilder();
        var reference = REFERENCE.matcher(text);
        int position = 0;
        while (reference.find(position)) {
            result.append(text, position, reference.start());
            position = reference.end();
            var token = reference.group(1);
            if (token.equals("{")) {
                int end = closingBrace(text, position);
                var value = end < 0 ? Optional.<String>empty() : evaluate(text.substring(position, end));
                if (value.isEmpty()) {
                    return Optional.empty();
                }
                result.append(value.get());
                position = end + 1;
            } else {
                result.append(token.equals("$") ? token : valueOrEmpty(token));
            }
        }
        return Optional.of(result.append(text, position, text.length()).toString());
    }

    boolean usedUnsetVariable() {
        return usedUnsetVariable;
    }

    private Optional<String> evaluate(String text) {
        var expression = EXPRESSION.matcher(text);
        if (!expression.matches()) {
            return Optional.empty();
        }
        if (expression.group("operator") == null) {
            return Optional.of(valueOrEmpty(text));
        }
        var value = variables
                .apply(expression.group("name"))
                .filter(found -> !found.isEmpty() || expression.group("colon").isEmpty());
        return switch (expression.group("operator")) {
            case "-" -> value.or(() -> apply(expression.group("operand")));
            case "+" -> value.isPresent() ? apply(expression.group("operand")) : Optional.of("");
            default -> value; // The operator ? fails if the variable is unset. Its error message is not used.
        };
    }

    private String valueOrEmpty(String name) {
        var value = variables.apply(name);
        usedUnsetVariable |= value.isEmpty();
        return value.orElse("");
    }

    /** Returns the index of the brace that closes the one before {@code start}, or -1 if there is none. */
    private static int closingBrace(String text, int start) {
        int depth = 1;
        for (int i = start; i < text.length(); i++) {
            if (text.charAt(i) == '{') {
                depth++;
            } else if (text.charAt(i) == '}' && --depth == 0) {
                return i;
            }
        }
        return -1;
    }
}
