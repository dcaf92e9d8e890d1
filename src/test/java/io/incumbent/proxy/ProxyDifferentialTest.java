package io.incumbent.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.incumbent.Extended;
import io.incumbent.Slice;
import io.incumbent.proxy.ScriptedExchange.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Sends generated exchanges directly, through the leader, and through a standby and the leader. The client and the
 * application must receive the same on each route. Seeds run concurrently, and must not affect each other.
 */
@Timeout(900)
@Extended
class ProxyDifferentialTest {

    private static final int SLICES = 30;
    private static final long SLICE_SIZE = 100;
    private static final int CONCURRENT_SEEDS = 16;

    @RegisterExtension
    final ProxyGroup group = new ProxyGroup();

    @Test
    void bothSidesReceiveTheSameWithAndWithoutProxies() throws Exception {
        group.limits = new Limits(1024, 16L << 20, OptionalLong.of(224L << 20)); // As in the chart.
        var leader = group.leader();
        var standby = group.standby();
        // A half-closed request does not wait for long, so the standby has to know the leader beforehand.
        leader.respond(standby.request(ProxyGroup.GET), ProxyGroup.OK);
        leader.closeApplicationPort();
        var failures = new ConcurrentLinkedQueue<Throwable>();
        try (var application = new ScriptedApplication(leader.applicationPort)) {
            try (var executor = Executors.newFixedThreadPool(
                    CONCURRENT_SEEDS, Thread.ofVirtual().factory())) {
                seeds().forEach(seed -> executor.execute(() -> {
                    try {
                        if (failures.isEmpty()) {
                            compare(seed, application, leader, standby);
                        }
                    } catch (Exception | AssertionError e) {
                        failures.add(e);
                    }
                }));
            }
            failures.addAll(application.faults);
        }
        assertAll(failures.stream().map(failure -> () -> {
            throw failure;
        }));
    }

    private static LongStream seeds() {
        var seed = System.getenv("SEED");
        if (seed != null) {
            return LongStream.of(Long.parseLong(seed));
        }
        long first = SLICE_SIZE * Slice.of(SLICES);
        return LongStream.range(first, first + SLICE_SIZE * (Slice.all() ? SLICES : 1));
    }

    private static void compare(
            long seed, ScriptedApplication application, ProxyGroup.Replica leader, ProxyGroup.Replica standby)
            throws Exception {
        try (var direct = new ScriptedClient(leader.applicationPort, false);
                var oneHop = new ScriptedClient(leader.port, true);
                var twoHops = new ScriptedClient(standby.port, true)) {
            var pipeline = new ArrayList<ScriptedExchange>();
            for (var script : ScriptedExchange.generate(seed)) {
                pipeline.add(script);
                if (script.kind() == Kind.PIPELINED) {
                    continue;
                }
                var route = "without a proxy";
                try {
                    var expected = play(pipeline, direct, application);
                    route = "through the leader";
                    assertThat(play(pipeline, oneHop, application)).isEqualTo(expected);
                    route = "through the standby";
                    assertThat(play(pipeline, twoHops, application)).isEqualTo(expected);
                } catch (Exception | AssertionError e) {
                    throw new AssertionError(
                            "Seed %d failed %s: %s%n%s%nTo replay it: make test TESTS=ProxyDifferentialTest SEED=%d"
                                    .formatted(seed, route, e, pipeline, seed),
                            e);
                }
                pipeline.clear();
            }
        }
    }

    private static List<String> play(
            List<ScriptedExchange> pipeline, ScriptedClient client, ScriptedApplication application) throws Exception {
        return client.play(pipeline.stream().map(application::expect).toList());
    }
}
