package io.incumbent.platform.config;

import java.util.Locale;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

/** Measures how similar two words are, to detect typos. */
public final class Spelling {

    private Spelling() {}

    /** Returns the number of edits that turn one word into the other, ignoring case. A swap of two letters is one. */
    public static int distance(String first, String second) {
        return new DamerauLevenshteinDistance().apply(first.toLowerCase(Locale.ROOT), second.toLowerCase(Locale.ROOT));
    }
}
