package io.incumbent.webhook.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.query.QueryConfig;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@NeedsServers
class DeliveryHealthTest {

    private static final String FAIL = """
            UPDATE deliveries SET status = 'FAILED', attempt = 1, claimed_at = now(),
                   past = jsonb_build_array(jsonb_build_object('outcome', 'failed', 'to', now()))
             WHERE arrival BETWEEN %d AND %d""";
    private static final String COMPLETE =
            "UPDATE deliveries SET status = 'COMPLETED', finished_at = now() WHERE arrival = ";

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private final SignalQueries queries = new PostgresSignalQueries(new QueryRunner(
            queue.newConnectionPool(UnaryOperator.identity()),
            queue.worker("a", DispatchConfig.Workers.ALL).fenced().identity(),
            TestConfig.of(QueryConfig.class, Map.of("incumbent.query.timeout", "8s")),
            10));

    /** The success is far from the newest signals, as it is while a backlog drains. */
    @Test
    void deliveriesAreFailingFromTheFifthFailureUntilTheNextSuccess() {
        queue.insertSignals(3_000);
        queue.execute(COMPLETE + 1, FAIL.formatted(2, 5));
        assertThat(queries.health().failing()).isFalse();

        queue.execute(FAIL.formatted(6, 6));
        assertThat(queries.health().failing()).isTrue();

        queue.execute(COMPLETE + 7);
        assertThat(queries.health().failing()).isFalse();
    }

    @Test
    void oneSignalThatWaitsForItsRetryIsFailingAfterAMinute() {
        queue.insertSignals(1);
        queue.execute(
                FAIL.formatted(1, 1).replace("now()", "now() - interval '2 minutes'"),
                "UPDATE deliveries SET due_at = now() + interval '1 hour'",
                "UPDATE signals SET received_at = now() - interval '2 minutes'");

        assertThat(queries.health().failing()).isTrue();
        assertThat(queries.health().oldestWaitingSeconds()).isGreaterThanOrEqualTo(120);
    }

    @Test
    void onlyRecentDeadLettersCountAsFailures() {
        queue.insertSignals(5);
        queue.execute("UPDATE deliveries SET status = 'DEAD', finished_at = now()");
        assertThat(queries.health().failing()).isTrue();

        queue.execute("UPDATE deliveries SET finished_at = now() - interval '1 hour'");
        assertThat(queries.health().failing()).isFalse();
        assertThat(queries.health().dead()).isEqualTo(5);
    }

    @Test
    void countOfDeadLettersIsCapped() {
        queue.insertSignals(QueueCounts.MAX_COUNT + 1);
        queue.execute("UPDATE deliveries SET status = 'DEAD', finished_at = now()");

        assertThat(queries.health().dead()).isEqualTo(QueueCounts.MAX_COUNT);
    }
}
