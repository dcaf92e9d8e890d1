-- The statements of Fence. Each fails on a standby with SQLSTATE 25006, because a standby cannot assign a transaction
-- ID. That check is a subquery, so it is evaluated once, even if the statement finds no rows.

-- name: lock
-- Takes the fence lock in shared mode, waiting for any claim that holds it or is already queued. The hash is seeded
-- with the table's OID, so that installations in different schemas of one database do not block each other.
SELECT pg_advisory_xact_lock_shared(hashtextextended(:group_name, 'leadership'::regclass::oid::bigint))
 WHERE (SELECT CASE WHEN pg_is_in_recovery() THEN pg_current_xact_id() IS NULL ELSE true END)
   FOR KEY SHARE;

-- name: check_term
-- Returns a row only if the term is current.
SELECT FROM (SELECT) route
  JOIN leadership l ON l.group_name = :group_name AND l.bid = :bid AND l.term = :term AND l.released_at IS NULL
 WHERE (SELECT CASE WHEN pg_is_in_recovery() THEN pg_current_xact_id() IS NULL ELSE true END)
   FOR KEY SHARE OF route;

-- name: assert_term
-- Raises an error if the term is not current, so that the server skips the statements that follow. It uses concat
-- because the planner would evaluate || in advance and raise the error unconditionally.
SELECT CASE WHEN l.bid IS NULL THEN concat('term ', :term::bigint, ' is no longer current')::integer END
  FROM (SELECT) route
  LEFT JOIN leadership l ON l.group_name = :group_name AND l.bid = :bid AND l.term = :term AND l.released_at IS NULL
 WHERE (SELECT CASE WHEN pg_is_in_recovery() THEN pg_current_xact_id() IS NULL ELSE true END)
   FOR KEY SHARE OF route;
