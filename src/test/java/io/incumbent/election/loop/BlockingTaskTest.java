package io.incumbent.election.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.election.Bid;
import io.incumbent.election.protocol.Role;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BlockingTaskTest {

    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Role ROLE = new Role.Stopped(new Bid("ours", 1));

    private final Queue<Runnable> startedTasks = new ArrayDeque<>();
    private final AtomicInteger runCount = new AtomicInteger();
    private boolean threadCreationFails;
    private final BlockingTask task = new BlockingTask(INTERVAL, () -> 0, this::startThread, runCount::incrementAndGet);

    @Test
    void runsImmediatelyAndThenAtEachInterval() {
        for (int i = 0; i < 3; i++) {
            task.run(ROLE, task.dueAt().nanos());
            startedTasks.remove().run();
        }

        assertThat(runCount).hasValue(3);
        assertThat(task.dueAt()).isEqualTo(Deadline.after(INTERVAL.multipliedBy(3), 0));
    }

    private void startThread(Runnable task) {
        if (threadCreationFails) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        startedTasks.add(task);
    }

    @Test
    void runsAgainAfterThreadCreationFails() {
        threadCreationFails = true;
        assertThatThrownBy(() -> task.run(ROLE, task.dueAt().nanos())).isInstanceOf(OutOfMemoryError.class);
        threadCreationFails = false;

        task.run(ROLE, task.dueAt().nanos());

        assertThat(startedTasks).hasSize(1);
    }

    @Test
    void skipsRunWhilePreviousRunIsInProgress() {
        task.run(ROLE, task.dueAt().nanos());
        task.run(ROLE, task.dueAt().nanos());

        assertThat(startedTasks).hasSize(1);
    }
}
