package io.incumbent.process;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * A signal to send, which may be a duplicate of another planned signal.
 *
 * @param number identifies the signal; duplicates have the same number
 * @param standbyFirst whether the first attempt goes to a standby
 */
public record PlannedSignal(int number, boolean standbyFirst) {

    private static final int CUSTOMERS = 50;

    /**
     * Plans {@code count} signals, a third of which are duplicates. A duplicate is sent right after the original, much
     * later, or to a standby.
     *
     * @param seed determines the order
     */
    public static List<PlannedSignal> plan(int count, long seed) {
        var random = new Random(seed);
        int duplicates = count / 3;
        int originals = count - duplicates;
        var slots = new ArrayList<List<PlannedSignal>>();
        for (int number = 0; number < originals; number++) {
            slots.add(new ArrayList<>(List.of(new PlannedSignal(number, false))));
        }
        var duplicatedNumbers = new ArrayList<Integer>(Collections.nCopies(duplicates, 0));
        duplicatedNumbers.replaceAll(_ -> random.nextInt(originals));
        for (int i = 0; i < duplicates; i++) {
            int number = duplicatedNumbers.get(i);
            int laterSlot = number + random.nextInt(originals - number);
            slots.get(i % 3 == 0 ? number : laterSlot).add(new PlannedSignal(number, i % 3 == 2));
        }
        return slots.stream().flatMap(List::stream).toList();
    }

    String key() {
        return "letter-" + number;
    }

    String customer() {
        return "c-" + number % CUSTOMERS;
    }

    String body(boolean ordered) {
        return ordered
                ? "{\"n\": %d, \"customer\": \"%s\"}".formatted(number, customer())
                : "{\"n\": %d}".formatted(number);
    }
}
