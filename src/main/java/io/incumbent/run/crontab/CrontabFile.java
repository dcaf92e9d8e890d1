package io.incumbent.run.crontab;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A crontab on this host.
 *
 * @param system whether each line has a user column, as in {@code /etc/crontab}
 */
public record CrontabFile(Path path, boolean system) {

    public String read() throws CrontabException {
        throw new CrontabException("not implemented");
    }

    public Crontab parse(String text) throws CrontabException {
        throw new CrontabException("not implemented");
    }

    /** Returns why the file must not run here, if the host's own cron daemon is running and reads it too. */
    public Optional<String> conflict() {
        return Optional.empty();
    }
}
