package io.incumbent.election.redis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.protocol.Timing;
import io.vertx.redis.client.RedisOptions;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientOptionsTest {

    /** A subscription receives no traffic between lease renewals, so a shorter idle timeout would keep closing it. */
    @ParameterizedTest(name = "renew-interval {0}s, read-idle-timeout {1}s")
    @CsvSource({"3, 10, 10", "40, 10, 120", "40, 0, 0"})
    void readIdleTimeoutOutlastsRenewInterval(int renewInterval, int configured, int expected) {
        var second = Duration.ofSeconds(1);
        var options = new ClientOptions(new Timing(
                Duration.ofMinutes(2),
                second.multipliedBy(renewInterval),
                second,
                second,
                second,
                Timing.RedisOutage.STEP_DOWN));
        var redisOptions = new RedisOptions();
        redisOptions.getNetClientOptions().setReadIdleTimeout(configured);

        options.customize("default", redisOptions);

        assertThat(options.options().getNetClientOptions().getReadIdleTimeout()).isEqualTo(expected);
    }
}
