-- Makes incumbent_fence set lock_timeout for the rest of the transaction. Before PostgreSQL 17, no other timeout applies
-- to COMMIT, so a deferred constraint that waited for a row lock could block the next term indefinitely.
--
-- The time limit was stored in the function's SET lock_timeout clause. Such a clause hides the caller's value and
-- restores it when the function returns, so this migration removes the clause and copies its value into the body, as
-- default_limit. A later migration that replaces the body must keep that value. If the owner adds the clause again, it
-- takes precedence, and the caller's own lock_timeout applies to the commit.
--
-- As in migration 9, only the body is replaced, which preserves the signature, the privileges and the other attributes.
DO $migration$
DECLARE
    body CONSTANT text := $body$
#variable_conflict use_column
DECLARE
    default_limit CONSTANT text := :default_limit;
    caller_lock_timeout CONSTANT text := current_setting('lock_timeout');
    -- Limits both the wait for the lock and the rest of the transaction. Only the function's owner can change it.
    time_limit text;
    latest leadership;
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

    -- Only the catalog distinguishes a lock_timeout that the owner set with ALTER FUNCTION from the caller's.
    SELECT split_part(setting, '=', 2) INTO time_limit FROM pg_proc, unnest(proconfig) setting
     WHERE oid = 'incumbent_fence(text, bigint)'::regprocedure AND starts_with(setting, 'lock_timeout=');
    -- set_config returns the value with a unit. default_limit is null if the owner had removed the limit.
    time_limit := set_config('lock_timeout', coalesce(time_limit, default_limit, caller_lock_timeout), true);

    -- A claim takes this lock in exclusive mode. The term is read by a separate statement, because a statement does not
    -- see changes that were committed while it waited for a lock.
    PERFORM pg_advisory_xact_lock_shared(hashtextextended(incumbent_fence.group_name, 'leadership'::regclass::oid::bigint));
    SELECT * INTO latest FROM leadership WHERE group_name = incumbent_fence.group_name;

    IF latest.term = incumbent_fence.term AND latest.released_at IS NULL AND latest.expires_at > clock_timestamp() THEN
        -- Each timeout is reset first, which cancels a running transaction_timeout. That setting requires PostgreSQL 17.
        PERFORM set_config(name, '0', true), set_config(name, time_limit, true)
           FROM unnest(ARRAY['transaction_timeout', 'statement_timeout', 'idle_in_transaction_session_timeout']) name,
                LATERAL (SELECT current_setting(name, true)::interval) caller (timeout)
          WHERE timeout = interval '0' OR timeout > time_limit::interval;
        -- Keep the caller's lock_timeout if it is stricter. Zero means no limit.
        IF time_limit = '0' OR (caller_lock_timeout <> '0' AND caller_lock_timeout::interval < time_limit::interval) THEN
            PERFORM set_config('lock_timeout', caller_lock_timeout, true);
        END IF;
        RETURN;
    END IF;

    RAISE 'term % of group "%" is not current: %', coalesce(incumbent_fence.term::text, 'null'), incumbent_fence.group_name,
          CASE WHEN latest.term IS NULL THEN 'the group has never had a leader'
               WHEN latest.released_at IS NOT NULL
                   THEN format('there is no leader because %s released term %s', latest.instance, latest.term)
               WHEN latest.expires_at <= clock_timestamp()
                   THEN format('there is no leader because term %s of %s expired', latest.term, latest.instance)
               ELSE format('%s is the leader in term %s', latest.instance, latest.term) END
          USING ERRCODE = 'INC01',
                HINT = 'Roll back the transaction, and do not write again until your instance is the leader.';
END $body$;
    fence CONSTANT regprocedure := 'incumbent_fence(text, bigint)';
    current_limit CONSTANT text := (SELECT split_part(setting, '=', 2) FROM pg_proc, unnest(proconfig) setting
                                     WHERE oid = fence AND starts_with(setting, 'lock_timeout='));
BEGIN
    EXECUTE (SELECT replace(pg_get_functiondef(oid), prosrc, replace(body, ':default_limit', quote_nullable(current_limit)))
               FROM pg_proc WHERE oid = fence);
    ALTER FUNCTION incumbent_fence(text, bigint) RESET lock_timeout;
END $migration$;

-- This migration excludes no further releases. The row for migration 8 still applies.
INSERT INTO schema_compatibility VALUES (18, '0.1.0');
