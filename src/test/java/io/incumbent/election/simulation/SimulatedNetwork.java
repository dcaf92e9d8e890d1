package io.incumbent.election.simulation;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Simulates the network between instances and stores. Messages can be delayed, duplicated, reordered, or lost. */
final class SimulatedNetwork {

    enum Store {
        REDIS,
        POSTGRESQL
    }

    /** What happens to one request or notification. */
    enum Fate {
        NORMAL,
        LOST,
        /** The request fails immediately, without reaching the store. */
        REFUSED,
        /** The request takes effect, but its response is lost. */
        RESPONSE_LOST,
        /** The message arrives after {@link #LATENESS}, which is longer than any timeout for it. */
        LATE
    }

    /** Lets a test decide the fate of each request that an instance sends, and of each notification sent to it. */
    interface Interceptor {
        Fate onMessage(SimulatedInstance instance, boolean isRequest);
    }

    static final Duration LATENESS = Duration.ofMillis(2_500);

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Set<Store> unavailableStores = EnumSet.noneOf(Store.class);
    private boolean healed;
    private Interceptor interceptor = (_, _) -> Fate.NORMAL;

    SimulatedNetwork(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random();
    }

    /** Ends all network faults. From now on, every message arrives promptly and exactly once. */
    void heal() {
        healed = true;
        unavailableStores.clear();
    }

    void intercept(Interceptor next) {
        interceptor = next;
    }

    /** Makes a store unavailable for all instances, even after healing. */
    void scheduleOutage(Store store, Duration duration) {
        unavailableStores.add(store);
        simulation.scheduler().after(duration.toNanos(), () -> unavailableStores.remove(store));
    }

    void notify(SimulatedInstance recipient, Runnable onNotification) {
        send(interceptor.onMessage(recipient, false), recipient, () -> recipient.deliver(onNotification));
    }

    private void send(Fate fate, SimulatedInstance endpoint, Runnable message) {
        switch (fate) {
            case NORMAL, RESPONSE_LOST -> transmit(endpoint, message);
            case LATE -> simulation.scheduler().after(LATENESS.toNanos(), message);
            case LOST, REFUSED -> {}
        }
    }

    void setDown(Store store, boolean isDown) {
        if (isDown && !healed) {
            unavailableStores.add(store);
        } else {
            unavailableStores.remove(store);
        }
    }

    /**
     * Sends a request to a store. The response can arrive more than once, and even after {@code onFailure} has run.
     *
     * @param request runs at the store, and responds through the given consumer, immediately or later
     * @param onResponse runs at the instance
     * @param onFailure runs at the instance if there is no response within {@code timeout}
     */
    <R> void sendRequest(
            SimulatedInstance from,
            Store store,
            Duration timeout,
            Consumer<Consumer<R>> request,
            Consumer<R> onResponse,
            Runnable onFailure) {
        var fate = interceptor.onMessage(from, true);
        var call = new Call<>(onResponse, onFailure);
        Runnable onArrival = () -> {
            if (canReach(from, store)) {
                request.accept(response -> {
                    if (!from.dropsResponsesFrom(store) && fate != Fate.RESPONSE_LOST) {
                        transmit(from, () -> {
                            if (canReach(from, store)) {
                                from.deliver(() -> call.respond(response));
                            }
                        });
                    }
                });
            } else if (random.nextInt(3) == 0) {
                // A refused connection fails without waiting for the timeout.
                transmit(from, () -> from.deliver(call::fail));
            }
        };
        send(fate, from, onArrival);
        from.schedule(fate == Fate.REFUSED ? Duration.ofMillis(1) : timeout, call::fail);
    }

    /** Sends one message from or to {@code endpoint}. The message may be duplicated or lost. */
    void transmit(SimulatedInstance endpoint, Runnable message) {
        if (!healed && random.nextDouble() < simulation.parameters().lossProbability()) {
            return;
        }
        simulation.scheduler().after(delay(endpoint), message);
        if (!healed && random.nextDouble() < simulation.parameters().duplicationProbability()) {
            simulation.scheduler().after(delay(endpoint), message);
        }
    }

    boolean canReach(SimulatedInstance instance, Store store) {
        boolean isSplitOff = store == Store.POSTGRESQL && simulation.outages().isSplitOff(instance);
        return !isSplitOff
                && simulation.zones().canReach(instance, store)
                && !unavailableStores.contains(store)
                && !instance.isPartitionedFrom(store);
    }

    private long delay(SimulatedInstance endpoint) {
        if (!healed
                && random.nextDouble()
                        < (endpoint.isSlow() ? 0.6 : simulation.parameters().delayProbability())) {
            return random.nextLong(simulation.parameters().maxDelay().toNanos());
        }
        return 100_000 + random.nextLong(1_900_000);
    }

    private final class Call<R> {
        private final Consumer<R> onResponse;
        private final Runnable onFailure;
        private boolean completed;

        Call(Consumer<R> onResponse, Runnable onFailure) {
            this.onResponse = onResponse;
            this.onFailure = onFailure;
        }

        void respond(R response) {
            if (!completed || simulation.parameters().lateResponses()) {
                completed = true;
                onResponse.accept(response);
            }
        }

        void fail() {
            if (!completed) {
                completed = true;
                onFailure.run();
            }
        }
    }
}
