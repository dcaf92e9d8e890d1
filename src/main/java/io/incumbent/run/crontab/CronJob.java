package io.incumbent.run.crontab;

import io.incumbent.platform.os.Account;
import io.incumbent.schedule.CronSchedule;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * One job of a crontab.
 *
 * @param line the number of its line, counting from 1
 * @param user the user in the system format, or empty to run as the user of this process
 * @param command the command for the shell, without its input
 * @param input the standard input, which is empty unless the line contains an unescaped {@code %}
 * @param defaults the variables that cron provides, including {@code SHELL}, {@code PATH} and {@code HOME}
 * @param variables the variables that the file sets, which take precedence
 * @param directory the working directory
 * @param deadline how long after its scheduled time a run may start
 * @param definition a digest of the user, the command, the input and the variables that the file sets
 */
public record CronJob(
        String name,
        int line,
        CronSchedule schedule,
        Optional<Account> user,
        String command,
        String input,
        Map<String, String> defaults,
        Map<String, String> variables,
        String directory,
        Optional<Duration> timeout,
        Duration deadline,
        boolean storesOutput,
        String definition) {

    /** Returns the name of the program or script that the command runs. */
    public String program() {
        return ProgramName.of(command);
    }
}
