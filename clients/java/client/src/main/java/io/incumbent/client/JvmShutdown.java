package io.incumbent.client;

/**
 * Distinguishes a crash from a requested shutdown. Both run the shutdown hook that closes the session, and a hook
 * cannot read the exit code. The result affects only which replica is preferred, and never safety.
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
            var name = threads[i].getName();
            if (name.startsWith("SIG") && name.endsWith(" handler")) {
                return true;
            }
        }
        return false;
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
