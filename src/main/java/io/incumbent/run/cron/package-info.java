/**
 * Implements {@code incumbent cron}. Start with {@code CronService}. {@code CronRunner} gives the jobs of a
 * {@code LoadedCrontab} to the scheduler, {@code RunningJobs} supervises their runs, and {@code ResultWriter} records
 * the results.
 */
package io.incumbent.run.cron;
