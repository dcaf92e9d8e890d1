package io.incumbent.run.crontab;

import io.incumbent.platform.os.Account;
import io.incumbent.platform.os.HostTimeZone;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Everything outside the file that the meaning of a crontab depends on.
 *
 * @param uid the effective user of this process
 * @param self the account of that user, or empty if it has none, as is common in a container
 * @param accounts looks up a user by name
 * @param environment the variables that PAM would give to a job
 * @param shell the shell that applies unless the file sets one
 */
record Host(
        int uid,
        Optional<Account> self,
        Function<String, Optional<Account>> accounts,
        HostTimeZone timeZone,
        Map<String, String> environment,
        String shell) {

    static Host ofThisProcess() {
        return new Host(
                Account.currentUid(),
                Account.current(),
                Account::named,
                HostTimeZone.ofThisProcess(),
                PamEnvironment.read(Path.of("/etc")),
                "/bin/sh");
    }

    boolean isRoot() {
        return uid == 0;
    }

    static boolean isDirectory(String path) {
        return isAbsoluteAnd(path, Files::isDirectory);
    }

    static boolean isProgram(String path) {
        return isAbsoluteAnd(path, file -> Files.isRegularFile(file) && Files.isExecutable(file));
    }

    private static boolean isAbsoluteAnd(String path, Predicate<Path> condition) {
        try {
            return path.startsWith("/") && condition.test(Path.of(path));
        } catch (InvalidPathException _) {
            return false;
        }
    }
}
