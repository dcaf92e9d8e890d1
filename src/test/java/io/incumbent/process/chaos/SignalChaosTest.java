package io.incumbent.process.chaos;

import static io.incumbent.process.FaultInjector.InstanceFault.KILL_LEADER;
import static io.incumbent.process.FaultInjector.InstanceFault.KILL_STANDBY;
import static io.incumbent.process.FaultInjector.InstanceFault.PAUSE_LEADER;
import static io.incumbent.process.FaultInjector.InstanceFault.PAUSE_STANDBY;
import static io.incumbent.process.FaultInjector.InstanceFault.SWITCH_TO_POSTGRESQL;
import static io.incumbent.process.FaultInjector.InstanceFault.SWITCH_TO_REDIS;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.incumbent.Extended;
import io.incumbent.Slice;
import io.incumbent.process.FaultInjector.InstanceFault;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.chaos.SignalChaos.Scenario;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies that no accepted signal is lost and that none takes effect twice while three instances are killed and
 * frozen. There are 32 senders, and a third of their requests are duplicates. {@code make chaos-signals} runs a longer
 * version, and its variable {@code LEASE_STORE} selects the lease store.
 */
@Timeout(400)
@NeedsProcesses
@Extended
class SignalChaosTest {

    private enum LeaseStore {
        REDIS,
        POSTGRESQL,
        /** The instances start with Redis, switch to PostgreSQL one at a time, and then switch back. */
        SWITCH
    }

    private static final LeaseStore LEASE_STORE = LeaseStore.valueOf(
            System.getProperty("incumbent.chaos.lease-store", "redis").toUpperCase(Locale.ROOT));

    private static final int SIGNAL_COUNT = Integer.getInteger("incumbent.chaos.signals", 800);
    private static final boolean LONG_RUN = SIGNAL_COUNT > 800;

    private static final List<InstanceFault> LONG_RUN_FAULTS = List.of(
            KILL_LEADER,
            PAUSE_LEADER,
            PAUSE_STANDBY,
            KILL_LEADER,
            KILL_STANDBY,
            PAUSE_LEADER,
            KILL_LEADER,
            PAUSE_LEADER);

    /** After two of the three instances have switched, only an instance with the other lease store can take over. */
    private static final List<InstanceFault> SWITCH_FAULTS = List.of(
            SWITCH_TO_POSTGRESQL,
            SWITCH_TO_POSTGRESQL,
            PAUSE_LEADER,
            KILL_LEADER,
            SWITCH_TO_POSTGRESQL,
            KILL_LEADER,
            SWITCH_TO_REDIS,
            SWITCH_TO_REDIS,
            PAUSE_LEADER,
            KILL_LEADER,
            SWITCH_TO_REDIS);

    private static final PostgresServer POSTGRES = PostgresServer.startDurable();
    private static final Optional<RedisServer> REDIS =
            LEASE_STORE == LeaseStore.POSTGRESQL ? Optional.empty() : Optional.of(RedisServer.start());

    @AfterAll
    static void stopStores() {
        POSTGRES.close();
        REDIS.ifPresent(RedisServer::close);
    }

    /**
     * Returns the standby policies to test: all of them in a long run, or one chosen by {@link Slice} in a short run.
     */
    static List<Arguments> policies() {
        var all = List.of(
                arguments("reject", false, KILL_LEADER),
                arguments("retry", true, PAUSE_LEADER),
                arguments("store", false, KILL_LEADER));
        return LONG_RUN ? all : Slice.of(all, all.size());
    }

    @ParameterizedTest
    @MethodSource("policies")
    void acceptedSignalsTakeEffectExactlyOnce(String policy, boolean ordered, InstanceFault shortRunFault)
            throws IOException, InterruptedException {
        var database = POSTGRES.newDatabase();
        var faults = LONG_RUN ? LONG_RUN_FAULTS : List.of(shortRunFault);
        var duration = Duration.ofSeconds(LONG_RUN ? 30 : 3);
        var scenario = LEASE_STORE == LeaseStore.SWITCH
                ? new Scenario(policy, ordered, SIGNAL_COUNT, Duration.ofSeconds(60), SWITCH_FAULTS)
                : new Scenario(policy, ordered, SIGNAL_COUNT, duration, faults);
        try (var chaos = new SignalChaos(scenario, storeEnvironment(database), database)) {
            chaos.run();
        }
    }

    private static Map<String, String> storeEnvironment(String database) {
        return REDIS.map(redis -> InstanceCluster.storeEnvironment(POSTGRES, database, redis))
                .orElseGet(() -> Map.of(
                        "INCUMBENT_DATABASE_URL",
                        database,
                        "INCUMBENT_DATABASE_USERNAME",
                        POSTGRES.user(),
                        InstanceCluster.LEASE_STORE,
                        "postgresql"));
    }
}
