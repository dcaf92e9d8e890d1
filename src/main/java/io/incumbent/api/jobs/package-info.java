/**
 * The jobs of {@code incumbent cron} and the runs of all jobs, as the API, the CLI and the status report them. Start
 * with {@code JobService}, which an instance, the observer and the CLI share. {@code JobHealth} is their part of the
 * status of a group.
 */
package io.incumbent.api.jobs;
