package io.incumbent.election.routing;

import io.incumbent.election.Leadership;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.history.LeadershipQueries;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.query.DatabaseUnavailableException;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.kubernetes.ApiException;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Polls the {@link AdoptionGate} on a thread of its own, if {@code incumbent.kubernetes.workload-selector} is set. */
@Singleton
public class AdoptionCheck {

    private static final Duration MAX_ITERATION_TIME = Duration.ofMinutes(5);

    private final Optional<WorkloadPods> workload;
    private final Advertisement advertisement;
    private final Leadership leadership;
    private final LeadershipQueries queries;
    private final DatabaseReadiness database;
    private final Ticker ticker;
    private final Loops loops;
    private volatile boolean finished;

    /** Throws a {@code ConfigurationException} if a setting that the check requires is missing. */
    AdoptionCheck(
            RunMode runMode,
            KubernetesWriters clients,
            Advertisement advertisement,
            Leadership leadership,
            LeadershipQueries queries,
            DatabaseReadiness database,
            Ticker ticker,
            Loops loops) {
        this.workload = runMode.joinsElection() ? clients.workloadPods() : Optional.empty();
        this.advertisement = advertisement;
        this.leadership = leadership;
        this.queries = queries;
        this.database = database;
        this.ticker = ticker;
        this.loops = loops;
    }

    /** Makes the instance ineligible until the gate opens. Call this before the election starts. */
    public void start() {
        workload.ifPresent(pods -> {
            var gate = new AdoptionGate(advertisement.eligibility(), new ClusterFacts(pods), ticker);
            Thread.ofVirtual().name("adoption").start(() -> pollUntilOpen(gate, pods));
        });
    }

    public void stop() {
        finished = true;
    }

    private void pollUntilOpen(AdoptionGate gate, WorkloadPods pods) {
        var loop = loops.create("adoption", Work.CALLS_STORES);
        loop.run(() -> !finished, () -> {
            loop.expectProgressWithin(MAX_ITERATION_TIME);
            if (gate.tryOpen()) {
                finished = true;
                pods.api().close();
            } else {
                loop.await(AdoptionGate.POLL_INTERVAL);
            }
        });
    }

    private final class ClusterFacts implements AdoptionGate.Facts {

        private final WorkloadPods pods;

        ClusterFacts(WorkloadPods pods) {
            this.pods = pods;
        }

        @Override
        public List<String> podsWithoutIncumbent() throws ApiException, InterruptedException {
            return pods.withoutIncumbent();
        }

        @Override
        public boolean hasLeader() {
            return leadership.state().leader().isPresent();
        }

        @Override
        public boolean hasHadTerm() {
            try {
                // Pausing a group that has never had a leader stores the term 0.
                return database.isReady()
                        && queries.latestTerm().filter(it -> it.term() > 0).isPresent();
            } catch (DatabaseUnavailableException | PoolExhaustedException _) {
                return false;
            }
        }
    }
}
