package io.incumbent.process.cuts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.incumbent.Extended;
import io.incumbent.Slice;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.cuts.CutStores.Route;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.wire.CutPoint;
import io.incumbent.stores.wire.CuttingProxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Makes a host vanish in the middle of each kind of exchange with the stores, and verifies that the others make
 * progress. Each {@link CutScenario} first runs undisturbed, which yields the messages of its transaction. It is then
 * repeated in a new database for each chosen point.
 *
 * <p>{@code -Dincumbent.cuts.only=REGEX} selects exchanges by their printed names, and
 * {@code -Dincumbent.cuts.points=N} sets the number of points for each. A large number covers every message.
 */
@Tag("programs")
@NeedsProcesses
@Extended
class CutExchangesTest {

    private static final int SLICES = 25;
    private static final int POINTS =
            Integer.getInteger("incumbent.cuts.points", Slice.all() && !InstanceCluster.ON_JVM ? 8 : 2);
    private static final int CONCURRENT_CASES = InstanceCluster.ON_JVM ? 2 : 8;
    private static final int SETUP_ATTEMPTS = 3;

    /** Every slice cuts a claim, a large response and a fenced write, which server timeouts alone do not end. */
    private static final List<Exchange> ALWAYS = List.of(
            new Exchange(CutScenario.CLAIM, Route.PGBOUNCER),
            new Exchange(CutScenario.DELIVERY_CLAIM, Route.DIRECT),
            new Exchange(CutScenario.LEADER_INTAKE, Route.DIRECT));

    private record Exchange(CutScenario scenario, Route route) {
        @Override
        public String toString() {
            return scenario + "/" + route;
        }
    }

    @AutoClose
    private final CutStores stores = new CutStores();

    /** The first port of each unused range. Cases take turns with them, which also limits the concurrency. */
    private final BlockingQueue<Integer> ports = new ArrayBlockingQueue<>(
            CONCURRENT_CASES,
            true,
            Stream.generate(() -> Ports.free(CutGroup.PORTS))
                    .limit(CONCURRENT_CASES)
                    .toList());

    @TestFactory
    List<DynamicTest> othersMakeProgress() {
        var tests = new ArrayList<DynamicTest>();
        for (var exchange : selectExchanges()) {
            var result = new FutureTask<>(() -> test(exchange));
            Thread.startVirtualThread(result);
            tests.add(DynamicTest.dynamicTest(
                    exchange.toString(), () -> assertAll(result.get().stream().map(cut -> cut::get))));
        }
        assertThat(tests).isNotEmpty();
        return tests;
    }

    private static List<Exchange> selectExchanges() {
        var all = Stream.of(CutScenario.values())
                .flatMap(scenario -> Stream.of(Route.values()).map(route -> new Exchange(scenario, route)))
                .filter(exchange -> exchange.route == Route.DIRECT || !exchange.scenario.usesRedis())
                .toList();
        var only = System.getProperty("incumbent.cuts.only");
        return only == null
                ? Stream.concat(ALWAYS.stream(), Slice.of(all, SLICES).stream())
                        .distinct()
                        .toList()
                : all.stream()
                        .filter(exchange -> exchange.toString().matches(only))
                        .toList();
    }

    private List<Future<CutPoint>> test(Exchange exchange) throws Exception {
        var scenario = exchange.scenario;
        var messages = run(exchange, "its end", group -> group.proxy.record(scenario.marker(group)), (_, _) -> {});
        System.out.printf("cuts %s has %d messages%n", exchange, messages.size());
        var random = new Random(31L * exchange.toString().hashCode() + Slice.of(Integer.MAX_VALUE));
        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            return choosePoints(messages, random).stream()
                    .map(point -> executor.submit(() -> run(
                            exchange,
                            point.toString(),
                            group -> group.proxy.cutAt(scenario.marker(group), point),
                            (group, cut) -> verifyProgress(exchange, group, cut))))
                    .toList();
        }
    }

    /**
     * Starts with the points that hold the most: the start of a large response, and the last request message before the
     * commit. The rest are drawn from the start of every message and one offset within it. Two requests are drawn for
     * each response, because the server cannot tell where a small response was cut.
     */
    private static List<CutPoint> choosePoints(List<CutPoint> messages, Random random) {
        var points = new ArrayList<CutPoint>();
        messages.stream()
                .filter(message -> !message.request() && message.length() > CuttingProxy.BLOCKING_RESPONSE_BYTES)
                .forEach(points::add);
        points.add(lastBeforeCommit(messages));
        var requests = new ArrayList<CutPoint>();
        var responses = new ArrayList<CutPoint>();
        for (var message : messages) {
            Collections.addAll(
                    message.request() ? requests : responses,
                    message,
                    message.atOffset(random.nextInt(1, message.length())));
        }
        while (!requests.isEmpty() || !responses.isEmpty()) {
            var source = requests.isEmpty() || (!responses.isEmpty() && random.nextInt(3) == 0) ? responses : requests;
            points.add(source.remove(random.nextInt(source.size())));
        }
        return points.stream().distinct().limit(POINTS).toList();
    }

    /** Returns the message that follows the last statement other than COMMIT. No timer runs for a statement there. */
    private static CutPoint lastBeforeCommit(List<CutPoint> messages) {
        var requests = messages.stream().filter(CutPoint::request).toList();
        var last = requests.getLast();
        if (!last.transaction().statements().endsWith("COMMIT;")) {
            return last;
        }
        return requests.stream()
                .filter(message -> message.statement() == last.statement() - 1)
                .findFirst()
                .orElseThrow();
    }

    /**
     * Runs the scenario until the proxy reports the goal. On a busy machine, the hosts can swap roles before that, so
     * the setup gets several attempts. The verification gets only one.
     */
    private <T> T run(
            Exchange exchange, String goal, Function<CutGroup, Future<T>> arm, BiConsumer<CutGroup, T> verification)
            throws Exception {
        int firstPort = ports.take();
        try {
            for (int attempt = 1; ; attempt++) {
                try (var group = new CutGroup(stores, exchange.route, firstPort)) {
                    T result;
                    try {
                        exchange.scenario.setup.run(group);
                        result = trigger(exchange.scenario, group, arm.apply(group));
                    } catch (Exception | AssertionError e) {
                        var failure = report(exchange + " did not reach " + goal, group, e);
                        if (attempt == SETUP_ATTEMPTS) {
                            throw failure;
                        }
                        continue;
                    }
                    verification.accept(group, result);
                    return result;
                }
            }
        } finally {
            ports.add(firstPort);
        }
    }

    /** The trigger runs in the background, because it never finishes if the victim is cut off. */
    private static <T> T trigger(CutScenario scenario, CutGroup group, Future<T> goal) throws Exception {
        var thread = Thread.startVirtualThread(new FutureTask<>(() -> {
            scenario.trigger.run(group);
            return true;
        }));
        try {
            return goal.get(CutGroup.TIMEOUT.toSeconds() / 2, TimeUnit.SECONDS);
        } finally {
            thread.interrupt();
            thread.join();
            group.victim.kill();
        }
    }

    private static void verifyProgress(Exchange exchange, CutGroup group, CutPoint cut) {
        long start = System.nanoTime();
        try {
            exchange.scenario.progress.run(group);
        } catch (Exception | AssertionError e) {
            throw report(exchange + " made no progress after " + cut, group, e);
        }
        System.out.printf("cuts %s made progress %.1f s after %s%n", exchange, (System.nanoTime() - start) / 1e9, cut);
    }

    private static AssertionError report(String problem, CutGroup group, Throwable cause) {
        var message = problem + "\n" + cause + "\n" + group.diagnostics();
        System.out.println("cuts " + message);
        return new AssertionError(message, cause);
    }
}
