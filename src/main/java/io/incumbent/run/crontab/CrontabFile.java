package io.incumbent.run.crontab;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A crontab on this host.
 *
 * @param system whether each line has a user column, as in {@code /etc/crontab}
 */
public record CrontabFile(Path path, boolean system) {

    /** Returns the text of the file without its byte order mark. */
    public String read() throws CrontabException {
        return CrontabReader.read(path);
    }

    /** Parses the result of {@link #read}, and verifies that its users, shells and directories exist on this host. */
    public Crontab parse(String text) throws CrontabException {
        return new CrontabParser(this, Host.ofThisProcess()).parse(text);
    }

    /** Returns why the file must not run here, if the host's own cron daemon is running and reads it too. */
    public Optional<String> conflict() {
        return new CronDaemon(Path.of("/")).conflictWith(path);
    }
}
