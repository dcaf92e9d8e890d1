-- Table privileges of the application role in the two-role setup (see setup.sql). Run this script as incumbent_owner
-- after the first `incumbent migrate`. On later upgrades, `incumbent migrate` applies these grants automatically.
--
-- The script is idempotent, and changes nothing if it fails. It finds the tables through the search_path, or else in
-- the schema incumbent. To name another schema or role, set it first in the same session:
--
--   SET incumbent.schema_name = 'incumbent';
--   SET incumbent.role_name = 'incumbent';

-- Makes psql exit with a nonzero code on failure. Remove this line if you use another client.
\set ON_ERROR_STOP on

DO $$
DECLARE
    app_role CONSTANT text := coalesce(nullif(current_setting('incumbent.role_name', true), ''), 'incumbent');
    schema_name CONSTANT text := coalesce(
        nullif(current_setting('incumbent.schema_name', true), ''),
        (SELECT n.nspname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
          WHERE c.oid = to_regclass('incumbent_schema_history')),
        'incumbent');
    privilege text;
BEGIN
    IF NOT has_schema_privilege(app_role, schema_name, 'USAGE') THEN
        EXECUTE format('GRANT USAGE ON SCHEMA %I TO %I', schema_name, app_role);
    END IF;

    -- DELETE is needed to remove rows whose retention period has passed. incumbent_fence is for applications that
    -- fence their own tables using this role. For other roles, see docs/concepts/fencing.md. PUBLIC can already execute
    -- the other functions, unless you have revoked that.
    FOREACH privilege IN ARRAY ARRAY[
        'SELECT, INSERT, UPDATE ON %I.leadership',
        'SELECT, INSERT, UPDATE ON %I.leadership_lease',
        'SELECT, INSERT, UPDATE, DELETE ON %I.leadership_history',
        'SELECT, INSERT, UPDATE, DELETE ON %I.leadership_gap',
        'SELECT, INSERT, UPDATE, DELETE ON %I.leadership_orders',
        'SELECT, INSERT, UPDATE, DELETE ON %I.instance_metadata',
        'SELECT ON %I.instances',
        'SELECT, INSERT, UPDATE, DELETE ON %I.work_failures',
        'SELECT, INSERT, UPDATE, DELETE ON %I.leadership_jobs',
        'SELECT ON %I.instance_failures',
        'SELECT ON %I.database_identity',
        'SELECT, INSERT, UPDATE, DELETE ON %I.signals',
        'SELECT, INSERT, UPDATE, DELETE ON %I.signal_requests',
        'SELECT, INSERT, UPDATE, DELETE ON %I.deliveries',
        'SELECT, INSERT, DELETE ON %I.delivery_pauses',
        'SELECT, INSERT, UPDATE, DELETE ON %I.signal_operations',
        'SELECT, INSERT, DELETE ON %I.selected_signals',
        'SELECT, INSERT, UPDATE, DELETE ON %I.schedules',
        'SELECT, INSERT, UPDATE, DELETE ON %I.schedule_hosts',
        'SELECT, INSERT, UPDATE, DELETE ON %I.job_runs',
        'SELECT, INSERT, DELETE ON %I.job_outputs',
        'SELECT ON %I.incumbent_schema_history',
        'SELECT ON %I.schema_compatibility',
        'EXECUTE ON FUNCTION %I.incumbent_body_values',
        'EXECUTE ON FUNCTION %I.incumbent_fence',
        'EXECUTE ON FUNCTION %I.incumbent_timeline'
    ] LOOP
        EXECUTE format('GRANT ' || privilege || ' TO %I', schema_name, app_role);
    END LOOP;
END $$;
