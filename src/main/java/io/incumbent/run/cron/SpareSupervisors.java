package io.incumbent.run.cron;

import io.incumbent.platform.logging.Log;
import io.incumbent.run.supervisor.ProgramProcess;
import io.quarkus.runtime.ImageMode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Starts supervisors shortly before their runs are due, so that their startup does not delay the jobs. */
final class SpareSupervisors {

    private static final Log LOG = Log.ofPackage(SpareSupervisors.class);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** On the JVM, a supervisor needs ten times the memory. Any further runs start theirs when they are due. */
    private final int limit = ImageMode.current() == ImageMode.NATIVE_RUN ? 1000 : 16;

    private final Duration stopTimeout;
    private final Deque<ProgramProcess> spares = new ArrayDeque<>();
    private int wanted;

    SpareSupervisors(Duration stopTimeout) {
        this.stopTimeout = stopTimeout;
    }

    /** The supervisors exit with this process, so the thread needs no way to stop. */
    void start() {
        Thread.ofPlatform().name("cron-supervisors").daemon().start(() -> {
            try {
                while (true) {
                    adjust();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    synchronized void keep(int count) {
        wanted = Math.min(count, limit);
        notifyAll();
    }

    synchronized int available() {
        return spares.size();
    }

    /** Returns a spare supervisor, which is not replaced, or else starts one. */
    ProgramProcess take() throws IOException {
        for (var spare = poll(); spare.isPresent(); spare = poll()) {
            if (spare.get().isAlive()) {
                return spare.get();
            }
        }
        return ProgramProcess.prepareCapturing(stopTimeout);
    }

    private synchronized Optional<ProgramProcess> poll() {
        wanted = Math.max(0, wanted - 1);
        return Optional.ofNullable(spares.pollFirst());
    }

    private void adjust() throws InterruptedException {
        var surplus = awaitImbalance();
        if (surplus.isPresent()) {
            surplus.get().kill();
            return;
        }
        try {
            var spare = ProgramProcess.prepareCapturing(stopTimeout);
            synchronized (this) {
                spares.addLast(spare);
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            LOG.debug("cannot start a supervisor ahead of time", e); // The run tries again, and reports the error.
            Thread.sleep(RETRY_DELAY);
        }
    }

    /** Returns a supervisor that is no longer needed, or empty if one is missing. */
    private synchronized Optional<ProgramProcess> awaitImbalance() throws InterruptedException {
        while (spares.size() == wanted) {
            wait();
        }
        return spares.size() > wanted ? Optional.of(spares.removeLast()) : Optional.empty();
    }
}
