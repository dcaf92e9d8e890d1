package io.incumbent.process;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The fault loop of the chaos tests, and their faults that last for a given time. */
public final class Faults {

    /** Injects one fault, and returns its outcome. The rounds are numbered from 1. */
    public interface Injection<F, R> {
        R inject(int round, F fault) throws Exception;
    }

    public interface Action {
        void run() throws IOException, InterruptedException;
    }

    private Faults() {}

    /** Injects the faults in sequence, prints a line for each one, and returns their outcomes. */
    public static <F, R> List<R> injectAll(String label, List<F> faults, Injection<F, R> injection) throws Exception {
        var outcomes = new ArrayList<R>();
        for (int round = 1; round <= faults.size(); round++) {
            var fault = faults.get(round - 1);
            var outcome = "FAILED";
            try {
                outcomes.add(injection.inject(round, fault));
                outcome = outcomes.getLast().toString();
            } finally {
                System.out.println("chaos " + label + "=" + round + " " + fault + " " + outcome);
            }
        }
        return outcomes;
    }

    /** Begins a fault, and ends it after the given time or an interrupt. */
    public static void during(Action begin, Duration duration, Action end) throws IOException, InterruptedException {
        begin.run();
        try {
            Thread.sleep(duration);
        } finally {
            end.run();
        }
    }
}
