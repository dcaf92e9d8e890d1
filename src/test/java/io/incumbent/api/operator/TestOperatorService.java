package io.incumbent.api.operator;

import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;

/**
 * A stub that reports every operator command as done. It can be configured to report a handover as still in progress.
 */
@Alternative
@Singleton
public class TestOperatorService implements OperatorService {

    private static final Optional<Leader> LEADER = Optional.of(new Leader("web-1-77aa01fe", 8, true));
    private static final Outcome DONE = new Outcome.Done(LEADER, Optional.empty());

    private volatile boolean handoverInProgress;

    public void setHandoverInProgress(boolean inProgress) {
        handoverInProgress = inProgress;
    }

    @Override
    public Outcome handOver(Command command, Optional<Long> term, Duration cooldown, boolean forced) {
        return handoverInProgress ? new Outcome.InProgress(LEADER, Optional.of(SlowStop.STOPPING)) : DONE;
    }

    @Override
    public Outcome pauseOrResume(Command command) {
        return DONE;
    }

    @Override
    public Outcome cordonOrUncordon(Command command) {
        return DONE;
    }
}
