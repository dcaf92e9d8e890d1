package io.incumbent.platform.time;

import java.util.function.Consumer;
import java.util.function.Supplier;

/** Creates the {@link Ticker} of this process, which counts suspended time if the operating system supports it. */
public final class SystemTicker {

    private SystemTicker() {}

    /**
     * Returns a {@link BootTimeTicker}, or {@link System#nanoTime()} if that clock cannot be read. The two clocks have
     * different origins, so the choice is made only once.
     *
     * @param onWarning receives a message if suspended time will not be counted
     */
    public static Ticker create(Consumer<String> onWarning) {
        return create(System.getProperty("os.name", "unknown"), BootTimeTicker::new, onWarning);
    }

    static Ticker create(String osName, Supplier<Ticker> bootTime, Consumer<String> onWarning) {
        if (!osName.equals("Linux")) {
            return fallBackToNanoTime("the operating system is " + osName + ", not Linux", onWarning);
        }
        try {
            var ticker = bootTime.get();
            ticker.nanos(); // Throws if the clock cannot be read.
            return ticker;
        } catch (RuntimeException | Error e) {
            // An Error occurs if the static initializer fails or if a native image was built without the downcall.
            var cause = e instanceof ExceptionInInitializerError && e.getCause() != null ? e.getCause() : e;
            return fallBackToNanoTime(String.valueOf(cause), onWarning);
        }
    }

    private static Ticker fallBackToNanoTime(String reason, Consumer<String> onWarning) {
        onWarning.accept("cannot measure the time that this machine spends suspended (" + reason
                + "). After a suspend, a former leader may act alongside the new leader until its leadership"
                + " validity period expires. Writes are still fenced. Use Linux and start the JVM with"
                + " --enable-native-access=ALL-UNNAMED, or prevent the machine from being suspended");
        return System::nanoTime;
    }
}
