-- Moves an installation from the schema public to the schema incumbent. The script changes nothing if it fails.
--
-- 1. If the installation is not fully migrated, remove the lines for the objects that it has not created yet. A table
--    with such a name may belong to your application.
-- 2. Stop all instances, and run this script as the owner of the tables.
-- 3. Grant USAGE on the new schema to the roles of the instances and of applications that call incumbent_fence.
-- 4. Start the instances with incumbent.schema.name=incumbent.

-- Makes psql exit with a nonzero code on failure. Remove this line if you use another client.
\set ON_ERROR_STOP on

-- `make generate` generates the statements for tables and views.
BEGIN;
CREATE SCHEMA incumbent;
ALTER TABLE public.database_identity SET SCHEMA incumbent;
ALTER TABLE public.deliveries SET SCHEMA incumbent;
ALTER TABLE public.delivery_pauses SET SCHEMA incumbent;
ALTER TABLE public.incumbent_schema_history SET SCHEMA incumbent;
ALTER VIEW public.instance_failures SET SCHEMA incumbent;
ALTER TABLE public.instance_metadata SET SCHEMA incumbent;
ALTER VIEW public.instances SET SCHEMA incumbent;
ALTER TABLE public.job_outputs SET SCHEMA incumbent;
ALTER TABLE public.job_runs SET SCHEMA incumbent;
ALTER TABLE public.leadership SET SCHEMA incumbent;
ALTER TABLE public.leadership_gap SET SCHEMA incumbent;
ALTER TABLE public.leadership_history SET SCHEMA incumbent;
ALTER TABLE public.leadership_jobs SET SCHEMA incumbent;
ALTER TABLE public.leadership_lease SET SCHEMA incumbent;
ALTER TABLE public.leadership_orders SET SCHEMA incumbent;
ALTER TABLE public.schedule_hosts SET SCHEMA incumbent;
ALTER TABLE public.schedules SET SCHEMA incumbent;
ALTER TABLE public.schema_compatibility SET SCHEMA incumbent;
ALTER TABLE public.selected_signals SET SCHEMA incumbent;
ALTER TABLE public.signal_operations SET SCHEMA incumbent;
ALTER TABLE public.signal_requests SET SCHEMA incumbent;
ALTER TABLE public.signals SET SCHEMA incumbent;
ALTER TABLE public.work_failures SET SCHEMA incumbent;
ALTER FUNCTION public.incumbent_body_values(bytea, text[]) SET SCHEMA incumbent;
ALTER FUNCTION public.incumbent_fence(text, bigint) SET SCHEMA incumbent;
ALTER FUNCTION incumbent.incumbent_fence(text, bigint) SET search_path = pg_catalog, incumbent, pg_temp;
ALTER FUNCTION public.incumbent_timeline() SET SCHEMA incumbent;
COMMIT;
