package io.incumbent.platform.os;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.util.Optional;
import java.util.OptionalInt;

/** System calls for signaling, inspecting and reaping processes. */
public final class Processes {

    private static final int PR_SET_CHILD_SUBREAPER = 36;
    private static final int SIG_DFL = 0;
    private static final int SIG_IGN = 1;

    // The arguments of waitpid(2) and waitid(2), and the layout of the status that waitpid returns.
    private static final int ANY_CHILD = -1;
    private static final int P_ALL = 0;
    private static final int WNOHANG = 1;
    private static final int WEXITED = 4;
    private static final int WNOWAIT = 0x1000000;
    private static final int SIGINFO_LONGS = 16;
    private static final int SI_PID_OFFSET = 16;
    private static final int TERM_SIGNAL_MASK = 0x7f;
    private static final int EXIT_CODE_SHIFT = 8;
    private static final int EXIT_CODE_MASK = 0xff;

    private Processes() {}

    /** Makes this process a subreaper, which becomes the parent of every descendant whose own parent exits. */
    public static void becomeSubreaper() {
        Libc.PRCTL.require("adopt orphaned processes", PR_SET_CHILD_SUBREAPER, 1);
    }

    /** Moves this process into a new session and process group, without a terminal. */
    public static void startSession() {
        Libc.SETSID.require("start a new session");
    }

    public static void ignoreSignal(int signal) {
        Libc.SIGNAL.require("ignore an OS signal", signal, SIG_IGN);
    }

    public static void restoreDefaultAction(int signal) {
        Libc.SIGNAL.require("restore the default action of an OS signal", signal, SIG_DFL);
    }

    /** Sends an OS signal. Returns false if the process has exited or this process may not signal it. */
    public static boolean signal(long pid, int signal) {
        return Libc.KILL.call(pid, signal) == 0;
    }

    /** Returns whether the process group has a member that this process may signal. */
    public static boolean canSignalGroup(int group) {
        return signal(-group, 0);
    }

    /** Returns the process group, or empty if the process has exited. */
    public static OptionalInt groupOf(long pid) {
        return ifPositive(Libc.GETPGID.call(pid));
    }

    /** Returns the POSIX session ID, or empty if the process has exited. */
    public static OptionalInt sessionOf(long pid) {
        return ifPositive(Libc.GETSID.call(pid));
    }

    private static OptionalInt ifPositive(int id) {
        return id > 0 ? OptionalInt.of(id) : OptionalInt.empty();
    }

    /** The exit of a child process. The exit code is 128 + n if it was killed by OS signal n. */
    public record Exit(int pid, int exitCode) {}

    /** Blocks until any child exits, and reaps it. Returns empty if this process has no children. */
    public static Optional<Exit> awaitChild() {
        try (var arena = Arena.ofConfined()) {
            var status = arena.allocate(ValueLayout.JAVA_INT);
            // The call fails both if it is interrupted and if there are no children.
            do {
                int pid = Libc.WAITPID.call(ANY_CHILD, status.address(), 0);
                if (pid > 0) {
                    return Optional.of(new Exit(pid, exitCodeOf(status.get(ValueLayout.JAVA_INT, 0))));
                }
            } while (hasChildren());
            return Optional.empty();
        }
    }

    private static int exitCodeOf(int status) {
        int signal = status & TERM_SIGNAL_MASK;
        return signal == 0 ? (status >> EXIT_CODE_SHIFT) & EXIT_CODE_MASK : Kernel.SIGNAL_EXIT_BASE + signal;
    }

    /** Reaps the child if it has exited, and returns whether it had. */
    public static boolean reap(long pid) {
        return Libc.WAITPID.call(pid, 0, WNOHANG) > 0;
    }

    /** Returns a child that has exited, if there is one, without reaping it. */
    static OptionalInt exitedChild() {
        try (var arena = Arena.ofConfined()) {
            var info = arena.allocate(ValueLayout.JAVA_LONG, SIGINFO_LONGS);
            // The process ID stays zero if no child has exited, or if the call fails because there are no children.
            var _ = Libc.WAITID.call(P_ALL, 0, info.address(), WEXITED | WNOHANG | WNOWAIT);
            return ifPositive(info.get(ValueLayout.JAVA_INT, SI_PID_OFFSET));
        }
    }

    /** Returns whether this process has any children, including those that {@code /proc} hides from it. */
    public static boolean hasChildren() {
        try (var arena = Arena.ofConfined()) {
            var info = arena.allocate(ValueLayout.JAVA_LONG, SIGINFO_LONGS);
            return Libc.WAITID.call(P_ALL, 0, info.address(), WEXITED | WNOHANG | WNOWAIT) == 0;
        }
    }
}
