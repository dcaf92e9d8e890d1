-- Makes PostgreSQL drop the connection of an application whose host is lost after it has called incumbent_fence. No
-- timeout ends a backend in the middle of a response, or before PostgreSQL 17 in the middle of a request.
--
-- PL/pgSQL evaluates an assignment directly, but starts the executor for every PERFORM or SELECT. The body therefore has
-- two plain queries, and no unnest. An expression is prepared once per transaction, but only if it is reached, so rare
-- conditions are in nested statements. As in migration 18, only the body is replaced, and default_limit keeps its value.
DO $migration$
DECLARE
    body CONSTANT text := $body$
#variable_conflict use_column
DECLARE
    default_limit CONSTANT text := :default_limit;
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
END $body$;
BEGIN
    EXECUTE (SELECT replace(pg_get_functiondef(oid), prosrc,
                            replace(body, ':default_limit', substring(prosrc FROM 'default_limit CONSTANT text := ([^;]+);')))
               FROM pg_proc WHERE oid = 'incumbent_fence(text, bigint)'::regprocedure);
END $migration$;

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (23, '0.1.0');
