package io.incumbent.election.protocol;

import static io.incumbent.election.protocol.SampleRoles.*;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.protocol.Command.Drain;
import io.incumbent.election.protocol.Command.ReleaseLease;
import io.incumbent.election.protocol.Command.ReleaseTerm;
import io.incumbent.election.protocol.Event.Drained;
import io.incumbent.election.protocol.Event.LeaseReleased;
import io.incumbent.election.protocol.Event.StepDownRequested;
import io.incumbent.election.protocol.Event.StopRequested;
import io.incumbent.election.protocol.Event.TermReleased;
import io.incumbent.election.protocol.Event.Tick;
import io.incumbent.election.protocol.Role.Standby;
import io.incumbent.election.protocol.Role.SteppingDown;
import io.incumbent.election.protocol.Role.Stopped;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Verifies that stepping down releases first the term and then the lease, even if calls time out. */
class StepDownTransitionsTest {

    private static final int DRAIN_RESPONDS = 1;
    private static final int TERM_RELEASE_RESPONDS = 2;
    private static final int LEASE_RELEASE_RESPONDS = 4;
    private static final int ALL_RESPOND = DRAIN_RESPONDS | TERM_RELEASE_RESPONDS | LEASE_RELEASE_RESPONDS;

    /** Returns one bit mask for each test case. Each bit specifies whether a step-down phase responds or times out. */
    static Stream<Arguments> responseMasks() {
        return Stream.iterate(0, mask -> mask <= ALL_RESPOND, mask -> mask + 1)
                .map(mask -> argumentSet(
                        "drain %s, term %s, lease %s"
                                .formatted(
                                        describe(mask, DRAIN_RESPONDS),
                                        describe(mask, TERM_RELEASE_RESPONDS),
                                        describe(mask, LEASE_RELEASE_RESPONDS)),
                        mask));
    }

    @ParameterizedTest
    @MethodSource("responseMasks")
    void releasesInOrderEvenIfPhasesTimeOut(int responseMask) {
        var step = ELECTION.next(
                LEADER, new StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty()), NOW);

        var sentCommands = completeStepDown(step, responseMask);

        assertThat(sentCommands)
                .containsExactly(
                        new Drain(OUR_BID, duration("2s")),
                        new ReleaseTerm(OUR_BID, EndReason.STEPPED_DOWN, Optional.empty(), duration("1s")),
                        new ReleaseLease(OUR_BID, Optional.empty(), duration("1s")));
    }

    @Test
    void rejectsStepDownWhenNothingIsHeld() {
        var transitions = new StepDownTransitions(new ElectionDeadlines(TIMING, new SplittableRandom(1)));

        for (var role : new Role[] {STANDBY, DRAINING, STOPPED}) {
            assertThatThrownBy(() -> transitions.stepDown(role, EndReason.STEPPED_DOWN, NOW))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("no lease or term to release");
        }
    }

    @ParameterizedTest
    @MethodSource("responseMasks")
    void stopRequestReleasesTermAndLease(int responseMask) {
        var step = ELECTION.next(LEADER, new StopRequested(), NOW);

        var sentCommands = completeStepDown(step, responseMask);

        assertThat(sentCommands).hasExactlyElementsOfTypes(Drain.class, ReleaseTerm.class, ReleaseLease.class);
        assertThat(finalRole).isInstanceOf(Stopped.class);
    }

    /**
     * A renewal that is granted late triggers a second release request. Either request may write the history row, so
     * both must specify the same reason.
     */
    @Test
    void releaseAfterLateRenewalUsesSameReason() {
        var step = ELECTION.next(RELEASING_TERM, termGranted(OUR_BID, NOW), NOW);

        assertThat(step.role()).isEqualTo(RELEASING_TERM);
        assertThat(step.commands())
                .containsExactly(new ReleaseTerm(OUR_BID, RELEASING_TERM.reason(), Optional.empty(), duration("1s")));
    }

    @ParameterizedTest
    @MethodSource("candidates")
    void candidateReleasesItsOwnBidOnStepDown(Role candidate, List<Class<? extends Command>> releases) {
        var sentCommands = completeStepDown(
                ELECTION.next(
                        candidate,
                        new StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty()),
                        NOW),
                ALL_RESPOND);

        assertThat(sentCommands.stream().<Class<?>>map(Object::getClass).toList())
                .isEqualTo(releases);
        assertThat(sentCommands)
                .allSatisfy(command -> assertThat(bidOf(command)).isEqualTo(OUR_BID));
        assertThat(finalRole).isInstanceOf(Standby.class);
    }

    static Stream<Arguments> candidates() {
        return Stream.of(
                argumentSet("bidding", BIDDING, List.of(ReleaseLease.class)),
                argumentSet("claiming", CLAIMING, List.of(ReleaseTerm.class, ReleaseLease.class)),
                argumentSet("storing", STORING, List.of(ReleaseTerm.class, ReleaseLease.class)),
                argumentSet("verifying", VERIFYING, List.of(ReleaseTerm.class, ReleaseLease.class)));
    }

    @ParameterizedTest
    @MethodSource("responseMasks")
    void hasNoVerifiedRecordWhileSteppingDown(int responseMask) {
        completeStepDown(
                ELECTION.next(
                        LEADER, new StepDownRequested(EndReason.STEPPED_DOWN, Optional.empty(), Optional.empty()), NOW),
                responseMask);

        assertThat(visitedRoles)
                .allSatisfy(role -> assertThat(role.verifiedRecord(NOW)).isEmpty());
    }

    private final List<Role> visitedRoles = new ArrayList<>();
    private Role finalRole = LEADER;

    /** Completes each phase with a response or a timeout, and returns all commands that were sent. */
    private List<Command> completeStepDown(Step firstStep, int responseMask) {
        var sentCommands = new ArrayList<>(firstStep.commands());
        var step = firstStep;
        long now = NOW;
        while (step.role() instanceof SteppingDown steppingDown) {
            visitedRoles.add(steppingDown);
            var event = switch (steppingDown.phase()) {
                case DRAINING -> (responseMask & DRAIN_RESPONDS) != 0 ? new Drained(OUR_BID) : new Tick();
                case RELEASING_TERM ->
                    (responseMask & TERM_RELEASE_RESPONDS) != 0 ? new TermReleased(OUR_BID) : new Tick();
                case RELEASING_LEASE ->
                    (responseMask & LEASE_RELEASE_RESPONDS) != 0 ? new LeaseReleased(OUR_BID) : new Tick();
            };
            if (event instanceof Tick) {
                now = steppingDown.until().nanos();
            }
            step = ELECTION.next(steppingDown, event, now);
            sentCommands.addAll(step.commands());
        }
        finalRole = step.role();
        return sentCommands;
    }

    private static Bid bidOf(Command command) {
        return switch (command) {
            case Command.AcquireLease acquire -> acquire.bid();
            case Command.ProbeLease probe -> probe.bid();
            case Command.ClaimTerm claim -> claim.bid();
            case Command.RenewTerm renew -> renew.bid();
            case Command.Verify verify -> verify.bid();
            case Command.RequestConsent consent -> consent.request().bid();
            case Command.ReadLease read -> read.bid();
            case Command.ReadTerm read -> read.bid();
            case Drain drain -> drain.bid();
            case ReleaseTerm release -> release.bid();
            case ReleaseLease release -> release.bid();
        };
    }

    private static String describe(int mask, int bit) {
        return (mask & bit) != 0 ? "responds" : "times out";
    }
}
