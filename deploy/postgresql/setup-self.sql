-- Single-role PostgreSQL setup for Incumbent. One role owns the tables, migrates them at startup and uses them. This is
-- simpler, but anyone who has its password can drop the tables. For a two-role setup, use setup.sql instead.
--
-- 1. As the administrator, run this script in the database that Incumbent will use.
-- 2. Set the password of the role incumbent (in psql, use \password, which keeps it out of the log).
-- 3. Configure the instances with incumbent.schema.mode=self and incumbent.database.username=incumbent.
--
-- The administrator needs CREATEROLE and should own the database, but does not have to be a superuser. The script is
-- idempotent, and changes nothing if it fails. To change a default, set it first in the same session:
--
--   SET incumbent.schema_name = 'incumbent';
--   SET incumbent.role_name = 'incumbent';
--   SET incumbent.dedicated_database = on;  -- Locks other roles out of the database. By default, this is on only if
--                                           -- the database is named incumbent and contains no other tables.

-- Makes psql exit with a nonzero code on failure. Remove this line if you use another client.
\set ON_ERROR_STOP on

-- `make generate` generates this block from setup.sql.
DO $$
DECLARE
    schema_name CONSTANT text := coalesce(nullif(current_setting('incumbent.schema_name', true), ''), 'incumbent');
    app_role CONSTANT text := coalesce(nullif(current_setting('incumbent.role_name', true), ''), 'incumbent');
    owner_role CONSTANT text := app_role;
    dedicated boolean := nullif(current_setting('incumbent.dedicated_database', true), '');
    role_name text;
    conflict text;
    setting text;
BEGIN
    FOREACH role_name IN ARRAY ARRAY[app_role] LOOP
        IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = role_name) THEN
            EXECUTE format('CREATE ROLE %I LOGIN', role_name);
        END IF;

        -- A new search_path would separate the role from its existing tables.
        SELECT n.nspname INTO conflict FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
         WHERE c.relname = 'incumbent_schema_history' AND n.nspname <> schema_name
           AND has_table_privilege(role_name, c.oid, 'SELECT') AND has_schema_privilege(role_name, n.oid, 'USAGE');
        IF FOUND THEN
            RAISE 'role % already uses an Incumbent installation in schema %', role_name, conflict
                  USING HINT = format('To keep it there, first run: SET incumbent.schema_name = %L', conflict);
        END IF;

        -- The settings below apply to every session of the role, so it must not belong to another application.
        SELECT c.oid::regclass INTO conflict FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
         WHERE c.relkind IN ('r', 'p') AND c.relpersistence <> 't'
           AND NOT (n.nspname = schema_name AND c.relname IN (
                   'database_identity', 'deliveries', 'delivery_pauses', 'incumbent_schema_history',
                   'instance_metadata', 'job_outputs', 'job_runs', 'leadership', 'leadership_gap',
                   'leadership_history', 'leadership_jobs', 'leadership_lease', 'leadership_orders',
                   'schedule_hosts', 'schedules', 'schema_compatibility', 'selected_signals', 'signal_operations',
                   'signal_requests', 'signals', 'work_failures'))
           AND quote_ident(role_name)::regrole IN (SELECT c.relowner UNION SELECT grantee FROM aclexplode(c.relacl));
        IF FOUND THEN
            RAISE 'role % also uses table %, so its search_path and timeouts must not change', role_name, conflict
                  USING HINT = 'Give Incumbent its own role. First run: SET incumbent.role_name = ''incumbent_app''';
        END IF;

        EXECUTE format('GRANT CONNECT ON DATABASE %I TO %I', current_database(), role_name);
        -- Set on the role so that it also applies behind a connection pooler.
        EXECUTE format('ALTER ROLE %I IN DATABASE %I SET search_path = %I', role_name, current_database(), schema_name);
    END LOOP;

    -- Without this membership, only a superuser can create a schema that is owned by the role.
    EXECUTE format('GRANT %I TO CURRENT_USER', owner_role);
    EXECUTE format('CREATE SCHEMA IF NOT EXISTS %I AUTHORIZATION %I', schema_name, owner_role);
    EXECUTE format('GRANT USAGE, CREATE ON SCHEMA %I TO %I', schema_name, owner_role);

    -- The isolation level overrides the database default, because a claim must see what was committed while it waited
    -- for a lock. The timeouts are a fallback that cleans up after a hung instance, host or pooler. Incumbent sets
    -- shorter ones itself, and longer ones for migrations.
    FOREACH setting IN ARRAY ARRAY[
        'default_transaction_isolation = ''read committed''',
        'statement_timeout = ''30s''',
        'lock_timeout = ''30s''',
        'idle_in_transaction_session_timeout = ''30s'''
    ] LOOP
        EXECUTE format('ALTER ROLE %I IN DATABASE %I SET %s', app_role, current_database(), setting);
    END LOOP;

    IF coalesce(dedicated, current_database() = 'incumbent' AND NOT EXISTS (
            SELECT FROM pg_tables
             WHERE schemaname NOT IN (schema_name, 'pg_catalog', 'information_schema') OR schemaname = 'public')) THEN
        EXECUTE format('REVOKE ALL ON DATABASE %I FROM PUBLIC', current_database());
        IF to_regnamespace('public') IS NOT NULL THEN
            REVOKE ALL ON SCHEMA public FROM PUBLIC;
        END IF;
        RAISE NOTICE 'revoked all privileges on database % and schema public from PUBLIC', current_database()
              USING HINT = 'Other roles now need GRANT CONNECT to use this database.';
    ELSE
        RAISE NOTICE 'database % is treated as shared, so other roles keep their privileges', current_database();
    END IF;

    -- GRANT only warns if the administrator is not allowed to grant a privilege.
    IF NOT (has_database_privilege(app_role, current_database(), 'CONNECT')
            AND has_schema_privilege(app_role, schema_name, 'USAGE')
            AND has_schema_privilege(owner_role, schema_name, 'CREATE')) THEN
        RAISE 'could not grant access to database % and schema %', current_database(), schema_name
              USING HINT = 'Run this script as their owner.';
    END IF;
END $$;
