package io.incumbent.check;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** A check that has exactly one result. */
record SingleCheck(String name, Duration timeout, Callable<Result> check) implements Check {

    SingleCheck(String name, Callable<Result> check) {
        this(name, Duration.ofSeconds(10), check);
    }

    static Check skipped(String name, String reason) {
        return new SingleCheck(name, () -> Result.skipped(name, reason));
    }

    @Override
    public void run(Consumer<Result> results) throws Exception {
        results.accept(check.call());
    }
}
