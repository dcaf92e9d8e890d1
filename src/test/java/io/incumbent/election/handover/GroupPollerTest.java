package io.incumbent.election.handover;

import static io.incumbent.election.handover.HandoverMachineTest.TIMING;
import static io.incumbent.election.protocol.SampleRoles.NOW;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.WorkKind;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.loop.Releases;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.store.ClaimPreparation;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.LeaseStore;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Poll.ActiveCommands;
import io.incumbent.election.store.Poll.ActiveCommands.StepDown;
import io.incumbent.election.store.Poll.Peers;
import io.incumbent.election.store.TermStore;
import io.incumbent.election.store.Threads;
import io.incumbent.election.store.UnmonitoredCalls;
import io.incumbent.election.store.Unused;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GroupPollerTest {

    private static final ActiveCommands CORDONED = new ActiveCommands(Optional.empty(), true, Duration.ZERO, List.of());

    private final Ticker ticker = () -> NOW;
    private final CurrentRole currentRole = new CurrentRole(ticker);
    private final List<Event> events = new ArrayList<>();
    private final List<Consumer<ActiveCommands>> polls = new ArrayList<>();
    private final Eligibility eligibility = new Eligibility(ticker, events::add, true);

    private @Nullable CommandHandler commandHandler;

    @Test
    void lateResponseDoesNotUndoCordon() {
        var poller = newPoller();
        poller.run(currentRole.get(), NOW);
        poller.run(currentRole.get(), NOW);

        polls.get(1).accept(CORDONED);
        polls.get(0).accept(ActiveCommands.NONE);

        assertThat(eligibility.current().forElection()).contains(new Ineligibility.Cordoned());
        assertThat(events).doesNotContain(Event.bidNow());
    }

    @Test
    void appliesResponseWhileLaterPollIsPending() {
        var poller = newPoller();
        poller.run(currentRole.get(), NOW);
        poller.run(currentRole.get(), NOW);

        polls.get(0).accept(CORDONED);
        assertThat(eligibility.current().maySucceed()).isFalse();
        polls.get(1).accept(ActiveCommands.NONE);
        assertThat(eligibility.current().maySucceed()).isTrue();
    }

    /** PostgreSQL shows a term as soon as it is claimed, so a command for it can arrive before it is verified. */
    @Test
    void commandThatArrivesDuringElectionIsExecutedOnceElected() {
        var stepDown = new StepDown(1, SampleRoles.LEADER.record().term(), Optional.empty(), false, false);
        var commands = new ActiveCommands(Optional.empty(), false, Duration.ZERO, List.of(stepDown));
        var poller = newPoller();
        currentRole.publish(SampleRoles.BIDDING);
        poller.run(currentRole.get(), NOW);
        polls.get(0).accept(commands);
        assertThat(poller.dueAt().remaining(NOW)).as("the next poll").isLessThan(TIMING.renewInterval());

        currentRole.publish(SampleRoles.LEADER);
        poller.run(currentRole.get(), NOW);
        polls.get(1).accept(commands);

        await("the leader starts to step down")
                .until(() -> !eligibility.current().maySucceed());
    }

    @Test
    void expiredCommandIsRejectedInsteadOfExecuted() {
        var stepDown = new StepDown(1, SampleRoles.LEADER.record().term(), Optional.empty(), true, false);
        var poller = newPoller();
        currentRole.publish(SampleRoles.LEADER);
        poller.run(currentRole.get(), NOW);

        polls.get(0).accept(new ActiveCommands(Optional.empty(), false, Duration.ZERO, List.of(stepDown)));

        assertThat(requireNonNull(commandHandler).rejected()).containsExactly(1L);
        assertThat(eligibility.current().maySucceed()).isTrue();
    }

    private GroupPoller newPoller() {
        var identity = Identities.registered("default", "web-0", "host", "1");
        var stores = new ElectionStores(
                Unused.of(LeaseStore.class), Unused.of(TermStore.class), new PendingPolls(), TIMING.callTimeout());
        var handover = new Handover(
                identity,
                TIMING,
                ticker,
                Threads.VIRTUAL,
                currentRole,
                new Advertisement(eligibility, 0, WorkKind.NONE, Optional.empty()),
                events::add,
                stores,
                new ClaimPreparation(stores, Threads.VIRTUAL),
                new Releases(TIMING, ticker, stores, events::add),
                Runnable::run);
        commandHandler = new CommandHandler(eligibility, events::add, stores, handover);
        return new GroupPoller(identity, TIMING, ticker, events::add, stores, handover, commandHandler, List.of());
    }

    /** Lets the test respond to the polls in any order. */
    private final class PendingPolls implements UnmonitoredCalls {

        @Override
        @SuppressWarnings("unchecked") // The tests respond only to polls.
        public <T> void submit(CallKind kind, Duration timeout, Callable<T> call, Consumer<Optional<T>> callback) {
            polls.add(commands -> callback.accept(
                    Optional.of((T) new Poll(commands, Peers.NONE, RecentFailures.NONE, 0, Optional.empty()))));
        }
    }
}
