/**
 * Reads the jobs and their runs, and stores the operator commands for a job. Start with {@code JobQueries}.
 *
 * <p>This package shares only the tables with the scheduler, so it works in any process that can reach PostgreSQL. A
 * command takes effect when the leader next reads them. Only the output of a run is read from {@code job_outputs}, so
 * everything else works with a role that has no access to that table.
 */
package io.incumbent.schedule.query;
