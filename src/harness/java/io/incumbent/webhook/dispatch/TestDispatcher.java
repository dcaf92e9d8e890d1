package io.incumbent.webhook.dispatch;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.loop.Loops;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler;
import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.QueueDatabase.Worker;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;

/** A dispatcher that is wired as in production, but with a delivery handler supplied by the test. */
public final class TestDispatcher implements AutoCloseable {

    private final Dispatcher dispatcher;
    private final Worker worker;
    private final ObservedHandler observed;

    /**
     * Starts a dispatcher that delivers by calling a function.
     *
     * @param settings overrides for {@link DispatchConfig}
     * @param deliver the function to call for each signal
     */
    public TestDispatcher(
            Worker worker,
            Map<String, String> settings,
            BiFunction<ClaimedSignal, DeliveryHandler.SendPermission, CompletionStage<Outcome>> deliver) {
        this(worker, settings, config -> new FunctionHandler(deliver, config.maxInFlight()));
    }

    /** Starts a dispatcher with the given handler, which may be a production handler or a test double. */
    public static TestDispatcher with(Worker worker, Map<String, String> settings, DeliveryHandler handler) {
        return new TestDispatcher(worker, settings, (DispatchConfig _) -> handler);
    }

    private TestDispatcher(
            Worker worker, Map<String, String> settings, Function<DispatchConfig, DeliveryHandler> handler) {
        this.worker = worker;
        var config = TestConfig.of(
                DispatchConfig.class,
                TestConfig.merged(
                        settings,
                        Map.of(
                                "incumbent.dispatch.workers",
                                worker.workers().name().toLowerCase(Locale.ROOT))));
        observed = new ObservedHandler(handler.apply(config));
        dispatcher = new Dispatcher(
                worker.claims(),
                worker.maintenance(),
                observed,
                SourceSelection.ALL,
                new DispatchEligibility(worker.leadership(), config.workers(), () -> true),
                config,
                TestDelivery.policies(settings),
                worker::name,
                System::nanoTime,
                DatabaseCalls.newExecutor(),
                new Loops(System::nanoTime, new SimpleMeterRegistry()),
                new OutageLogs(error -> LogMessage.of(error.toString())));
        dispatcher.start();
    }

    Worker worker() {
        return worker;
    }

    public void wake() {
        dispatcher.wake();
    }

    /** Wakes the dispatcher, and returns the capacity from which it next decides how many signals to claim. */
    DeliveryHandler.Capacity wakeAndAwaitCapacity() throws InterruptedException {
        observed.capacities.clear();
        wake();
        return observed.capacities.take();
    }

    void pause() {
        dispatcher.pause(() -> false);
    }

    void resume() {
        dispatcher.resume();
    }

    void stop() {
        dispatcher.stop();
    }

    @Override
    public void close() {
        dispatcher.stop();
    }

    /** Exposes the capacity that a handler reports to the dispatcher. */
    private static final class ObservedHandler implements DeliveryHandler {

        private final DeliveryHandler delegate;
        private final BlockingQueue<Capacity> capacities = new ArrayBlockingQueue<>(1);

        ObservedHandler(DeliveryHandler delegate) {
            this.delegate = delegate;
        }

        @Override
        public CompletionStage<Outcome> deliver(ClaimedSignal signal, SendPermission permission) {
            return delegate.deliver(signal, permission);
        }

        @Override
        public Capacity capacity() {
            var capacity = delegate.capacity();
            var _ = capacities.offer(capacity);
            return capacity;
        }

        @Override
        public Capacity sourceProbeCapacity() {
            return delegate.sourceProbeCapacity();
        }

        @Override
        public Duration timeUntilCapacity() {
            return delegate.timeUntilCapacity();
        }

        @Override
        public void addCapacityListener(Runnable listener) {
            delegate.addCapacityListener(listener);
        }
    }

    /** Delegates each delivery to a function, and tracks the deliveries in flight to report its capacity. */
    private static final class FunctionHandler implements DeliveryHandler {

        private final BiFunction<ClaimedSignal, SendPermission, CompletionStage<Outcome>> deliver;
        private final int maxInFlight;
        private final AtomicInteger inFlight = new AtomicInteger();
        private volatile Runnable capacityListener = () -> {};

        FunctionHandler(BiFunction<ClaimedSignal, SendPermission, CompletionStage<Outcome>> deliver, int maxInFlight) {
            this.deliver = deliver;
            this.maxInFlight = maxInFlight;
        }

        @Override
        public CompletionStage<Outcome> deliver(ClaimedSignal signal, SendPermission permission) {
            inFlight.incrementAndGet();
            return deliver.apply(signal, permission).whenComplete((_, _) -> {
                if (inFlight.getAndDecrement() == maxInFlight) {
                    capacityListener.run();
                }
            });
        }

        @Override
        public Capacity capacity() {
            int free = Math.max(0, maxInFlight - inFlight.get());
            return new Capacity(free, free, free, false);
        }

        @Override
        public Capacity sourceProbeCapacity() {
            return capacity();
        }

        @Override
        public Duration timeUntilCapacity() {
            return Duration.ZERO;
        }

        @Override
        public void addCapacityListener(Runnable listener) {
            capacityListener = listener;
        }
    }
}
