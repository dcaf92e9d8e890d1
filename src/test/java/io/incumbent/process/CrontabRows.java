package io.incumbent.process;

import io.incumbent.stores.PostgresServer;

/**
 * Inserts what a crontab leaves in the database, for tests that only read jobs and runs. The job "backup" has failed
 * with output, after a missed run. The jobs "report-1" to "report-24" have each succeeded once, on the previous days.
 */
public final class CrontabRows {

    /** The ID of the failed run, as in the examples of the OpenAPI document. */
    public static final long FAILED_RUN = 4711;

    /** The end of its output. It contains markup, which must stay text. */
    public static final String OUTPUT = "<b>No space left on device</b>";

    private static final String STATEMENTS = """
            INSERT INTO schedules (group_name, name, kind, expression, fired_until, loaded_at, succeeded_at)
            SELECT '%1$s', 'report-' || n, 'cron', '0 2 * * * UTC', now(), now(), now() - n * interval '1 day'
              FROM generate_series(1, 24) n;
            INSERT INTO job_runs (group_name, job, due_at, result, hostname, term, started_at, ended_at, exit_code)
            SELECT group_name, name, succeeded_at, 'succeeded', 'cron-0', 1, succeeded_at,
                   succeeded_at + interval '90 s', 0
              FROM schedules WHERE group_name = '%1$s';

            INSERT INTO schedules (group_name, name, kind, expression, fired_until, loaded_at, failed_at)
            VALUES ('%1$s', 'backup', 'cron', '0 2 * * MON-FRI America/Los_Angeles', now(), now(), now());
            INSERT INTO job_runs (group_name, job, due_at, result, detail)
            VALUES ('%1$s', 'backup', now() - interval '2 hours', 'missed', 'there was no leader');
            INSERT INTO job_runs (id, group_name, job, due_at, result, hostname, term, started_at, ended_at, exit_code,
                                  output_bytes) OVERRIDING SYSTEM VALUE
            VALUES (%2$d, '%1$s', 'backup', now() - interval '1 hour', 'failed', 'cron-1', 1, now() - interval '1 hour',
                    now() - interval '1 hour' + interval '1.5 s', 3, 100000);
            INSERT INTO job_outputs (run, group_name, job, succeeded, output)
            VALUES (%2$d, '%1$s', 'backup', false, convert_to(repeat(E'copied a table\\n', 200) || '%3$s', 'UTF8'));

            INSERT INTO schedule_hosts (instance, kind, group_name, names, digest)
            SELECT instance, 'cron', group_name, ARRAY(SELECT name FROM schedules), 'digest'
              FROM leadership WHERE group_name = '%1$s'""";

    private CrontabRows() {}

    /** Inserts the rows for the cluster's group, which must have a leader. */
    public static void insert(InstanceCluster cluster) {
        PostgresServer.execute(
                cluster.setting("INCUMBENT_DATABASE_URL"), STATEMENTS.formatted(cluster.group(), FAILED_RUN, OUTPUT));
    }
}
