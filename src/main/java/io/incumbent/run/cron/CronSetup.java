package io.incumbent.run.cron;

/**
 * What the command line of {@code incumbent cron} hands to the service.
 *
 * @param inheritEnvironment whether the jobs receive the environment of this process, without Incumbent's settings
 */
public record CronSetup(LoadedCrontab crontab, boolean inheritEnvironment) {}
