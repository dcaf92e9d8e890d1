package io.incumbent.run;

/** Prints what the owner of a cron job has to see, whatever the log level is. */
@FunctionalInterface
public interface Notices {

    /** Writes one line to standard error. */
    void print(String message);
}
