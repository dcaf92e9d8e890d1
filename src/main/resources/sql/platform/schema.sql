-- The statements that prepare a migration, and those that check the schema, its privileges and the server.
-- `make generate` generates the lists in select_missing and select_unrelated_access.

-- name: try_lock
-- Tries to acquire the lock, and returns the holder if another session has it. In pg_locks, classid and objid are the
-- upper and lower halves of the key, and an objsubid of 1 marks a 64-bit key. An application name is limited to 63
-- bytes, so it includes only the end of the instance ID, which contains the random part.
SELECT t.granted, l.pid, a.application_name,
       CASE WHEN t.granted THEN set_config('application_name', 'incumbent ' || right(:instance, 26) || ' since '
            || to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'), :local) END
  FROM (SELECT CASE WHEN :local THEN pg_try_advisory_xact_lock(:key) ELSE pg_try_advisory_lock(:key) END AS granted) t
  LEFT JOIN pg_locks l
    ON NOT t.granted AND l.locktype = 'advisory' AND l.granted AND l.objsubid = 1
   AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())
   AND (l.classid::bigint << 32 | l.objid::bigint) = :key
  LEFT JOIN pg_stat_activity a ON a.pid = l.pid;

-- name: select_installations
-- Reads only the catalogs, so it also finds installations that the user cannot access. The primary key identifies
-- Incumbent's leadership table, because a failed first migration leaves an empty history table behind.
SELECT n.nspname, quote_ident(n.nspname),
       has_schema_privilege(n.oid, 'USAGE')
       AND (SELECT count(*) = 2 FROM pg_class
             WHERE relnamespace = n.oid AND relname IN ('leadership', 'signals')
               AND CASE WHEN relkind = 'r' THEN has_table_privilege(oid, 'SELECT') END)
  FROM pg_class h JOIN pg_namespace n ON n.oid = h.relnamespace
 WHERE h.relname = 'incumbent_schema_history'
   AND EXISTS (SELECT FROM pg_class WHERE relnamespace = n.oid AND relname = 'leadership_pk')
 ORDER BY 1;

-- name: select_name_conflicts
-- All relations share one namespace, and a table also needs its name for its row type. An overloaded function is a
-- conflict too, because the migrations refer to functions by name only.
WITH needed AS (SELECT oid AS schema FROM pg_namespace WHERE nspname = :schema)
SELECT pg_describe_object('pg_class'::regclass, oid, 0) FROM pg_class, needed
 WHERE relnamespace = schema AND relname = ANY (:tables::text[] || :indexes::text[])
 UNION ALL
SELECT pg_describe_object('pg_type'::regclass, oid, 0) FROM pg_type, needed
 WHERE typnamespace = schema AND typname = ANY (:tables::text[]) AND typrelid = 0
 UNION ALL
SELECT pg_describe_object('pg_proc'::regclass, oid, 0) FROM pg_proc, needed
 WHERE pronamespace = schema AND proname = ANY (:functions::text[])
 ORDER BY 1;

-- name: select_missing
-- Lists missing objects, privileges or row-level security policies, and returns only the first kind of problem that it
-- finds. An invalid index, left behind by a failed build, counts as missing. A table with row-level security needs a
-- policy, because it would otherwise appear empty. The content of a policy is not checked.
--
-- The first queries list the objects and privileges that the code uses.
WITH expected (tab, columns, privileges) AS (VALUES
    ('database_identity',
     ARRAY['id', 'only_row'],
     ARRAY['SELECT']),
    ('deliveries',
     ARRAY['arrival', 'attempt', 'claimed_at', 'claimed_by', 'claimed_term', 'detail', 'due_at', 'finished_at',
           'group_name', 'held', 'ordering_key', 'past', 'replay', 'retried_at', 'retried_by', 'signal', 'source',
           'status', 'wait_ms'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('delivery_pauses',
     ARRAY['group_name', 'paused_at', 'reason', 'source'],
     ARRAY['SELECT', 'INSERT', 'DELETE']),
    ('instance_failures',
     ARRAY['cause', 'failed_at', 'failed_instance', 'instance', 'number', 'quick', 'term'],
     ARRAY['SELECT']),
    ('instance_metadata',
     ARRAY['address', 'can_consent', 'candidacy', 'connections_max', 'failing_store', 'group_name',
           'handover_message', 'heartbeat', 'hostname', 'instance', 'last_heartbeat_at', 'margin', 'name', 'nonce',
           'priority', 'redis_replicas', 'rejected_webhooks', 'released_bid', 'ride_through_obstacle',
           'ride_through_state', 'ride_through_warning', 'stale_after', 'stands_by_for', 'started_at', 'store_error',
           'takes_orders', 'ttl', 'version', 'work', 'work_kind', 'work_stable_at', 'work_start_timeout',
           'work_started_at', 'work_tasks'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('instances',
     ARRAY['address', 'candidacy', 'connections_max', 'group_name', 'heartbeat', 'held_term', 'hostname', 'instance',
           'is_leader', 'last_heartbeat_at', 'margin', 'may_take_over', 'name', 'seconds_since_heartbeat', 'stale',
           'stale_after', 'started_at', 'ttl', 'version'],
     ARRAY['SELECT']),
    ('job_outputs',
     ARRAY['group_name', 'job', 'output', 'run', 'succeeded'],
     ARRAY['SELECT', 'INSERT', 'DELETE']),
    ('job_runs',
     ARRAY['detail', 'due_at', 'ended_at', 'exit_code', 'group_name', 'hostname', 'id', 'instance', 'job', 'manual',
           'output_bytes', 'result', 'started_at', 'term'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('leadership',
     ARRAY['bid', 'elected_at', 'expires_at', 'group_name', 'hostname', 'instance', 'paused_by', 'promotion_seen_at',
           'promotion_timeline', 'promotion_wait', 'redis_witness', 'released_at', 'renewed_at', 'reservation',
           'stamp', 'successor', 'term', 'timeline', 'ttl'],
     ARRAY['SELECT', 'INSERT', 'UPDATE']),
    ('leadership_gap',
     ARRAY['began_at', 'cause', 'cause_detail', 'ended_at', 'ended_by', 'group_name', 'hostname', 'instance',
           'renewed_at', 'seen_by', 'term'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('leadership_history',
     ARRAY['bid', 'gained_at', 'gained_reason', 'group_name', 'hostname', 'instance', 'lost_at', 'lost_detail',
           'lost_reason', 'run_command_digest', 'run_ended_at', 'run_exit_code', 'run_invoked',
           'run_leftovers_killed', 'run_outcome', 'run_started_at', 'run_timeout', 'term', 'work_overran'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('leadership_jobs',
     ARRAY['blocking_term', 'expect_cron', 'expect_every', 'expected_since', 'group_name', 'hosts', 'missed_cause',
           'missed_since', 'skipped_at', 'skipped_runs', 'succeeded_at'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('leadership_lease',
     ARRAY['bid', 'expires_at', 'group_name', 'notification_count', 'notifications', 'released_at', 'released_bid',
           'reservation', 'successor', 'term', 'term_bid', 'term_elected_at', 'term_hostname', 'ttl'],
     ARRAY['SELECT', 'INSERT', 'UPDATE']),
    ('leadership_orders',
     ARRAY['action', 'finished_at', 'forced', 'group_name', 'id', 'idempotency_keys', 'instance', 'ordered_at',
           'ordered_by', 'reason', 'refused', 'replay_completed_range', 'replay_name', 'replay_range',
           'signal_count', 'signal_filter', 'signal_source', 'stand_back', 'term'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('schedule_hosts',
     ARRAY['digest', 'group_name', 'instance', 'kind', 'names', 'problem', 'waiting', 'zone'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('schedules',
     ARRAY['alert_until', 'definition', 'expression', 'failed_at', 'fired_until', 'group_name', 'kind', 'loaded_at',
           'name', 'retired_at', 'succeeded_at', 'suspended_at', 'suspended_reason', 'suspended_until', 'timeout'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('schema_compatibility',
     ARRAY['version', 'works_with_from'],
     ARRAY['SELECT']),
    ('selected_signals',
     ARRAY['arrival', 'attempt', 'operation', 'signal', 'status'],
     ARRAY['SELECT', 'INSERT', 'DELETE']),
    ('signal_operations',
     ARRAY['action', 'changed', 'command', 'expires_at', 'group_name', 'id', 'idempotency_keys', 'name_digest',
           'next_arrival', 'pending', 'phase', 'predecessor', 'principal', 'scan_before', 'signal_filter',
           'started_at', 'started_by', 'superseded', 'unchanged'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('signal_requests',
     ARRAY['arrived_at', 'body', 'body_digest', 'confirmed', 'content_type', 'duplicate_of', 'group_name', 'headers',
           'json', 'key', 'open_until', 'ordering_key', 'reserved_id', 'signal', 'signal_digest', 'source',
           'traceparent', 'tracestate'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('signals',
     ARRAY['body', 'body_digest', 'content_type', 'group_name', 'headers', 'id', 'json', 'key', 'key_use',
           'received_at', 'received_by', 'received_term', 'source', 'traceparent', 'tracestate'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('work_failures',
     ARRAY['cause', 'exit_code', 'failed_at', 'group_name', 'hostname', 'instance', 'name', 'number', 'quick',
           'ready_afterward', 'ready_for', 'term'],
     ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE'])),
expected_column (tab, name) AS (SELECT tab, unnest(columns) FROM expected),
expected_index (name) AS (SELECT unnest(
    ARRAY['database_identity_pk', 'deliveries_due_again', 'deliveries_due_first', 'deliveries_due_of_source',
          'deliveries_in_order', 'deliveries_in_trouble', 'deliveries_one_in_flight', 'deliveries_pk',
          'delivery_pauses_pk', 'instance_metadata_group', 'instance_metadata_pk', 'job_outputs_job',
          'job_outputs_pk', 'job_runs_due', 'job_runs_once', 'job_runs_open', 'job_runs_pk', 'job_runs_unusual',
          'leadership_gap_cause', 'leadership_gap_instance', 'leadership_gap_pk', 'leadership_history_began',
          'leadership_history_instance', 'leadership_history_open', 'leadership_history_pk',
          'leadership_history_reason', 'leadership_history_unsuccessful', 'leadership_jobs_pk',
          'leadership_lease_pk', 'leadership_orders_pk', 'leadership_orders_term', 'leadership_pk',
          'schedule_hosts_pk', 'schedules_pk', 'schema_compatibility_pk', 'selected_signals_pk',
          'signal_operations_pk', 'signal_requests_age', 'signal_requests_body', 'signal_requests_duplicates',
          'signal_requests_pk', 'signals_key_once', 'signals_pk', 'work_failures_name', 'work_failures_pk']))
SELECT kind, string_agg(part, ', ') AS parts FROM (
    SELECT 1 AS kind, tab || '.' || name AS part FROM expected_column
     WHERE NOT EXISTS (SELECT FROM pg_attribute
                        WHERE attrelid = to_regclass(tab) AND attname = name AND NOT attisdropped)
     UNION ALL
    SELECT 1, 'index ' || name FROM expected_index
     WHERE NOT EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass(name) AND indisvalid)
     UNION ALL
    SELECT 2, privilege || ' on ' || tab FROM expected, unnest(privileges) AS privilege
     WHERE NOT has_table_privilege(to_regclass(tab), privilege)
     UNION ALL
    SELECT 3, tab FROM expected JOIN pg_class c ON c.oid = to_regclass(tab)
     WHERE row_security_active(c.oid) AND NOT EXISTS (SELECT FROM pg_policy WHERE polrelid = c.oid)) missing
 GROUP BY kind ORDER BY kind LIMIT 1;

-- name: select_instance_roles
-- Lists the roles that an administrator has set up for instances. Such a role has been granted INSERT and UPDATE on
-- leadership, and can log in or passes its privileges to a role that can. PUBLIC and the recipients of default
-- privileges do not count, because their access was not granted with Incumbent in mind.
SELECT r.rolname FROM pg_class c, aclexplode(c.relacl) a JOIN pg_roles r ON r.oid = a.grantee
 WHERE c.oid = to_regclass('leadership') AND r.oid <> c.relowner
   AND a.privilege_type IN ('INSERT', 'UPDATE')
   AND (r.rolcanlogin OR EXISTS (
           SELECT FROM pg_roles m
            WHERE m.rolcanlogin AND pg_has_role(m.oid, r.oid, 'USAGE')
              AND NOT pg_has_role(m.oid, c.relowner, 'USAGE')))
   AND NOT EXISTS (
           SELECT FROM pg_default_acl d, aclexplode(d.defaclacl) da
            WHERE d.defaclobjtype = 'r' AND d.defaclrole = c.relowner
              AND d.defaclnamespace IN (0, c.relnamespace)
              AND da.grantee = r.oid AND da.privilege_type = 'UPDATE')
 GROUP BY r.rolname HAVING count(DISTINCT a.privilege_type) = 2;

-- name: select_unrelated_access
-- Lists the table and column privileges of other roles that can use the schema. The owner and the current user are not
-- reported, and neither is a role from which the current user inherits its own access. Grantee 0 is PUBLIC.
-- A role that has only the observer's documented privileges is not reported either, because it cannot write or read
-- webhook bodies. If a role is reported, all of its tables are listed, so that the suggested REVOKE is complete.
WITH privileges AS (
SELECT coalesce(quote_ident(r.rolname), 'PUBLIC') AS role_name,
       c.relnamespace::regnamespace || '.' || c.relname AS table_name,
       bool_and(a.grantee <> 0 AND a.privilege_type = 'SELECT'
                AND (c.relname IN ('deliveries', 'delivery_pauses', 'instance_metadata', 'leadership', 'leadership_gap',
                                   'leadership_history', 'leadership_jobs', 'leadership_orders', 'work_failures')
                     OR (c.relname = 'signals' AND l.column_name IN ('id', 'received_at'))))
           OVER (PARTITION BY a.grantee) AS is_observer
  FROM pg_class c,
       LATERAL (SELECT c.relacl, ''::name
                 UNION ALL SELECT attacl, attname FROM pg_attribute WHERE attrelid = c.oid) l (acl, column_name),
       aclexplode(l.acl) a LEFT JOIN pg_roles r ON r.oid = a.grantee
 WHERE c.oid IN (SELECT to_regclass(unnest(ARRAY[
       'database_identity', 'deliveries', 'delivery_pauses', 'incumbent_schema_history', 'instance_failures',
       'instance_metadata', 'instances', 'job_outputs', 'job_runs', 'leadership', 'leadership_gap',
       'leadership_history', 'leadership_jobs', 'leadership_lease', 'leadership_orders', 'schedule_hosts',
       'schedules', 'schema_compatibility', 'selected_signals', 'signal_operations', 'signal_requests', 'signals',
       'work_failures'])))
   AND a.privilege_type IN ('SELECT', 'INSERT', 'UPDATE', 'DELETE', 'TRUNCATE', 'TRIGGER')
   AND CASE WHEN a.grantee = 0 THEN true
            WHEN r.oid = c.relowner OR r.rolname = current_user OR r.rolname = ANY (:expected_roles::text[]) THEN false
            WHEN pg_has_role(r.oid, 'USAGE') AND NOT pg_has_role(c.relowner, 'USAGE') THEN false
            ELSE has_schema_privilege(r.oid, c.relnamespace, 'USAGE') END)
SELECT string_agg(DISTINCT role_name, ', ') AS roles, string_agg(DISTINCT table_name, ', ') AS tables
  FROM privileges
 WHERE NOT is_observer
HAVING count(*) > 0;

-- name: select_tightest_connection_limit
-- Returns the limit that leaves the fewest connections after those that other applications use. The limits of the role
-- and the database do not apply to a superuser.
WITH others AS (SELECT datid, usesysid FROM pg_stat_activity
                 WHERE datid IS NOT NULL AND usesysid IS NOT NULL AND pid <> pg_backend_pid()
                   AND NOT (datname = current_database() AND (application_name LIKE 'incumbent%'
                            OR application_name = current_setting('application_name'))))
SELECT name, size, used FROM pg_roles r, pg_database d, LATERAL (VALUES
    ('max_connections',
     current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
         - coalesce(current_setting('reserved_connections', true)::int, 0),
     (SELECT count(*) FROM others)),
    ('the CONNECTION LIMIT of the role', r.rolconnlimit,
     (SELECT count(*) FROM others WHERE usesysid = r.oid)),
    ('the CONNECTION LIMIT of the database', d.datconnlimit,
     (SELECT count(*) FROM others WHERE datid = d.oid))) limits (name, size, used)
 WHERE r.rolname = session_user AND d.datname = current_database() AND size >= 0
   AND (name = 'max_connections' OR NOT r.rolsuper)
 ORDER BY size - used LIMIT 1;

-- name: select_running_instances
-- Lists the instances of all groups that have a fresh heartbeat or hold a term. This must work with every schema
-- version. The first release has no candidacy column, so its stopped instances are listed until they are stale.
--
-- A timestamp that lies far in the future predates a change of the clock. The holder schema-upgrade is the placeholder
-- of first_release_upgrade.sql, whose term never expires.
SELECT format('%s (group %s)', instance, group_name)
  FROM (SELECT group_name, instance FROM instance_metadata i
         WHERE clock_timestamp() BETWEEN last_heartbeat_at - stale_after AND last_heartbeat_at + stale_after
           AND to_jsonb(i) ->> 'candidacy' IS DISTINCT FROM 'draining'
         UNION
        SELECT group_name, instance FROM leadership
         WHERE clock_timestamp() BETWEEN renewed_at - interval '1 minute' AND expires_at
           AND released_at IS NULL AND instance <> 'schema-upgrade') running
 ORDER BY group_name, instance;
