-- The database of release c889c71d while its third leader had an order in delivery: pg_dump without comments. Never changed.
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
CREATE FUNCTION public.incumbent_fence(group_name text, term bigint) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'public', 'pg_temp'
    AS $$
#variable_conflict use_column
DECLARE
    default_limit CONSTANT text := '2s';
    caller_lock_timeout CONSTANT text := current_setting('lock_timeout');
    -- Limits both the wait for the lock and the rest of the transaction. Only the function's owner can change it.
    time_limit text;
    setting text;
    timeout text;
    silence_ms integer;
    ignored boolean;
    latest_term bigint;
    leader text;
    released timestamptz;
    expires timestamptz;
BEGIN
    IF pg_is_in_recovery() THEN
        RAISE 'incumbent_fence cannot run on a standby server'
              USING ERRCODE = 'read_only_sql_transaction',
                    DETAIL = 'A lock on a standby does not prevent the primary from issuing a new term.',
                    HINT = 'Connect to the primary. If a connection pooler sends reads to standbys, make it send this '
                           'call to the primary. In Pgpool-II, add ".*incumbent_fence" to write_function_list.';
    END IF;
    IF current_setting('transaction_isolation') IN ('repeatable read', 'serializable') THEN
        RAISE 'incumbent_fence requires the READ COMMITTED isolation level, but this transaction uses %',
              upper(current_setting('transaction_isolation'))
              USING ERRCODE = 'invalid_transaction_state',
                    DETAIL = 'At this isolation level, the function could read an outdated term.',
                    HINT = 'Start the transaction with BEGIN ISOLATION LEVEL READ COMMITTED.';
    END IF;
    -- Only the catalog distinguishes a lock_timeout that the owner set with ALTER FUNCTION from the caller's. The
    -- instances recognize a caller of this function by its lock on pg_proc, so this query must always run.
    SELECT caller_lock_timeout INTO time_limit FROM pg_proc
     WHERE oid = 'incumbent_fence(text, bigint)'::regprocedure AND array_to_string(proconfig, ' ') LIKE '%lock_timeout=%';
    -- set_config returns the value with a unit. default_limit is null if the owner had removed the limit.
    time_limit := set_config('lock_timeout', coalesce(time_limit, default_limit, caller_lock_timeout), true);
    -- A claim takes this lock in exclusive mode. The term is read by a separate statement, because a statement does not
    -- see changes that were committed while it waited for a lock.
    ignored := pg_advisory_xact_lock_shared(hashtextextended(incumbent_fence.group_name, 'leadership'::regclass::oid::bigint)) IS NULL;
    SELECT term, instance, released_at, expires_at INTO latest_term, leader, released, expires
      FROM leadership WHERE group_name = incumbent_fence.group_name;
    IF latest_term = incumbent_fence.term AND released IS NULL AND expires > clock_timestamp() THEN
        FOREACH setting IN ARRAY '{transaction_timeout, statement_timeout, idle_in_transaction_session_timeout}'::text[] LOOP
            timeout := current_setting(setting, true);
            CONTINUE WHEN timeout IS NULL; -- transaction_timeout requires PostgreSQL 17.
            IF timeout <> '0' THEN
                CONTINUE WHEN timeout::interval <= time_limit::interval;
            END IF;
            -- The reset cancels a running transaction_timeout.
            timeout := set_config(setting, '0', true);
            timeout := set_config(setting, time_limit, true);
        END LOOP;
        -- Other operating systems lack tcp_user_timeout. Probes start after one second of silence, and a host that responds
        -- to none of them is given up one second after the limit. PostgreSQL shows these settings without a unit.
        IF time_limit <> '0' AND version() LIKE '%linux%' THEN
            silence_ms := least(1000 * extract(epoch FROM time_limit::interval) + 1000, 2147483647,
                                nullif(greatest(current_setting('tcp_user_timeout')::integer, 0), 0));
            timeout := set_config('tcp_user_timeout', silence_ms::text, true)
                       || set_config('tcp_keepalives_idle', '1', true) || set_config('tcp_keepalives_interval', '1', true);
        END IF;
        -- Keep the caller's lock_timeout if it is stricter. Zero means no limit.
        IF caller_lock_timeout <> '0' THEN
            IF time_limit = '0' OR caller_lock_timeout::interval < time_limit::interval THEN
                timeout := set_config('lock_timeout', caller_lock_timeout, true);
            END IF;
        END IF;
        RETURN;
    END IF;
    RAISE 'term % of group "%" is not current: %', coalesce(incumbent_fence.term::text, 'null'), incumbent_fence.group_name,
          CASE WHEN latest_term IS NULL THEN 'the group has never had a leader'
               WHEN released IS NOT NULL
                   THEN format('there is no leader because %s released term %s', leader, latest_term)
               WHEN expires <= clock_timestamp()
                   THEN format('there is no leader because term %s of %s expired', latest_term, leader)
               ELSE format('%s is the leader in term %s', leader, latest_term) END
          USING ERRCODE = 'INC01',
                HINT = 'Roll back the transaction, and do not write again until your instance is the leader.';
END $$;
CREATE FUNCTION public.incumbent_timeline() RETURNS bigint
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
    RETURN ('x' || pg_catalog.left(pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()), 8))::bit(32)::bigint;
EXCEPTION WHEN OTHERS THEN
    RETURN NULL;
END $$;
CREATE TABLE public.database_identity (
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    only_row boolean DEFAULT true NOT NULL,
    CONSTRAINT database_identity_has_one_row CHECK (only_row)
);
CREATE TABLE public.deliveries (
    signal uuid NOT NULL,
    group_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    ordering_key text COLLATE pg_catalog."C",
    arrival bigint NOT NULL,
    status text DEFAULT 'QUEUED'::text NOT NULL COLLATE pg_catalog."C",
    held boolean DEFAULT false NOT NULL,
    due_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    wait_ms bigint DEFAULT 0 NOT NULL,
    attempt integer DEFAULT 0 NOT NULL,
    claimed_by text COLLATE pg_catalog."C",
    claimed_term bigint,
    claimed_at timestamp with time zone,
    finished_at timestamp with time zone,
    retried_at timestamp with time zone,
    retried_by text,
    detail text,
    past jsonb DEFAULT '[]'::jsonb NOT NULL,
    replay integer DEFAULT 0 NOT NULL,
    CONSTRAINT deliveries_finished_at_the_end CHECK (((status <> ALL (ARRAY['COMPLETED'::text, 'DEAD'::text])) OR (finished_at IS NOT NULL))),
    CONSTRAINT deliveries_held_are_ordered CHECK (((NOT held) OR (ordering_key IS NOT NULL))),
    CONSTRAINT deliveries_unfinished_before CHECK (((status <> ALL (ARRAY['QUEUED'::text, 'FAILED'::text, 'PROCESSING'::text])) OR (finished_at IS NULL))),
    CONSTRAINT deliveries_wait_is_not_negative CHECK ((wait_ms >= 0))
)
WITH (autovacuum_vacuum_scale_factor='0.02', autovacuum_vacuum_insert_scale_factor='0.05', autovacuum_analyze_scale_factor='0.02');
ALTER TABLE public.deliveries ALTER COLUMN arrival ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.deliveries_arrival_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.delivery_pauses (
    group_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    reason text,
    paused_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);
CREATE TABLE public.incumbent_schema_history (
    installed_rank integer NOT NULL,
    version character varying(50),
    description character varying(200) NOT NULL,
    type character varying(20) NOT NULL,
    script character varying(1000) NOT NULL,
    checksum integer,
    installed_by character varying(100) NOT NULL,
    installed_on timestamp without time zone DEFAULT now() NOT NULL,
    execution_time integer NOT NULL,
    success boolean NOT NULL
);
CREATE TABLE public.instance_metadata (
    instance text NOT NULL,
    group_name text NOT NULL,
    hostname text NOT NULL,
    version text NOT NULL,
    started_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    last_heartbeat_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    stale_after interval DEFAULT '00:00:30'::interval NOT NULL,
    released_bid bigint DEFAULT 0 NOT NULL,
    connections_max integer DEFAULT 0 NOT NULL,
    nonce text,
    name text,
    ttl interval,
    margin interval,
    heartbeat interval,
    candidacy text DEFAULT 'standing'::text NOT NULL,
    address text,
    stands_by_for bigint,
    takes_orders boolean DEFAULT false NOT NULL,
    priority integer,
    handover_message text,
    work text,
    work_stable_at timestamp with time zone,
    redis_replicas integer,
    can_consent boolean,
    ride_through_obstacle text,
    rejected_webhooks jsonb,
    failing_store text,
    store_error text,
    work_started_at timestamp with time zone,
    work_start_timeout interval,
    ride_through_state text,
    ride_through_warning text,
    CONSTRAINT instance_metadata_connections_max_is_not_negative CHECK ((connections_max >= 0)),
    CONSTRAINT instance_metadata_stale_after_is_positive CHECK ((stale_after > '00:00:00'::interval))
)
WITH (fillfactor='50');
CREATE TABLE public.leadership_orders (
    id bigint NOT NULL,
    group_name text NOT NULL,
    action text NOT NULL,
    term bigint,
    instance text,
    stand_back interval DEFAULT '00:00:00'::interval NOT NULL,
    reason text,
    ordered_by text NOT NULL,
    ordered_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    refused text,
    signal_filter text,
    signal_source text,
    signal_count bigint,
    replay_name text,
    replay_range tstzrange,
    finished_at timestamp with time zone,
    replay_completed_range tstzrange,
    idempotency_keys text[]
);
CREATE TABLE public.work_failures (
    instance text NOT NULL,
    number bigint NOT NULL,
    group_name text NOT NULL,
    name text NOT NULL,
    hostname text NOT NULL,
    term bigint NOT NULL,
    failed_at timestamp with time zone NOT NULL,
    cause text NOT NULL,
    exit_code integer,
    quick boolean NOT NULL,
    ready_for interval,
    ready_afterward interval DEFAULT '00:00:00'::interval NOT NULL
);
CREATE VIEW public.instance_failures AS
 SELECT i.instance,
    f.instance AS failed_instance,
    f.number,
    f.term,
    f.failed_at,
    f.cause,
    f.quick
   FROM ((public.instance_metadata i
     JOIN public.work_failures f ON (((f.group_name = i.group_name) AND (f.name = i.name) AND (f.cause <> 'exited_early'::text))))
     LEFT JOIN public.instance_metadata p ON ((p.instance = f.instance)))
  WHERE (((f.instance = i.instance) OR (COALESCE(p.last_heartbeat_at, f.failed_at) <= i.started_at)) AND (NOT (EXISTS ( SELECT
           FROM (public.leadership_orders o
             JOIN public.instance_metadata u USING (instance))
          WHERE ((o.group_name = f.group_name) AND (o.action = 'uncordon'::text) AND (o.ordered_at >= f.failed_at) AND (u.name = f.name) AND ((f.instance = u.instance) OR (COALESCE(p.last_heartbeat_at, f.failed_at) <= u.started_at)))))));
CREATE TABLE public.leadership (
    group_name text NOT NULL,
    term bigint NOT NULL,
    bid text NOT NULL,
    instance text NOT NULL,
    hostname text NOT NULL,
    elected_at timestamp with time zone NOT NULL,
    renewed_at timestamp with time zone NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    released_at timestamp with time zone,
    ttl interval,
    stamp text,
    successor text,
    reservation interval,
    paused_by bigint,
    timeline bigint,
    redis_witness text,
    promotion_timeline bigint,
    promotion_seen_at timestamp with time zone,
    promotion_wait interval,
    CONSTRAINT leadership_group_is_named CHECK ((group_name <> ''::text)),
    CONSTRAINT leadership_term_is_not_too_large CHECK ((term < '1000000000000000000'::bigint)),
    CONSTRAINT leadership_term_is_positive CHECK ((term > 0))
)
WITH (fillfactor='50');
CREATE VIEW public.instances AS
 SELECT i.instance,
    i.group_name,
    i.hostname,
    i.version,
    i.started_at,
    i.last_heartbeat_at,
    i.stale_after,
    (EXTRACT(epoch FROM (statement_timestamp() - i.last_heartbeat_at)))::double precision AS seconds_since_heartbeat,
    ((statement_timestamp() - i.last_heartbeat_at) > i.stale_after) AS stale,
    l.term AS held_term,
    ((l.term IS NOT NULL) AND ((statement_timestamp() - i.last_heartbeat_at) <= i.stale_after)) AS is_leader,
    i.connections_max,
    i.name,
    i.ttl,
    i.margin,
    i.heartbeat,
    i.candidacy,
    i.address,
    ((i.candidacy = 'standing'::text) AND (l.term IS NULL) AND ((statement_timestamp() - i.last_heartbeat_at) <= i.stale_after)) AS may_take_over
   FROM (public.instance_metadata i
     LEFT JOIN public.leadership l ON (((l.group_name = i.group_name) AND (l.instance = i.instance) AND (l.released_at IS NULL) AND (l.expires_at > statement_timestamp()))));
CREATE TABLE public.leadership_gap (
    group_name text NOT NULL,
    term bigint NOT NULL,
    began_at timestamp with time zone NOT NULL,
    ended_at timestamp with time zone NOT NULL,
    ended_by bigint NOT NULL,
    instance text NOT NULL,
    hostname text NOT NULL,
    renewed_at timestamp with time zone NOT NULL,
    cause text NOT NULL,
    cause_detail text,
    seen_by text,
    CONSTRAINT leadership_gap_lasted CHECK ((isfinite(began_at) AND isfinite(ended_at) AND (began_at < ended_at)))
);
CREATE TABLE public.leadership_history (
    group_name text NOT NULL,
    term bigint NOT NULL,
    bid text NOT NULL,
    instance text NOT NULL,
    hostname text NOT NULL,
    gained_at timestamp with time zone NOT NULL,
    gained_reason text NOT NULL,
    lost_at timestamp with time zone,
    lost_reason text,
    lost_detail text,
    run_started_at timestamp with time zone,
    run_invoked tstzrange,
    run_command_digest text,
    run_ended_at timestamp with time zone,
    run_outcome text,
    run_exit_code integer,
    work_overran boolean DEFAULT false NOT NULL,
    run_timeout interval,
    run_leftovers_killed boolean,
    CONSTRAINT leadership_history_lost_with_reason CHECK (((lost_at IS NULL) = (lost_reason IS NULL))),
    CONSTRAINT leadership_history_term_is_not_too_large CHECK ((term < '1000000000000000000'::bigint))
);
CREATE TABLE public.leadership_jobs (
    group_name text NOT NULL,
    expect_every interval,
    expected_since timestamp with time zone,
    succeeded_at timestamp with time zone,
    missed_since timestamp with time zone,
    expect_cron text,
    missed_cause text,
    blocking_term bigint,
    skipped_runs integer,
    skipped_at timestamp with time zone
);
CREATE TABLE public.leadership_lease (
    group_name text NOT NULL,
    bid text,
    ttl interval,
    expires_at timestamp with time zone DEFAULT '-infinity'::timestamp with time zone NOT NULL,
    term bigint DEFAULT 0 NOT NULL,
    term_bid text DEFAULT ''::text NOT NULL,
    term_hostname text DEFAULT ''::text NOT NULL,
    term_elected_at timestamp with time zone DEFAULT '1970-01-01 00:00:00+00'::timestamp with time zone NOT NULL,
    released_bid text DEFAULT ''::text NOT NULL,
    released_at timestamp with time zone,
    successor text,
    reservation interval,
    notifications text[] DEFAULT '{}'::text[] NOT NULL,
    notification_count bigint DEFAULT 0 NOT NULL,
    CONSTRAINT leadership_lease_term_is_in_range CHECK (((term >= 0) AND (term < '1000000000000000000'::bigint)))
)
WITH (fillfactor='50');
ALTER TABLE public.leadership_orders ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.leadership_orders_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.schedules (
    group_name text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    expression text NOT NULL,
    fired_until timestamp with time zone NOT NULL
);
CREATE TABLE public.schema_compatibility (
    version integer NOT NULL,
    works_with_from text NOT NULL
);
CREATE TABLE public.signal_requests (
    group_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C",
    body_digest bytea NOT NULL,
    arrived_at timestamp with time zone NOT NULL,
    confirmed boolean DEFAULT false NOT NULL,
    signal uuid
);
CREATE TABLE public.signals (
    id uuid NOT NULL,
    group_name text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C",
    key_use integer DEFAULT 0 NOT NULL,
    body_digest bytea NOT NULL,
    body bytea NOT NULL,
    content_type text,
    traceparent text,
    tracestate text,
    received_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    received_by text NOT NULL,
    received_term bigint,
    headers text,
    json boolean DEFAULT true NOT NULL
);
INSERT INTO public.database_identity (id, only_row) VALUES ('8b4094ae-fb91-449b-909e-77b4c893edf1', true);
INSERT INTO public.deliveries (signal, group_name, source, ordering_key, arrival, status, held, due_at, wait_ms, attempt, claimed_by, claimed_term, claimed_at, finished_at, retried_at, retried_by, detail, past, replay) VALUES ('01a2e651-e97f-7000-ae6e-a3699b8c002d', 'orders', 'default', NULL, 1, 'COMPLETED', false, '2027-01-05 14:47:42.69651+00', 2147483647, 1, 'web-0-23dce248', 1, '2027-01-05 14:47:37.696511+00', '2027-01-05 14:47:37.850001+00', NULL, NULL, '200', '[]', 0);
INSERT INTO public.deliveries (signal, group_name, source, ordering_key, arrival, status, held, due_at, wait_ms, attempt, claimed_by, claimed_term, claimed_at, finished_at, retried_at, retried_by, detail, past, replay) VALUES ('01a2e651-e9b0-7000-9d4d-efbd5054f7af', 'orders', 'default', NULL, 2, 'DEAD', false, '2027-01-05 14:47:42.8382+00', 2147483647, 1, 'web-0-23dce248', 1, '2027-01-05 14:47:37.838202+00', '2027-01-05 14:47:37.857505+00', NULL, NULL, '410', '[]', 0);
INSERT INTO public.deliveries (signal, group_name, source, ordering_key, arrival, status, held, due_at, wait_ms, attempt, claimed_by, claimed_term, claimed_at, finished_at, retried_at, retried_by, detail, past, replay) VALUES ('01a2e651-e9de-7000-818b-868619a046e1', 'orders', 'default', NULL, 3, 'FAILED', false, '2027-01-05 19:00:11.826582+00', 2147483647, 2, 'web-1-29edf0cd', 2, '2027-01-05 14:47:42.650361+00', NULL, '2027-01-05 14:47:42.635945+00', '127.0.0.1', '500', '[{"by": "web-0-23dce248", "to": "2027-01-05T14:47:37.87656+00:00", "from": "2027-01-05T14:47:37.856958+00:00", "term": 1, "detail": "500", "attempt": 1, "outcome": "failed"}, {"by": "web-1-29edf0cd", "to": "2027-01-05T14:47:42.900598+00:00", "from": "2027-01-05T14:47:42.650361+00:00", "term": 2, "detail": "500", "attempt": 2, "outcome": "failed"}]', 0);
INSERT INTO public.deliveries (signal, group_name, source, ordering_key, arrival, status, held, due_at, wait_ms, attempt, claimed_by, claimed_term, claimed_at, finished_at, retried_at, retried_by, detail, past, replay) VALUES ('01a2e652-102e-7000-ac2d-c48c6d22005d', 'orders', 'default', 'A-17', 4, 'PROCESSING', false, '2027-01-05 14:47:52.611783+00', 2147483647, 1, 'web-2-2780f33f', 3, '2027-01-05 14:47:47.611785+00', NULL, NULL, NULL, NULL, '[]', 0);
INSERT INTO public.deliveries (signal, group_name, source, ordering_key, arrival, status, held, due_at, wait_ms, attempt, claimed_by, claimed_term, claimed_at, finished_at, retried_at, retried_by, detail, past, replay) VALUES ('01a2e652-1127-7000-a49a-8d3068406aa9', 'orders', 'default', 'A-17', 5, 'QUEUED', false, '2027-01-05 14:47:47.756511+00', 0, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '[]', 0);
INSERT INTO public.deliveries (signal, group_name, source, ordering_key, arrival, status, held, due_at, wait_ms, attempt, claimed_by, claimed_term, claimed_at, finished_at, retried_at, retried_by, detail, past, replay) VALUES ('01a2e652-1136-7000-82f8-482697eb340d', 'orders', 'default', NULL, 6, 'QUEUED', false, '2027-01-05 14:47:47.773841+00', 0, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '[]', 0);
INSERT INTO public.deliveries (signal, group_name, source, ordering_key, arrival, status, held, due_at, wait_ms, attempt, claimed_by, claimed_term, claimed_at, finished_at, retried_at, retried_by, detail, past, replay) VALUES ('01a2e652-1145-7000-9ea9-75ef70f84589', 'orders', 'default', NULL, 7, 'QUEUED', false, '2027-01-05 14:47:47.784717+00', 0, 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '[]', 0);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (1, '1', 'leadership', 'SQL', 'db/migration/V1__leadership.sql', -1625576792, 'postgres', '2027-01-05 14:47:35.959787', 73, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (2, '2', 'signals', 'SQL', 'db/migration/V2__signals.sql', 190580117, 'postgres', '2027-01-05 14:47:36.107783', 44, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (3, '3', 'fence', 'SQL', 'db/migration/V3__fence.sql', 1217866084, 'postgres', '2027-01-05 14:47:36.218731', 4, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (4, '4', 'schedules', 'SQL', 'db/migration/V4__schedules.sql', 1681346557, 'postgres', '2027-01-05 14:47:36.275674', 9, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (5, '5', 'sources', 'SQL', 'db/migration/V5__sources.sql', 633216246, 'postgres', '2027-01-05 14:47:36.330204', 5, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (6, '6', 'orders', 'SQL', 'db/migration/V6__orders.sql', 1179063329, 'postgres', '2027-01-05 14:47:36.384497', 15, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (7, '7', 'instances', 'SQL', 'db/migration/V7__instances.sql', -1914834677, 'postgres', '2027-01-05 14:47:36.461766', 3, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (8, '8', 'compatibility', 'SQL', 'db/migration/V8__compatibility.sql', 1435703876, 'postgres', '2027-01-05 14:47:36.517343', 2, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (9, '9', 'fence requires primary', 'SQL', 'db/migration/V9__fence_requires_primary.sql', -1353495771, 'postgres', '2027-01-05 14:47:36.572393', 2, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (10, '10', 'lease', 'SQL', 'db/migration/V10__lease.sql', 763061278, 'postgres', '2027-01-05 14:47:36.628643', 14, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (11, '11', 'priority', 'SQL', 'db/migration/V11__priority.sql', 932619748, 'postgres', '2027-01-05 14:47:36.704937', 2, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (12, '12', 'runs', 'SQL', 'db/migration/V12__runs.sql', -1156047748, 'postgres', '2027-01-05 14:47:36.746228', 2, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (13, '13', 'queue operations', 'SQL', 'db/migration/V13__queue_operations.sql', -607984453, 'postgres', '2027-01-05 14:47:36.780744', 9, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (14, '14', 'repeatable bulk operations', 'SQL', 'db/migration/V14__repeatable_bulk_operations.sql', 1763238864, 'postgres', '2027-01-05 14:47:36.832035', 1, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (15, '15', 'work failures', 'SQL', 'db/migration/V15__work_failures.sql', -1940331413, 'postgres', '2027-01-05 14:47:36.874104', 15, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (16, '16', 'jobs', 'SQL', 'db/migration/V16__jobs.sql', 1173382729, 'postgres', '2027-01-05 14:47:36.929754', 5, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (17, '17', 'ride through', 'SQL', 'db/migration/V17__ride_through.sql', -1534725386, 'postgres', '2027-01-05 14:47:36.980668', 2, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (18, '18', 'fence lock timeout', 'SQL', 'db/migration/V18__fence_lock_timeout.sql', -1201492150, 'postgres', '2027-01-05 14:47:37.026417', 4, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (19, '19', 'signal requests', 'SQL', 'db/migration/V19__signal_requests.sql', -1040394181, 'postgres', '2027-01-05 14:47:37.061807', 7, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (20, '20', 'work run times', 'SQL', 'db/migration/V20__work_run_times.sql', 755903707, 'postgres', '2027-01-05 14:47:37.108387', 4, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (21, '21', 'job monitoring', 'SQL', 'db/migration/V21__job_monitoring.sql', -2026834783, 'postgres', '2027-01-05 14:47:37.159331', 4, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (22, '22', 'rejected webhooks', 'SQL', 'db/migration/V22__rejected_webhooks.sql', -1569351199, 'postgres', '2027-01-05 14:47:37.218269', 4, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (23, '23', 'fence keepalives', 'SQL', 'db/migration/V23__fence_keepalives.sql', -1418812942, 'postgres', '2027-01-05 14:47:37.275889', 4, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (24, '24', 'status evidence', 'SQL', 'db/migration/V24__status_evidence.sql', -221247345, 'postgres', '2027-01-05 14:47:37.319922', 2, true);
INSERT INTO public.incumbent_schema_history (installed_rank, version, description, type, script, checksum, installed_by, installed_on, execution_time, success) VALUES (25, '25', 'timeline', 'SQL', 'db/migration/V25__timeline.sql', -580597200, 'postgres', '2027-01-05 14:47:37.348497', 2, true);
INSERT INTO public.instance_metadata (instance, group_name, hostname, version, started_at, last_heartbeat_at, stale_after, released_bid, connections_max, nonce, name, ttl, margin, heartbeat, candidacy, address, stands_by_for, takes_orders, priority, handover_message, work, work_stable_at, redis_replicas, can_consent, ride_through_obstacle, rejected_webhooks, failing_store, store_error, work_started_at, work_start_timeout, ride_through_state, ride_through_warning) VALUES ('web-1-29edf0cd', 'orders', 'web-1', '0.1.0', '2027-01-05 14:47:42.057128+00', '2027-01-05 14:47:42.374437+00', '00:00:30', 0, 24, 'frequent-heartbeats:1bb5ed40242aa6de38e76ebdb2e2dfaf-9099-896299927804', 'web-1', '00:00:05', '00:00:00.555', '00:00:01', 'standing', NULL, NULL, true, 0, NULL, NULL, NULL, 0, true, 'The setting incumbent.election.database-outage is step-down.', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.instance_metadata (instance, group_name, hostname, version, started_at, last_heartbeat_at, stale_after, released_bid, connections_max, nonce, name, ttl, margin, heartbeat, candidacy, address, stands_by_for, takes_orders, priority, handover_message, work, work_stable_at, redis_replicas, can_consent, ride_through_obstacle, rejected_webhooks, failing_store, store_error, work_started_at, work_start_timeout, ride_through_state, ride_through_warning) VALUES ('web-0-23dce248', 'orders', 'web-0', '0.1.0', '2027-01-05 14:47:37.404784+00', '2027-01-05 14:47:38.00331+00', '00:00:30', 1, 24, 'frequent-heartbeats:49543ecffcc721bff14126dae3bf4478-8988-889800948859', 'web-0', '00:00:05', '00:00:00.555', '00:00:01', 'draining', NULL, NULL, true, 0, NULL, NULL, NULL, 0, true, 'The setting incumbent.election.database-outage is step-down.', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.instance_metadata (instance, group_name, hostname, version, started_at, last_heartbeat_at, stale_after, released_bid, connections_max, nonce, name, ttl, margin, heartbeat, candidacy, address, stands_by_for, takes_orders, priority, handover_message, work, work_stable_at, redis_replicas, can_consent, ride_through_obstacle, rejected_webhooks, failing_store, store_error, work_started_at, work_start_timeout, ride_through_state, ride_through_warning) VALUES ('web-2-2780f33f', 'orders', 'web-2', '0.1.0', '2027-01-05 14:47:46.611679+00', '2027-01-05 14:47:47.671929+00', '00:00:30', 0, 24, 'frequent-heartbeats:d3dc0d2a4ba7d60fecc5ad9428b0b657-9188-900897147598', 'web-2', '00:00:05', '00:00:00.555', '00:00:01', 'standing', NULL, NULL, true, 0, NULL, NULL, NULL, 0, true, 'The setting incumbent.election.database-outage is step-down.', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.leadership (group_name, term, bid, instance, hostname, elected_at, renewed_at, expires_at, released_at, ttl, stamp, successor, reservation, paused_by, timeline, redis_witness, promotion_timeline, promotion_seen_at, promotion_wait) VALUES ('orders', 3, 'web-2-2780f33f/2/2e9bb889', 'web-2-2780f33f', 'web-2', '2027-01-05 14:47:47.43958+00', '2027-01-05 14:47:47.43958+00', '2027-01-05 14:47:52.43958+00', NULL, '00:00:05', 'c5cfc68c00bfd4d9', NULL, NULL, NULL, 1, 'fcdf31847d0104d2920f116501b57d248c3b656f 952bd9275a68a9af 0+0 0', NULL, NULL, NULL);
INSERT INTO public.leadership_gap (group_name, term, began_at, ended_at, ended_by, instance, hostname, renewed_at, cause, cause_detail, seen_by) VALUES ('orders', 1, '2027-01-05 14:47:37.994957+00', '2027-01-05 14:47:42.375313+00', 2, 'web-0-23dce248', 'web-0', '2027-01-05 14:47:37.514196+00', 'shutdown', NULL, NULL);
INSERT INTO public.leadership_gap (group_name, term, began_at, ended_at, ended_by, instance, hostname, renewed_at, cause, cause_detail, seen_by) VALUES ('orders', 2, '2027-01-05 14:47:47.375313+00', '2027-01-05 14:47:47.43958+00', 3, 'web-1-29edf0cd', 'web-1', '2027-01-05 14:47:42.375313+00', 'expired', NULL, NULL);
INSERT INTO public.leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason, lost_at, lost_reason, lost_detail, run_started_at, run_invoked, run_command_digest, run_ended_at, run_outcome, run_exit_code, work_overran, run_timeout, run_leftovers_killed) VALUES ('orders', 1, 'web-0-23dce248/1/eea1a67d', 'web-0-23dce248', 'web-0', '2027-01-05 14:47:37.514196+00', 'elected', '2027-01-05 14:47:37.994957+00', 'shutdown', NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL);
INSERT INTO public.leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason, lost_at, lost_reason, lost_detail, run_started_at, run_invoked, run_command_digest, run_ended_at, run_outcome, run_exit_code, work_overran, run_timeout, run_leftovers_killed) VALUES ('orders', 3, 'web-2-2780f33f/2/2e9bb889', 'web-2-2780f33f', 'web-2', '2027-01-05 14:47:47.43958+00', 'elected', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL);
INSERT INTO public.leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason, lost_at, lost_reason, lost_detail, run_started_at, run_invoked, run_command_digest, run_ended_at, run_outcome, run_exit_code, work_overran, run_timeout, run_leftovers_killed) VALUES ('orders', 2, 'web-1-29edf0cd/1/52ae37fb', 'web-1-29edf0cd', 'web-1', '2027-01-05 14:47:42.375313+00', 'elected', '2027-01-05 14:47:47.375313+00', 'expired', NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL);
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (1, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (2, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (3, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (4, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (5, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (6, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (7, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (8, '0_1_0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (9, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (10, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (11, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (12, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (13, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (14, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (15, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (16, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (17, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (18, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (19, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (20, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (21, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (22, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (23, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (24, '0.1.0');
INSERT INTO public.schema_compatibility (version, works_with_from) VALUES (25, '0.1.0');
INSERT INTO public.signals (id, group_name, source, key, key_use, body_digest, body, content_type, traceparent, tracestate, received_at, received_by, received_term, headers, json) VALUES ('01a2e651-e97f-7000-ae6e-a3699b8c002d', 'orders', 'default', 'order-1', 0, '\x2b7218a74f092a04d50ee0bbdd019d91a7deedae0ec7a86d5f7b72407a76fbe7', '\x7b226f72646572223a312c2273696465223a22627579222c22616d6f756e74223a2231322e3530227d', 'application/json', NULL, NULL, '2027-01-05 14:47:37.622192+00', 'web-0-23dce248', 1, NULL, true);
INSERT INTO public.signals (id, group_name, source, key, key_use, body_digest, body, content_type, traceparent, tracestate, received_at, received_by, received_term, headers, json) VALUES ('01a2e651-e9b0-7000-9d4d-efbd5054f7af', 'orders', 'default', 'order-2', 0, '\xfb366c5fb25902969423dfc56b70f4b3f8f0c39eacde371b51488faabb929d6b', '\x7b226f72646572223a322c2273696465223a2273656c6c222c22616e73776572223a3431307d', 'application/json', NULL, NULL, '2027-01-05 14:47:37.671962+00', 'web-0-23dce248', 1, NULL, true);
INSERT INTO public.signals (id, group_name, source, key, key_use, body_digest, body, content_type, traceparent, tracestate, received_at, received_by, received_term, headers, json) VALUES ('01a2e651-e9de-7000-818b-868619a046e1', 'orders', 'default', 'order-3', 0, '\xc1671d2b4144538411cc4a507ca29073e7451a577ae8f6df16f448b42d3ed697', '\x7b226f72646572223a332c2273696465223a22627579222c22616e73776572223a3530307d', 'application/json', NULL, NULL, '2027-01-05 14:47:37.698909+00', 'web-0-23dce248', 1, NULL, true);
INSERT INTO public.signals (id, group_name, source, key, key_use, body_digest, body, content_type, traceparent, tracestate, received_at, received_by, received_term, headers, json) VALUES ('01a2e652-102e-7000-ac2d-c48c6d22005d', 'orders', 'default', 'order-4', 0, '\xa37ac50cdaa361e2109da865179974782c959a8b8bebd11104d25900b762ee49', '\x7b226f72646572223a342c2273696465223a22627579222c226163636f756e74223a22412d3137222c22616e73776572223a226e65766572227d', 'application/json', NULL, NULL, '2027-01-05 14:47:47.562541+00', 'web-2-2780f33f', 3, NULL, true);
INSERT INTO public.signals (id, group_name, source, key, key_use, body_digest, body, content_type, traceparent, tracestate, received_at, received_by, received_term, headers, json) VALUES ('01a2e652-1127-7000-a49a-8d3068406aa9', 'orders', 'default', 'order-5', 0, '\x9a96b07a67f933464ff403f685ab0ec0c93ccc4a15de9d5bbe4f529add275db2', '\x7b226f72646572223a352c2273696465223a2273656c6c222c226163636f756e74223a22412d3137227d', 'application/json', NULL, NULL, '2027-01-05 14:47:47.756337+00', 'web-2-2780f33f', 3, NULL, true);
INSERT INTO public.signals (id, group_name, source, key, key_use, body_digest, body, content_type, traceparent, tracestate, received_at, received_by, received_term, headers, json) VALUES ('01a2e652-1136-7000-82f8-482697eb340d', 'orders', 'default', 'sha256:fa0adff7aff4d2ca94968466747791cea76a97bb057a6187ad32bbb48cb00e06', 1, '\xfa0adff7aff4d2ca94968466747791cea76a97bb057a6187ad32bbb48cb00e06', '\x7b226f72646572223a362c2273696465223a22627579227d', 'application/json', NULL, NULL, '2027-01-05 14:47:47.773756+00', 'web-2-2780f33f', 3, NULL, true);
INSERT INTO public.signals (id, group_name, source, key, key_use, body_digest, body, content_type, traceparent, tracestate, received_at, received_by, received_term, headers, json) VALUES ('01a2e652-1145-7000-9ea9-75ef70f84589', 'orders', 'default', 'order-7', 0, '\x74c069bec17c3596e3cd2e12e351232951f74b0664f1703d71784893e3b774ff', '\x7b226f72646572223a372c2273696465223a22627579222c226e6f7465223a224772c3b6c39f65203520e282ac227d', 'application/json', NULL, NULL, '2027-01-05 14:47:47.784644+00', 'web-2-2780f33f', 3, NULL, true);
SELECT pg_catalog.setval('public.deliveries_arrival_seq', 7, true);
SELECT pg_catalog.setval('public.leadership_orders_id_seq', 1, false);
ALTER TABLE ONLY public.database_identity
    ADD CONSTRAINT database_identity_pk PRIMARY KEY (only_row);
ALTER TABLE ONLY public.deliveries
    ADD CONSTRAINT deliveries_pk PRIMARY KEY (signal);
ALTER TABLE ONLY public.delivery_pauses
    ADD CONSTRAINT delivery_pauses_pk PRIMARY KEY (group_name, source);
ALTER TABLE ONLY public.incumbent_schema_history
    ADD CONSTRAINT incumbent_schema_history_pk PRIMARY KEY (installed_rank);
ALTER TABLE ONLY public.instance_metadata
    ADD CONSTRAINT instance_metadata_pk PRIMARY KEY (instance);
ALTER TABLE ONLY public.leadership_gap
    ADD CONSTRAINT leadership_gap_pk PRIMARY KEY (group_name, term, began_at);
ALTER TABLE ONLY public.leadership_history
    ADD CONSTRAINT leadership_history_pk PRIMARY KEY (group_name, term);
ALTER TABLE ONLY public.leadership_jobs
    ADD CONSTRAINT leadership_jobs_pk PRIMARY KEY (group_name);
ALTER TABLE ONLY public.leadership_lease
    ADD CONSTRAINT leadership_lease_pk PRIMARY KEY (group_name);
ALTER TABLE ONLY public.leadership_orders
    ADD CONSTRAINT leadership_orders_pk PRIMARY KEY (id);
ALTER TABLE ONLY public.leadership
    ADD CONSTRAINT leadership_pk PRIMARY KEY (group_name);
ALTER TABLE ONLY public.schedules
    ADD CONSTRAINT schedules_pk PRIMARY KEY (group_name, name);
ALTER TABLE ONLY public.schema_compatibility
    ADD CONSTRAINT schema_compatibility_pk PRIMARY KEY (version);
ALTER TABLE ONLY public.signal_requests
    ADD CONSTRAINT signal_requests_pk PRIMARY KEY (key, source, group_name);
ALTER TABLE ONLY public.signals
    ADD CONSTRAINT signals_key_once UNIQUE (group_name, source, key, key_use);
ALTER TABLE ONLY public.signals
    ADD CONSTRAINT signals_pk PRIMARY KEY (id);
ALTER TABLE ONLY public.work_failures
    ADD CONSTRAINT work_failures_pk PRIMARY KEY (instance, number);
CREATE INDEX deliveries_due_again ON public.deliveries USING btree (group_name, due_at, arrival) WHERE ((status = ANY (ARRAY['QUEUED'::text, 'FAILED'::text, 'PROCESSING'::text])) AND (NOT held) AND (attempt > 0));
CREATE INDEX deliveries_due_first ON public.deliveries USING btree (group_name, due_at, arrival) WHERE ((status = ANY (ARRAY['QUEUED'::text, 'FAILED'::text, 'PROCESSING'::text])) AND (NOT held) AND (attempt = 0));
CREATE INDEX deliveries_due_of_source ON public.deliveries USING btree (group_name, source, LEAST(attempt, 1), due_at, arrival) WHERE ((status = ANY (ARRAY['QUEUED'::text, 'FAILED'::text, 'PROCESSING'::text])) AND (NOT held));
CREATE INDEX deliveries_in_order ON public.deliveries USING btree (group_name, source, ordering_key, arrival) WHERE ((ordering_key IS NOT NULL) AND (status = ANY (ARRAY['QUEUED'::text, 'FAILED'::text, 'PROCESSING'::text])));
CREATE INDEX deliveries_in_trouble ON public.deliveries USING btree (group_name, status, signal) WHERE (status = ANY (ARRAY['FAILED'::text, 'DEAD'::text]));
CREATE UNIQUE INDEX deliveries_one_in_flight ON public.deliveries USING btree (group_name, source, ordering_key) WHERE ((ordering_key IS NOT NULL) AND (status = 'PROCESSING'::text));
CREATE INDEX incumbent_schema_history_s_idx ON public.incumbent_schema_history USING btree (success);
CREATE INDEX instance_metadata_group ON public.instance_metadata USING btree (group_name);
CREATE INDEX leadership_gap_cause ON public.leadership_gap USING btree (group_name, cause, term, began_at);
CREATE INDEX leadership_gap_instance ON public.leadership_gap USING btree (group_name, instance, term, began_at);
CREATE INDEX leadership_history_began ON public.leadership_history USING btree (group_name, gained_at, term);
CREATE INDEX leadership_history_instance ON public.leadership_history USING btree (group_name, instance, term);
CREATE INDEX leadership_history_open ON public.leadership_history USING btree (group_name) WHERE (lost_at IS NULL);
CREATE INDEX leadership_history_reason ON public.leadership_history USING btree (group_name, lost_reason, term);
CREATE INDEX leadership_orders_term ON public.leadership_orders USING btree (group_name, term);
CREATE INDEX signal_requests_age ON public.signal_requests USING btree (timezone('UTC'::text, arrived_at));
CREATE INDEX signal_requests_body ON public.signal_requests USING btree (body_digest, confirmed, arrived_at);
CREATE INDEX work_failures_name ON public.work_failures USING btree (group_name, name, failed_at);
