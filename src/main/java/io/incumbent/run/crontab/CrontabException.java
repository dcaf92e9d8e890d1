package io.incumbent.run.crontab;

/**
 * Thrown for a crontab that cannot be used. The message names the file, the line and the fix. It is shown in the status
 * of the group, so it never quotes a command or the value of a variable, which can contain secrets.
 */
public final class CrontabException extends Exception {

    public CrontabException(String message) {
        super(message);
    }
}
