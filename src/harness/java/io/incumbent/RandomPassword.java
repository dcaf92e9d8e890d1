package io.incumbent;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * An arbitrary password that a test can recognize in any output, even if the password was split or encoded.
 *
 * @param parts the runs of letters and digits in the password, none of which occurs in an ordinary message
 */
public record RandomPassword(String text, List<String> parts) {

    /** The delimiters of a URL are listed several times, so that most passwords contain a few of them. */
    private static final String SEPARATORS = "@@@@###///???:::,,&&== %+;!$'\"\\()[]{}<>*|^~`._-\u00e9\u20ac";

    /** Returns one to four parts, with punctuation between them and sometimes around them. */
    public static RandomPassword next(RandomGenerator random) {
        var parts = new ArrayList<String>();
        var text = new StringBuilder(separators(random, 0, 1));
        for (int remaining = random.nextInt(1, 5); remaining > 0; remaining--) {
            // A number looks like a port. These numbers are valid ports that no test server uses.
            var part = random.nextInt(3) == 0
                    ? Integer.toString(random.nextInt(61_100, 65_000))
                    : "zq" + Integer.toString(random.nextInt(1 << 20, 1 << 25), Character.MAX_RADIX);
            parts.add(part);
            text.append(part).append(remaining > 1 ? separators(random, 1, 2) : separators(random, 0, 1));
        }
        return new RandomPassword(text.toString(), List.copyOf(parts));
    }

    /** Returns the parts of the password that the output contains as whole words. */
    public List<String> partsIn(String output) {
        return parts.stream()
                .filter(output::contains)
                .filter(part -> Pattern.compile("(%..|\\P{Alnum}|^)" + part + "(?!\\p{Alnum})")
                        .matcher(output)
                        .find())
                .toList();
    }

    private static String separators(RandomGenerator random, int min, int max) {
        var text = new StringBuilder();
        for (int count = random.nextInt(min, max + 1); count > 0; count--) {
            text.append(SEPARATORS.charAt(random.nextInt(SEPARATORS.length())));
        }
        return text.toString();
    }
}
