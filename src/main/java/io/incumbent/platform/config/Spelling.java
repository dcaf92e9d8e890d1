package io.incumbent.platform.config;

import java.util.Locale;

/** Measures how similar two words are, to detect typos. */
public final class Spelling {

    private Spelling() {}

    /**
     * Returns the number of insertions, deletions, substitutions and transpositions of adjacent characters that turn
     * one word into the other, ignoring case. This is the optimal string alignment distance, a restricted form of the
     * Damerau-Levenshtein distance.
     */
    public static int distance(String first, String second) {
        var a = first.toLowerCase(Locale.ROOT);
        var b = second.toLowerCase(Locale.ROOT);
        var distances = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    distances[i][j] = i + j;
                    continue;
                }
                int substitutionCost = distances[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                int minimum = Math.min(substitutionCost, 1 + Math.min(distances[i - 1][j], distances[i][j - 1]));
                boolean isTransposition =
                        i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1);
                distances[i][j] = isTransposition ? Math.min(minimum, 1 + distances[i - 2][j - 2]) : minimum;
            }
        }
        return distances[a.length()][b.length()];
    }
}
