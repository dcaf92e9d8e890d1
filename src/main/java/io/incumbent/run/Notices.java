package io.incumbent.run;

/** Prints what the owner of a cron job has to see, whatever the log level is. */
@FunctionalInterface
public interface Notices {

    /** Writes one line to standard error, in order with the log, and without blocking on it. */
    void print(String message);
}
