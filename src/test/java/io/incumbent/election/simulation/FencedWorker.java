package io.incumbent.election.simulation;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Simulates an application that writes in fenced transactions for as long as its instance reports leadership. */
final class FencedWorker {

    private final Simulation simulation;
    private final SimulatedInstance instance;
    private int inFlight;
    private @Nullable Runnable onDrained;
    private boolean running;

    FencedWorker(Simulation simulation, SimulatedInstance instance) {
        this.simulation = simulation;
        this.instance = instance;
    }

    void start() {
        if (!running) {
            running = true;
            scheduleNextWrite();
        }
    }

    private void scheduleNextWrite() {
        long renewInterval = simulation.parameters().timing().renewInterval().toNanos();
        instance.schedule(Duration.ofNanos(simulation.random().nextLong(renewInterval)), () -> {
            instance.verifiedRecord().ifPresent(this::write);
            running = instance.role() instanceof Role.Leader;
            if (running) {
                scheduleNextWrite();
            }
        });
    }

    /**
     * Starts a fenced write. The leadership check has already passed, but the process can be paused before the write
     * commits.
     */
    private void write(LeaderRecord record) {
        var write = new PendingWrite();
        inFlight++;
        simulation
                .network()
                .<Optional<SimulatedFenceLock.Write>>sendRequest(
                        instance,
                        Store.POSTGRESQL,
                        simulation.parameters().timing().callTimeout(),
                        reply -> reply.accept(
                                crashedOnLiveHost()
                                        ? Optional.empty()
                                        : Optional.ofNullable(
                                                instance.database().fenceLock().begin(record.bid(), record.term()))),
                        transaction -> transaction.ifPresentOrElse(
                                openWrite -> commitAfterDelay(openWrite, write), write::finish),
                        write::finish);
    }

    /**
     * Returns whether the process crashed while its host stayed up, in which case the kernel closed its connections.
     */
    private boolean crashedOnLiveHost() {
        return instance.crashed() && simulation.restarts().isEnabled();
    }

    private void commitAfterDelay(SimulatedFenceLock.Write openWrite, PendingWrite write) {
        boolean slow = simulation.random().nextInt(8) == 0;
        long duration = simulation.random().nextLong(slow ? 1_000_000_000L : 20_000_000L);
        instance.schedule(Duration.ofNanos(duration), () -> {
            simulation.network().transmit(instance, () -> {
                if (simulation.network().canReach(instance, Store.POSTGRESQL)) {
                    instance.database().fenceLock().commit(openWrite);
                }
            });
            write.finish();
        });
    }

    @SuppressWarnings("ReferenceEquality") // The comparison by identity is intended.
    void drain(Duration timeout, Runnable drainCallback) {
        onDrained = drainCallback;
        instance.schedule(inFlight == 0 ? Duration.ZERO : timeout, () -> {
            if (drainCallback == onDrained) {
                notifyDrained();
            }
        });
    }

    private void notifyDrained() {
        var callback = onDrained;
        if (callback != null) {
            onDrained = null;
            callback.run();
        }
    }

    private final class PendingWrite {
        private boolean finished;

        void finish() {
            if (!finished) {
                finished = true;
                inFlight--;
                if (inFlight == 0) {
                    notifyDrained();
                }
            }
        }
    }
}
