package io.incumbent.api.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.api.http.QueryParams;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.query.QueryConfig;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.schedule.query.JobAction;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** A database in which host a leads the group cron in term 5, and has loaded the jobs backup and report. */
public final class JobDatabase implements AutoCloseable {

    private final QueueDatabase database = new QueueDatabase();
    private final ConnectionPool pool = database.newConnectionPool(UnaryOperator.identity());

    public final QueryRunner runner = new QueryRunner(
            pool,
            Identities.registered("cron", "reader", "host", "1"),
            TestConfig.of(QueryConfig.class, Map.of("incumbent.query.timeout", "30s")),
            10);
    final JobService service = new PostgresJobService(runner, pool);

    public JobDatabase() {
        execute("""
                INSERT INTO leadership (group_name, term, bid, instance, hostname, elected_at, renewed_at, expires_at,
                                        ttl)
                VALUES ('cron', 5, 'a/1', 'a', 'a', now(), now(), now() + interval '1 h', '1 h');
                INSERT INTO instance_metadata (can_consent, instance, group_name, hostname, version, stale_after,
                                               last_heartbeat_at, candidacy, work_kind, ttl, heartbeat)
                SELECT false, name, 'cron', name, '1', '1 h', now(), 'standing', 'program', '1 h', '20 min'
                  FROM unnest('{a,b}'::text[]) name;
                INSERT INTO schedule_hosts (instance, kind, group_name, names, digest, zone)
                SELECT name, 'cron', 'cron', '{backup,report}', 'v1', 'UTC' FROM unnest('{a,b}'::text[]) name;
                INSERT INTO schedules (group_name, name, expression, fired_until, kind, loaded_at)
                SELECT 'cron', name, '0 * * * * UTC', now(), 'cron', now()
                  FROM unnest('{backup,report}'::text[]) name""");
    }

    String url() {
        return database.url;
    }

    public void execute(String... statements) {
        database.execute(statements);
    }

    /** Returns the first column of each row. */
    List<String> query(String sql) throws SQLException {
        return pool.withConnection(connection -> Sql.query(connection, sql, row -> row.getString(1)));
    }

    /** Adds a run of term 5 that was due some minutes ago. */
    public void addRun(String job, int minutesAgo, String result) {
        execute("""
                INSERT INTO job_runs (group_name, job, due_at, result, hostname, term, started_at)
                SELECT 'cron', '%s', at, '%s', 'a', 5, at FROM (SELECT now() - interval '%d min') t (at)
                """.formatted(job, result, minutesAgo));
    }

    /** @param query a query string, such as {@code job=backup&limit=2} */
    JobService.RunPage runs(Optional<String> group, String query) {
        return service.runs(group, new QueryParams(new QueryStringDecoder(query, false).parameters()));
    }

    JobService.CommandResponse command(JobAction action, String name, String body) throws SQLException {
        return service.execute("cron", name, JobRequest.parse(action, body.getBytes(UTF_8)), "alice");
    }

    Job job(String name) {
        return service.jobs(Optional.of("cron")).jobs().stream()
                .filter(job -> job.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        database.close();
    }
}
