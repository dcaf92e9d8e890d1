package io.incumbent.run.crontab;

import io.incumbent.platform.os.Account;
import io.incumbent.platform.os.SystemCallException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Resolves the users of a crontab's jobs, each only once. */
final class Users {

    private static final String DEFAULT_PATH = "/usr/bin:/bin";

    /**
     * @param switchTo empty if the job runs as the user of this process
     * @param directory the working directory, unless the file sets {@code HOME}
     */
    record User(Optional<Account> switchTo, Map<String, String> defaults, String directory) {}

    private final Host host;
    private final User self;
    private final Map<String, User> byName = new HashMap<>();

    Users(Host host) {
        this.host = host;
        this.self = userOf(host.self());
    }

    /** No message contains the name, which is the start of the command if the line lacks the user column. */
    User resolve(Optional<String> column) throws LineException {
        if (column.isEmpty()) {
            return self;
        }
        var user = byName.get(column.get());
        if (user == null) {
            user = userOf(Optional.of(lookUp(column.get())));
            byName.put(column.get(), user);
        }
        return user;
    }

    private Account lookUp(String name) throws LineException {
        Account account;
        try {
            account = host.accounts()
                    .apply(name)
                    .orElseThrow(() -> new LineException("the user after the schedule does not exist on this host."
                            + " Create the user, or omit --system if the file has no user column."));
        } catch (SystemCallException _) {
            throw new LineException("cannot look up the groups of the job's user. Check the host's name service.");
        }
        if (account.uid() != host.uid() && !host.isRoot()) {
            throw new LineException(
                    "only root can run a job as another user. Run Incumbent as root or as the user" + " of this job.");
        }
        return account;
    }

    private User userOf(Optional<Account> account) {
        var home = account.map(Account::home).filter(path -> !path.isEmpty()).orElse("/");
        // As in Debian's cron, /etc/environment cannot replace cron's own variables, not even PATH.
        var defaults = new HashMap<>(host.environment());
        defaults.put("PATH", DEFAULT_PATH);
        defaults.put("SHELL", host.shell());
        defaults.put("HOME", home);
        account.ifPresent(user -> Variables.USER_NAMES.forEach(name -> defaults.put(name, user.name())));
        return new User(
                account.filter(user -> user.uid() != host.uid()),
                Map.copyOf(defaults),
                Host.isDirectory(home) ? home : "/");
    }
}
