package io.incumbent.run.process;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Prints a notice, once, if standard input has data that is not passed to the program. One thread waits for the data,
 * which may arrive late, and another prints the notice, because standard error may be blocked.
 */
public final class DiscardedInput {

    private static final Duration PRINT_TIMEOUT = Duration.ofSeconds(2);

    private final StandardInput input = StandardInput.capture();
    private final Thread watcher;
    private final Thread printer;

    /** @param once whether the program is a job */
    public DiscardedInput(boolean once, Consumer<String> notices) {
        var message = once
                ? "standard input is not passed to the job. Add --stdin to pass it, or redirect it from /dev/null."
                : "standard input is not passed to the program, and --stdin requires --once."
                        + " Redirect the input inside the command instead: -- sh -c 'exec COMMAND <FILE'";
        printer = Thread.ofPlatform().name("program-input-notice").daemon().unstarted(() -> notices.accept(message));
        watcher = Thread.ofPlatform().name("program-input").daemon().unstarted(() -> {
            if (input.awaitData()) {
                printOnce();
            }
        });
    }

    /** Starts watching when the program first starts, so that standbys and skipped invocations print nothing. */
    public void watch() {
        if (watcher.getState() == Thread.State.NEW) {
            watcher.start();
        }
    }

    /** Prints the notice if data has arrived or a pipeline may still send some. Call this before Incumbent exits. */
    public void flush() throws InterruptedException {
        if (watcher.isAlive() && (input.hasProducer() || input.hasData())) {
            printOnce();
        }
        if (printer.isAlive()) {
            var _ = printer.join(PRINT_TIMEOUT);
        }
    }

    private synchronized void printOnce() {
        if (printer.getState() == Thread.State.NEW) {
            printer.start();
        }
    }
}
