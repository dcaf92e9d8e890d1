package io.incumbent.platform.os;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Sends a Unix signal to a process that has switched to another user. Containers often have CAP_SETUID, so that their
 * entrypoint can drop its privileges, but not CAP_KILL. CAP_SETUID also lets a thread send the signal as that user.
 */
public final class ProcessOwner {

    private static final int UNCHANGED = -1;
    private static final Pattern REAL_USER = Pattern.compile("^Uid:\\s+(\\d+)", Pattern.MULTILINE | Pattern.UNIX_LINES);

    private ProcessOwner() {}

    /**
     * Runs the sender with the process's user as the effective user of the calling thread. The sender must not block,
     * because a virtual thread could then move to another carrier. This method never switches to root.
     *
     * @return the sender's result, or false if this process may not switch to that user
     */
    public static boolean sendAsOwner(long pid, BooleanSupplier sender) {
        var setresuid =
                Account.Calls.ofThisMachine().map(Account.Calls::setresuid).orElse(null);
        var owner = realUserOf(pid).filter(user -> user != 0);
        long self = Integer.toUnsignedLong(Account.currentUid());
        if (setresuid == null || owner.isEmpty()) {
            return false;
        }
        boolean switched = Libc.SYSCALL.call(setresuid, UNCHANGED, owner.get(), UNCHANGED) == 0;
        if (!switched) {
            return false;
        }
        try {
            return sender.getAsBoolean();
        } finally {
            Libc.SYSCALL.require("restore the effective user", setresuid, UNCHANGED, self, UNCHANGED);
        }
    }

    private static Optional<Long> realUserOf(long pid) {
        try (var file = new FileInputStream("/proc/" + pid + "/status")) {
            var status = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
            return REAL_USER.matcher(status).results().findFirst().map(match -> Long.valueOf(match.group(1)));
        } catch (IOException _) {
            return Optional.empty(); // The process has exited.
        }
    }
}
