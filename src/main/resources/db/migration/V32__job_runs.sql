-- Finds the runs of "incumbent run --once" that did not succeed. It comes first, because a claim locks this table and
-- then waits for fenced transactions, which use the schedules. The opposite order could deadlock.
CREATE INDEX leadership_history_unsuccessful ON leadership_history (group_name, gained_at, term)
 WHERE run_started_at IS NOT NULL AND run_exit_code IS DISTINCT FROM 0;

-- The jobs of "incumbent cron" share the table of the schedules. Version 0.1.0 ignores the new columns and tables.
ALTER TABLE schedules
    ADD COLUMN kind text NOT NULL DEFAULT 'signal',
    ADD COLUMN definition text,
    ADD COLUMN timeout interval,
    ADD COLUMN loaded_at timestamptz,
    ADD COLUMN retired_at timestamptz,
    ADD COLUMN succeeded_at timestamptz,
    ADD COLUMN failed_at timestamptz,
    ADD COLUMN alert_until timestamptz,
    ADD COLUMN suspended_at timestamptz,
    ADD COLUMN suspended_until timestamptz,
    ADD COLUMN suspended_reason text;

COMMENT ON TABLE schedules IS 'The schedules that a leader has seen, and the jobs that a host has loaded from its crontab.';
COMMENT ON COLUMN schedules.name IS 'The name in the configuration or in the crontab.';
COMMENT ON COLUMN schedules.expression IS 'The cron expression, a space and the time zone. If a leader has another one, the schedule starts over.';
COMMENT ON COLUMN schedules.fired_until IS 'Every scheduled time up to this one has been handled, or precedes the schedule.';
COMMENT ON COLUMN schedules.kind IS 'signal for a schedule that stores signals, or cron for a job of a crontab. The remaining columns apply only to jobs.';
COMMENT ON COLUMN schedules.definition IS 'A digest of what the job runs. The command is not stored, because it can contain secrets.';
COMMENT ON COLUMN schedules.timeout IS 'How long a run may take, or null if there is no limit.';
COMMENT ON COLUMN schedules.loaded_at IS 'Since when runs are expected on the current expression.';
COMMENT ON COLUMN schedules.retired_at IS 'Since when no live host has the job. A retired job is neither scheduled nor monitored.';
COMMENT ON COLUMN schedules.succeeded_at IS 'When a run last ended with exit code 0.';
COMMENT ON COLUMN schedules.failed_at IS 'When a run last failed, timed out, was interrupted or was missed. The job has failed unless it has succeeded since.';
COMMENT ON COLUMN schedules.alert_until IS 'The job counts as failed until this time, so that a missed or interrupted run alerts even if the next run succeeds right away.';
COMMENT ON COLUMN schedules.suspended_at IS 'When the latest suspension began.';
COMMENT ON COLUMN schedules.suspended_until IS 'Scheduled times from suspended_at until this one are skipped. It is infinity for a suspension without a duration, and the time of the command after a resume.';
COMMENT ON COLUMN schedules.suspended_reason IS 'The reason that the operator gave for the latest suspension.';

CREATE TABLE schedule_hosts (
    instance   text    NOT NULL,
    kind       text    NOT NULL,
    group_name text COLLATE "C" NOT NULL,
    names      text[]  NOT NULL,
    digest     text    NOT NULL,
    zone       text,
    problem    text,
    waiting    boolean NOT NULL DEFAULT false,
    CONSTRAINT schedule_hosts_pk PRIMARY KEY (group_name, instance, kind)
);

COMMENT ON TABLE schedule_hosts IS 'The schedules and jobs that each instance has loaded. A row counts only while its instance has a recent heartbeat and has not stopped.';
COMMENT ON COLUMN schedule_hosts.instance IS 'The ID of the instance.';
COMMENT ON COLUMN schedule_hosts.kind IS 'signal or cron, as in schedules.';
COMMENT ON COLUMN schedule_hosts.group_name IS 'The election group.';
COMMENT ON COLUMN schedule_hosts.names IS 'The names of the schedules or jobs.';
COMMENT ON COLUMN schedule_hosts.digest IS 'A digest of their definitions. For a crontab, it does not depend on comments or on the time zone of the host.';
COMMENT ON COLUMN schedule_hosts.zone IS 'The time zone of the host, or null if no job depends on it.';
COMMENT ON COLUMN schedule_hosts.problem IS 'What is wrong with the crontab of the host, or null. It never quotes a command.';
COMMENT ON COLUMN schedule_hosts.waiting IS 'Whether a planned change of leader has waited for running jobs for longer than the stop timeout.';

CREATE TABLE job_runs (
    id           bigint      NOT NULL GENERATED ALWAYS AS IDENTITY,
    group_name   text COLLATE "C" NOT NULL,
    job          text COLLATE "C" NOT NULL,
    due_at       timestamptz NOT NULL,
    manual       boolean     NOT NULL DEFAULT false,
    result       text        NOT NULL,
    detail       text,
    instance     text,
    hostname     text,
    term         bigint,
    started_at   timestamptz,
    ended_at     timestamptz,
    exit_code    integer,
    output_bytes bigint,
    CONSTRAINT job_runs_pk PRIMARY KEY (id),
    CONSTRAINT job_runs_once UNIQUE (group_name, job, due_at)
);

CREATE INDEX job_runs_due ON job_runs (group_name, due_at, id);
CREATE INDEX job_runs_open ON job_runs (group_name, job) WHERE result IN ('pending', 'running');
CREATE INDEX job_runs_unusual ON job_runs (group_name, due_at, id) WHERE result NOT IN ('succeeded', 'queued');

COMMENT ON TABLE job_runs IS 'One row for each scheduled time of a job or schedule, and for each manual run. A run that "incumbent run --once" has started is in leadership_history instead, where version 0.1.0 looks for it.';
COMMENT ON COLUMN job_runs.id IS 'The ID of the run.';
COMMENT ON COLUMN job_runs.group_name IS 'The election group.';
COMMENT ON COLUMN job_runs.job IS 'The name of the job or schedule. For "incumbent run --once", this is the name of the group.';
COMMENT ON COLUMN job_runs.due_at IS 'The scheduled time, or when an operator requested the run.';
COMMENT ON COLUMN job_runs.manual IS 'Whether an operator requested the run.';
COMMENT ON COLUMN job_runs.result IS 'pending (waits for the leader), running, succeeded, failed, timed_out, interrupted, missed, skipped, or queued (a schedule has stored its signal). Other values may be added. A run that is still running after its term has ended has an unknown result.';
COMMENT ON COLUMN job_runs.detail IS 'The cause of the result, for people to read.';
COMMENT ON COLUMN job_runs.instance IS 'The instance that started the run.';
COMMENT ON COLUMN job_runs.hostname IS 'The host of that instance.';
COMMENT ON COLUMN job_runs.term IS 'The term in which the run started.';
COMMENT ON COLUMN job_runs.started_at IS 'When the run was recorded, immediately before the job started.';
COMMENT ON COLUMN job_runs.ended_at IS 'When the job ended. It stays null if its leader was lost before it recorded a result.';
COMMENT ON COLUMN job_runs.exit_code IS 'The exit code of the job if it ended on its own, and 124 if it timed out.';
COMMENT ON COLUMN job_runs.output_bytes IS 'How many bytes the job printed, or null if its output is not stored.';

CREATE TABLE job_outputs (
    run        bigint  NOT NULL,
    group_name text COLLATE "C" NOT NULL,
    job        text COLLATE "C" NOT NULL,
    succeeded  boolean NOT NULL,
    output     bytea   NOT NULL,
    CONSTRAINT job_outputs_pk PRIMARY KEY (run),
    CONSTRAINT job_outputs_run FOREIGN KEY (run) REFERENCES job_runs ON DELETE CASCADE
);

CREATE INDEX job_outputs_job ON job_outputs (group_name, job, succeeded, run);

COMMENT ON TABLE job_outputs IS 'The output of recent runs. It has its own table, so that a role can read the runs without it.';
COMMENT ON COLUMN job_outputs.run IS 'The ID of the run.';
COMMENT ON COLUMN job_outputs.group_name IS 'The election group.';
COMMENT ON COLUMN job_outputs.job IS 'The name of the job.';
COMMENT ON COLUMN job_outputs.succeeded IS 'Whether the run succeeded. Successful runs never displace the output of the others.';
COMMENT ON COLUMN job_outputs.output IS 'The last 65,536 bytes of standard output and standard error.';

COMMENT ON COLUMN leadership_orders.instance IS 'The instance that a transfer, cordon or uncordon names, or the job that job-run, job-suspend or job-resume names.';

-- A read-only role that monitors jobs, such as the observer's, keeps seeing all of them. It gets no access to output.
DO $$
DECLARE
    reader text;
BEGIN
    FOR reader IN
        SELECT DISTINCT CASE WHEN a.grantee = 0 THEN 'PUBLIC' ELSE a.grantee::regrole::text END
          FROM pg_class c, aclexplode(c.relacl) a
         WHERE c.oid = 'leadership_jobs'::regclass AND a.privilege_type = 'SELECT' AND a.grantee <> c.relowner
    LOOP
        EXECUTE 'GRANT SELECT ON schedules, schedule_hosts, job_runs TO ' || reader;
    END LOOP;
END $$;

INSERT INTO schema_compatibility VALUES (32, '0.1.0');
