package io.incumbent.client;

import java.util.Arrays;

/**
 * Distinguishes a crash from a requested shutdown. Both run the shutdown hook that closes the session, and a hook
 * cannot read the exit code. The results never affect safety.
 */
final class JvmShutdown {

    private JvmShutdown() {}

    /** Returns whether the JVM is exiting because of {@link System#exit} or the end of its last thread. */
    static boolean isSelfInitiated() {
        return !isHandlingSignal() && isInProgress();
    }

    /** The JVM runs the shutdown on a thread with a name such as "SIGTERM handler", which waits for the hooks. */
    private static boolean isHandlingSignal() {
        var group = Thread.currentThread().getThreadGroup();
        while (group.getParent() != null) {
            group = group.getParent();
        }
        var threads = new Thread[2 * group.activeCount() + 1];
        for (int i = group.enumerate(threads) - 1; i >= 0; i--) {
            if (isSignalHandler(threads[i])) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSignalHandler(Thread thread) {
        var name = thread.getName();
        return name.startsWith("SIG") && name.endsWith(" handler");
    }

    /** Returns whether application code may be blocked in {@link System#exit} until the shutdown hooks have ended. */
    static boolean isAwaitedByExitCall() {
        return isSelfInitiated()
                || Thread.getAllStackTraces().entrySet().stream()
                        .filter(entry -> !isSignalHandler(entry.getKey()))
                        .flatMap(entry -> Arrays.stream(entry.getValue()))
                        .anyMatch(frame -> frame.getClassName().equals("java.lang.Runtime")
                                && frame.getMethodName().equals("exit"));
    }

    static boolean isInProgress() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException shuttingDown) {
            return true;
        }
    }
}
