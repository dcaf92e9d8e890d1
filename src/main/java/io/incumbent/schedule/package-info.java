/**
 * The scheduler and the record of runs, which {@code incumbent cron} and {@code incumbent.schedules} share. Start with
 * {@code Scheduler}, whose decisions are made in {@code Timetable}.
 *
 * <p>Each scheduled time gets exactly one row in {@code job_runs}. One fenced transaction writes that row and advances
 * the schedule, and a run starts only after this instance has seen the commit. All times come from PostgreSQL's clock.
 */
package io.incumbent.schedule;
