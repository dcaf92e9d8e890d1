package io.incumbent.schedule;

import io.incumbent.platform.logging.Coded;

/** What the runs of a task do. */
public enum TaskKind implements Coded {
    /** A run stores a signal. */
    SIGNAL,
    /** A run starts a command. Such a task is monitored, and operators can run and suspend it. */
    CRON
}
