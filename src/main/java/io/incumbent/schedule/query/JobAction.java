package io.incumbent.schedule.query;

import io.incumbent.platform.logging.Coded;

/** What an operator can do with a crontab job. The code is its name in HTTP paths and on the command line. */
public enum JobAction implements Coded {
    RUN,
    SUSPEND,
    RESUME;

    /** Returns the name of the action in {@code leadership_orders} and in the log. */
    String auditName() {
        return "job-" + code();
    }
}
