-- The statements of Suspects, LockHolders and ClaimBlockers. Up to select_row_holder, they read only catalogs and
-- statistics, so no lock on Incumbent's tables blocks them. `make generate` generates the list of tables.

-- name: begin
-- A backend belongs to its login user, so a session that has switched to a group role cannot even see its own kind. It
-- therefore switches back for this transaction. That can change the search path, so the names are looked up first.
SELECT set_config('incumbent.leadership', coalesce(to_regclass('leadership')::oid, 0)::text, true),
       set_config('incumbent.fence', coalesce(to_regprocedure('incumbent_fence(text, bigint)')::oid, 0)::text, true),
       set_config('plan_cache_mode', 'force_generic_plan', true), set_config('jit', 'off', true),
       CASE WHEN NOT pg_has_role(session_user, 'USAGE') AND NOT pg_has_role('pg_signal_backend', 'USAGE')
            THEN set_config('role', 'none', true) END
   FOR KEY SHARE;

-- name: select_suspects
-- Lists the open transactions in this database, and separately the waits that may involve a stalled lock holder. Of a
-- backend whose activity is hidden, only the transaction ID and the snapshot are known. Between two statements, it may
-- have neither, so it is listed without a key if its role can call incumbent_fence. A wait that began in the future
-- predates a change of the clock.
WITH open AS MATERIALIZED (
    SELECT *, concat_ws('/', backend_xid, backend_xmin) AS ids FROM pg_stat_get_activity(NULL)
     WHERE datid = (SELECT oid FROM pg_database WHERE datname = current_database())
       AND usesysid IS NOT NULL AND pid <> pg_backend_pid()
       AND (xact_start IS NOT NULL OR backend_xid IS NOT NULL OR backend_xmin IS NOT NULL
            OR state IS NULL
               AND has_function_privilege(usesysid, current_setting('incumbent.fence')::oid, 'EXECUTE')))
SELECT s.* FROM (SELECT) route, (
    SELECT pid, coalesce(xact_start::text, ids) AS key, false AS waiting, NULL AS client_wait FROM open
     UNION ALL
    SELECT 0, transaction::text, false, NULL FROM pg_prepared_xact()
     WHERE dbid = (SELECT oid FROM pg_database WHERE datname = current_database())
     UNION ALL
    SELECT pid, coalesce(state_change::text, ids), true,
           CASE WHEN a.wait_event IN ('ClientRead', 'ClientWrite')
                THEN concat(extract(epoch FROM a.xact_start), '/') || extract(epoch FROM a.state_change) END
      FROM open a
     WHERE (wait_event IN ('ClientRead', 'ClientWrite') OR wait_event_type = 'Lock')
           AND state_change NOT BETWEEN clock_timestamp() - :min_wait_ms * interval '1 ms' AND clock_timestamp()
        OR CASE WHEN (wait_event_type = 'Lock' OR state IS NULL) AND cardinality(:holders::integer[]) > 0
                THEN pg_blocking_pids(pid) && :holders::integer[] END) s
   FOR KEY SHARE OF route;

-- name: select_holders
-- Lists the transactions that hold the group's fence lock, the schema lock, the marker of one of the group's transfers,
-- or more than a reader's lock on one of Incumbent's tables. See LockHolder for the columns. A commit that waits for a
-- synchronous replica is left out, because it must not be ended. While such a commit is overdue, so is any backend whose
-- activity is hidden, because it probably waits as well.
--
-- In pg_locks, classid and objid are an advisory lock's two keys, or the halves of its single key. A predicate lock
-- blocks nothing, and outlives its transaction. An application's foreign key to a signal takes a RowShareLock, which does
-- not count. incumbent_fence reads its limit from pg_proc, and that lock distinguishes an application's fenced
-- transaction from Incumbent's own.
WITH RECURSIVE locks AS MATERIALIZED (
    SELECT l.pid, l.virtualtransaction, l.mode, l.granted, l.transactionid,
           l.relation = current_setting('incumbent.leadership')::oid AS on_leadership,
           l.relation = own.lease AS on_lease, l.locktype = 'relation' AND l.relation = ANY (own.claimed) AS on_claim_table,
           CASE WHEN l.objsubid = 2 AND l.classid = :marker_key::oid THEN
                     CASE WHEN l.objid = hashtext(:group_name)::oid THEN 'own_group' ELSE 'other_group' END
                WHEN l.locktype = 'advisory' AND l.objsubid = 1 THEN
                     CASE l.classid::bigint << 32 | l.objid::bigint
                          WHEN hashtextextended(:group_name, current_setting('incumbent.leadership')::bigint) THEN 'fence'
                          WHEN :schema_key THEN 'schema'
                          WHEN current_setting('incumbent.leadership')::bigint << 32 | l.pid THEN 'transfer' END
                WHEN l.relation = 'pg_catalog.pg_proc'::regclass THEN 'function'
                WHEN l.locktype = 'relation' AND l.relation = ANY (own.tables) THEN
                     CASE WHEN l.mode IN ('AccessShareLock', 'ShareUpdateExclusiveLock')
                            OR l.mode = 'RowShareLock' AND l.relation = own.signals THEN 'read' ELSE 'table' END
                END AS kind
      FROM pg_lock_status() l,
           (SELECT array_agg(oid) AS tables, min(oid) FILTER (WHERE relname = 'signals') AS signals,
                   min(oid) FILTER (WHERE relname = 'leadership_lease') AS lease,
                   array_agg(oid) FILTER (WHERE relname ~ '^(instance_metadata|leadership(_gap|_history|_lease)?)$') AS claimed
              FROM pg_class
             WHERE relnamespace = (SELECT relnamespace FROM pg_class
                                    WHERE oid = current_setting('incumbent.leadership')::oid)
               AND relname IN (
                   'database_identity', 'deliveries', 'delivery_pauses', 'incumbent_schema_history',
                   'instance_metadata', 'job_outputs', 'job_runs', 'leadership', 'leadership_gap',
                   'leadership_history', 'leadership_jobs', 'leadership_lease', 'leadership_orders',
                   'schedule_hosts', 'schedules', 'schema_compatibility', 'selected_signals', 'signal_operations',
                   'signal_requests', 'signals', 'work_failures')) own
     WHERE l.mode <> 'SIReadLock'
       AND (l.database IS NULL OR l.database = (SELECT oid FROM pg_database WHERE datname = current_database()))),
-- The backends for which a migration or a statement of this group waits, directly or behind other waiters. A takeover
-- would wait too if the statement is a claim, writes the term or the lease, or waits for a table that a claim writes.
blockers (pid, blocks_claim) AS (
    SELECT unnest(pg_blocking_pids(pid)),
           bool_or(kind = 'own_group') AND bool_or(kind = 'fence' AND mode = 'ExclusiveLock'
               OR mode = 'RowExclusiveLock' AND (on_leadership OR on_lease) OR on_claim_table AND NOT granted)
      FROM locks GROUP BY pid
    HAVING bool_or(NOT granted) AND (bool_or(kind IN ('fence', 'schema'))
                                     OR bool_or(kind = 'own_group') AND bool_or(kind IN ('read', 'table')))
     UNION
    SELECT unnest(pg_blocking_pids(pid)), false FROM blockers),
holders AS MATERIALIZED (
    SELECT pid, virtualtransaction,
           bool_or(kind = 'fence') AS fence, bool_or(kind = 'function') AS called_function,
           bool_or(kind = 'schema') AS migrates, bool_or(kind = 'own_group') AS own,
           bool_and(mode = 'ExclusiveLock') FILTER (WHERE kind = 'transfer') AS transfers,
           bool_or(kind = 'table') AS locks_table,
           bool_or(kind = 'table' AND mode = 'RowExclusiveLock' OR kind IN ('own_group', 'other_group')) AS writes,
           CASE WHEN bool_or(on_leadership AND mode = 'RowExclusiveLock')
                THEN array_agg(transactionid::text) FILTER (WHERE transactionid IS NOT NULL) END AS term_writer_ids
      FROM locks WHERE granted
     GROUP BY pid, virtualtransaction
    HAVING bool_or(kind IN ('fence', 'schema', 'table')) OR bool_or(kind = 'transfer') AND bool_or(kind = 'own_group'))
SELECT h.*, pg_get_userbyid(a.usesysid) AS role_name, a.application_name,
       CASE WHEN a.wait_event IN ('ClientRead', 'ClientWrite')
            THEN concat(extract(epoch FROM a.xact_start), '/') || extract(epoch FROM a.state_change) END AS client_wait,
       a.state = 'active' AND a.wait_event = 'ClientRead' OR a.wait_event = 'ClientWrite' AS mid_exchange,
       -- set_config adds the unit if the function's owner has omitted it.
       CASE WHEN h.fence AND h.called_function THEN (
            SELECT 1000 * extract(epoch FROM set_config('lock_timeout', coalesce(
                       substring(array_to_string(proconfig, ',') FROM '\mlock_timeout=([^,]+)'),
                       substring(prosrc FROM 'default_limit CONSTANT text := ''([^'']+)'), '0'), true)::interval)
              FROM pg_proc WHERE oid = current_setting('incumbent.fence')::oid) END::bigint AS function_limit_ms,
       coalesce(h.pid, 0) IN (SELECT pid FROM blockers) AS has_waiter,
       coalesce(h.pid, 0) IN (SELECT pid FROM blockers WHERE blocks_claim) AS blocks_claim
  FROM (SELECT) route, holders h LEFT JOIN pg_stat_get_activity(NULL) a USING (pid)
 WHERE a.wait_event IS DISTINCT FROM 'SyncRep'
   AND (a.state IS NOT NULL OR NOT EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE wait_event = 'SyncRep'
                                               AND query_start < clock_timestamp() - interval '1 second'))
   FOR KEY SHARE OF route;

-- name: terminate
-- Terminates the backend only if it still waits for its client at the same point of the same transaction. A pooler may
-- have given it to another client since, and this statement may itself have been delayed for any length of time.
SELECT pg_terminate_backend(a.pid)
  FROM (SELECT) route, pg_stat_get_activity(:pid) a
 WHERE CASE WHEN a.wait_event IN ('ClientRead', 'ClientWrite')
            THEN concat(extract(epoch FROM a.xact_start), '/') || extract(epoch FROM a.state_change) END = :client_wait
   FOR KEY SHARE OF route;

-- name: select_row_holder
-- Returns the ID of the last transaction that has locked the group's row. A lock on the whole table makes this fail.
SELECT set_config('lock_timeout', '50ms', true) FOR KEY SHARE;
SELECT l.xmax::text FROM (SELECT) route, leadership l WHERE l.group_name = :group_name FOR KEY SHARE OF route;

-- name: select_claim_blockers
-- Finds the holders of the fence lock or the row of each term that has ended. A claim in progress is not reported,
-- because it takes less than a second. If a backend's activity is hidden, an exclusive fence lock is taken for a claim.
WITH locks AS MATERIALIZED (
    SELECT k.*, a.state IS NULL AND k.pid IS NOT NULL AS hidden
      FROM pg_lock_status() k LEFT JOIN pg_stat_get_activity(NULL) a USING (pid)
     WHERE k.granted AND k.locktype IN ('advisory', 'transactionid') AND a.wait_event IS DISTINCT FROM 'SyncRep'
       AND (a.state IS NOT NULL OR NOT EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE wait_event = 'SyncRep'
                                                   AND query_start < clock_timestamp() - interval '1 second'))
       AND coalesce(a.xact_start, '-infinity') < clock_timestamp() - interval '1 second')
SELECT l.group_name, k.pid
  FROM (SELECT) route, leadership l, locks k
 WHERE coalesce(l.released_at, l.expires_at) < clock_timestamp() - interval '1 second'
   AND (k.transactionid = l.xmax AND NOT k.hidden
        OR k.objsubid = 1 AND (k.mode = 'ShareLock' OR NOT k.hidden)
           AND k.database = (SELECT oid FROM pg_database WHERE datname = current_database())
           AND (k.classid::bigint << 32 | k.objid::bigint) = hashtextextended(l.group_name, l.tableoid::bigint))
   FOR KEY SHARE OF route;
