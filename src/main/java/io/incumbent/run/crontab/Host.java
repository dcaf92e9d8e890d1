package io.incumbent.run.crontab;

import io.incumbent.platform.os.Account;
import io.incumbent.platform.os.HostTimeZone;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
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

    /** Encodes the path as UTF-8, as a job receives it. Only a URI bypasses the encoding of this process's locale. */
    private static boolean isAbsoluteAnd(String path, Predicate<Path> condition) {
        if (!path.startsWith("/") || path.contains("\0")) {
            return false;
        }
        var escaped = HexFormat.of().withPrefix("%").formatHex(path.substring(1).getBytes(StandardCharsets.UTF_8));
        return condition.test(Path.of(URI.create("file:///" + escaped)));
    }
}
