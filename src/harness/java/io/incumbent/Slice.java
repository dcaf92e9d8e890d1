package io.incumbent;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Splits a long-running test into slices and selects the one to run. That is the first, unless {@code SLICE} selects
 * another. CI rotates it, and releases set it to {@code all}.
 */
public final class Slice {

    private static final String ALL = "all";

    private static final String SELECTED_SLICE = System.getProperty("incumbent.slice", "0");

    private Slice() {}

    public static boolean all() {
        return SELECTED_SLICE.equals(ALL);
    }

    /** Returns the index of the selected slice, or 0 if all slices are selected. */
    public static int of(int sliceCount) {
        return all() ? 0 : Math.floorMod(Integer.parseInt(SELECTED_SLICE), sliceCount);
    }

    /** Distributes the test cases round-robin over the given number of slices, and returns the selected slice. */
    public static <T> List<T> of(List<T> testCases, int sliceCount) {
        return IntStream.range(0, testCases.size())
                .filter(index -> all() || index % sliceCount == of(sliceCount))
                .mapToObj(testCases::get)
                .toList();
    }
}
